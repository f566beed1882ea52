'use client';

import type { ReactElement, RefObject } from 'react';
import { useRef, useState } from 'react';
import { type InForce, POLICY_COLOURS, type PatternField, type PolicyContent } from '../../lib/contract/policy.ts';
import type { Policy } from '../../lib/contract/schemas/policies.ts';
import type { RuleForm } from '../schemas/rule-form.ts';
import { deriveSchema, formOf, schemaOf } from '../schemas/rule-form.ts';
import { SchemaFields } from '../schemas/schema-fields.tsx';
import { cx } from '../ui/cx.ts';
import { Field, fieldText, TextArea, TextInput } from '../ui/field.tsx';
import { FormDialog } from '../ui/form-dialog.tsx';
import { Notice } from '../ui/notice.tsx';
import { ChangesIn } from './environment.tsx';
import { ApprovalFields, approvalOf } from './approval-fields.tsx';
import { InheritedRules } from './inherited-rules.tsx';

const COLOUR_LABELS = {
  red: 'Red',
  orange: 'Orange',
  yellow: 'Yellow',
  green: 'Green',
  teal: 'Teal',
  blue: 'Blue',
  purple: 'Purple',
  grey: 'Grey',
} as const;

export interface PolicyDialogProps extends PolicyMutation {
  readonly path: string;
  /** Current policy of exactly this path, without inherited settings. */
  readonly policy: Policy;
  readonly inherited: readonly InForce<PolicyContent>[];
  readonly onClose: () => void;
}

export interface PolicyMutation {
  readonly pending: boolean;
  readonly error: string | null;
  /** What the dry run has found. Submitting the same policy again saves it. */
  readonly findings: readonly string[];
  /** Returns the parsed value of a key. */
  readonly dataOf: (key: string) => Promise<unknown>;
  readonly onEdit: () => void;
  readonly onSubmit: (policy: Policy) => void;
}

/** Dialog for the policy of a path, which all paths below inherit. Fields that it does not show are kept. */
export function PolicyDialog({
  path,
  policy,
  inherited,
  pending,
  error,
  findings,
  dataOf,
  onEdit,
  onSubmit,
  onClose,
}: PolicyDialogProps): ReactElement {
  const first = useRef<HTMLInputElement>(null);
  const [rules, setRules] = useState<readonly RuleForm[]>(() => policy.schemas?.map(formOf) ?? []);
  const [fault, setFault] = useState<string | null>(null);
  const edited = (): void => {
    setFault(null);
    onEdit();
  };
  const submit = (form: FormData): void => {
    try {
      const stored = policy.schemas?.map(({ keys }) => keys);
      // A rule without a pattern is passed on, so that it is refused and not dropped.
      const schemas = rules.flatMap((rule) => (patternsOf(rule.keys, stored) ?? ['']).map((keys) => ({ keys, schema: schemaOf(rule) })));
      onSubmit({
        ...policy,
        ...generalOf(form, policy),
        ...approvalOf(form, policy, path),
        schemas: schemas.length === 0 ? undefined : schemas,
      });
    } catch (cause) {
      setFault(`A schema is not valid JSON: ${(cause as Error).message}`);
    }
  };
  const derive = async (rule: RuleForm): Promise<void> => {
    edited();
    try {
      const derived = formOf({ keys: rule.keys, schema: deriveSchema(await dataOf(rule.keys.trim())) });
      setRules((now) => now.map((each) => (each === rule ? derived : each)));
    } catch (cause) {
      setFault((cause as Error).message);
    }
  };
  return (
    <FormDialog
      where={<ChangesIn namespace={path} />}
      size="medium"
      title="Settings"
      description="Applies to this namespace and everything below it."
      initialFocus={first}
      layout="grid grid-cols-1 gap-x-8 gap-y-4 sm:grid-cols-2"
      notices={
        findings.length === 0 ? null : (
          <Notice look="warn" live="assertive" title="Check this before saving">
            {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- the list must scroll by keyboard too */}
            <ul tabIndex={0} className="scroll-thin max-h-32 list-inside list-disc overflow-auto">
              {findings.map((finding, at) => (
                <li key={at}>{finding}</li>
              ))}
            </ul>
          </Notice>
        )
      }
      submit={findings.length === 0 ? 'Save' : 'Confirm and save'}
      pending={pending}
      error={fault ?? error}
      onChange={edited}
      onSubmit={submit}
      onClose={onClose}
    >
      <InheritedRules rules={inherited} />
      <GeneralFields policy={policy} first={first} />
      <ApprovalFields policy={policy} requiredBy={inherited.filter(({ value }) => value.review !== undefined).map(({ from }) => from)} />
      <PatternFields policy={policy} />
      <SchemaFields
        rules={rules}
        onChange={(next) => {
          setRules(next);
          edited();
        }}
        onDerive={(rule) => void derive(rule)}
      />
    </FormDialog>
  );
}

/** Splits at line breaks and commas. A key may contain a comma, so a line that is a stored pattern stays whole. */
function patternsOf(typed: string, stored: readonly string[] = []): string[] | undefined {
  const all = typed
    .split('\n')
    .flatMap((line) => (stored.includes(line.trim()) ? [line] : line.split(',')))
    .map((pattern) => pattern.trim())
    .filter(Boolean);
  return all.length === 0 ? undefined : [...new Set(all)];
}

function generalOf(form: FormData, before: Policy): Policy {
  const lines = (name: PatternField | 'required'): string[] | undefined => patternsOf(fieldText(form, name), before[name]);
  return {
    label: fieldText(form, 'label') || undefined,
    colour: POLICY_COLOURS.find((each) => each === form.get('colour')),
    protected: form.has('protected') || undefined,
    own: lines('own'),
    secret: lines('secret'),
    restricted: lines('restricted'),
    required: lines('required'),
  };
}

function GeneralFields({ policy, first }: { readonly policy: Policy; readonly first: RefObject<HTMLInputElement | null> }): ReactElement {
  return (
    <div className="flex flex-col gap-3">
      <Field label="Label" hint="For example production. Shown wherever something is read or changed here.">
        {(control) => <TextInput {...control} ref={first} name="label" maxLength={40} defaultValue={policy.label ?? ''} />}
      </Field>
      <fieldset className="flex flex-col gap-1.5">
        <legend className="mb-1 text-sm font-medium">Colour</legend>
        <div className="flex flex-wrap gap-2">
          {[null, ...POLICY_COLOURS].map((each) => (
            <label
              key={each ?? ''}
              data-colour={each ?? undefined}
              className={cx(
                'flex cursor-pointer items-center gap-1.5 rounded-md border px-2 py-1 text-xs has-checked:border-accent has-checked:font-medium',
                each !== null && 'bg-(--env-wash) text-(--env)',
              )}
            >
              <input
                type="radio"
                name="colour"
                className="accent-accent"
                value={each ?? ''}
                defaultChecked={(policy.colour ?? null) === each}
              />
              {each === null ? 'Inherit' : COLOUR_LABELS[each]}
            </label>
          ))}
        </div>
      </fieldset>
      <div className="text-sm">
        <label className="flex cursor-pointer items-center gap-2 font-medium">
          <input type="checkbox" name="protected" className="accent-accent" defaultChecked={policy.protected === true} />
          Protect against deletions
        </label>
        <p className="text-xs text-ink-faint">To delete anything, people have to type the name of the namespace.</p>
      </div>
    </div>
  );
}

function PatternFields({ policy }: { readonly policy: Policy }): ReactElement {
  return (
    <div className="grid gap-4 border-t pt-3 sm:col-span-2 sm:grid-cols-2">
      <Field
        label="Environment-specific keys"
        hint="Separated by lines or commas. * stands for any text without a slash, ** for any text. Their values may differ between environments."
      >
        {(control) => (
          <TextArea {...control} name="own" rows={2} spellCheck={false} className="font-mono" defaultValue={policy.own?.join('\n')} />
        )}
      </Field>
      <Field label="Required keys" hint="One per line, without wildcards. They cannot be deleted, and are marked where they are missing.">
        {(control) => (
          <TextArea
            {...control}
            name="required"
            rows={2}
            spellCheck={false}
            className="font-mono"
            defaultValue={policy.required?.join('\n')}
          />
        )}
      </Field>
      <Field
        label="Secret keys"
        hint="Masked in addition to detected passwords, tokens and API keys. Start a pattern with ! to unmask keys."
      >
        {(control) => (
          <TextArea {...control} name="secret" rows={2} spellCheck={false} className="font-mono" defaultValue={policy.secret?.join('\n')} />
        )}
      </Field>
      <Field
        label="Restricted keys"
        hint="Only users and API keys with the reveal permission can read their values. Grant it to your services first."
      >
        {(control) => (
          <TextArea
            {...control}
            name="restricted"
            rows={2}
            spellCheck={false}
            className="font-mono"
            defaultValue={policy.restricted?.join('\n')}
          />
        )}
      </Field>
    </div>
  );
}
