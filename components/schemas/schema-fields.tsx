'use client';

import { Plus, X } from 'lucide-react';
import { type ReactElement, useId, useState } from 'react';
import type { EntryType } from '../../lib/contract/model.ts';
import { Button } from '../ui/button.tsx';
import { NativeSelect, TextInput } from '../ui/field.tsx';
import { CheckField, TextArea, Options } from '../ui/form-fields.tsx';
import { EMPTY_RULE, RULE_KINDS, type RuleForm, schemaOf } from './rule-form.ts';

const KIND_LABELS = {
  range: 'Number range',
  values: 'Allowed values',
  pattern: 'Regular expression',
  url: 'URL',
  json: 'JSON Schema',
} as const;

const BOUND_LABELS = { minimum: 'Minimum', maximum: 'Maximum' } as const;

export interface SchemaFieldsProps {
  readonly rules: readonly RuleForm[];
  readonly onChange: (rules: readonly RuleForm[]) => void;
  /** Keys that are offered while a pattern is typed. */
  readonly suggestions: readonly string[];
  /** Returns the types of the entries that some patterns match. */
  readonly typesOf: (keys: string) => readonly EntryType[];
  /** Returns a rule that is derived from the value of a rule's key; null if there is none. */
  readonly derive: (rule: RuleForm) => Promise<RuleForm | null>;
}

/** The schemas of a policy, as forms for the common rules or as JSON. */
export function SchemaFields({ rules, suggestions, typesOf, onChange, derive }: SchemaFieldsProps): ReactElement {
  const datalistId = useId();
  const [isDeriving, setIsDeriving] = useState(false);
  const replaceWithDerived = async (at: number, rule: RuleForm): Promise<void> => {
    setIsDeriving(true);
    const derived = await derive(rule);
    setIsDeriving(false);
    if (derived !== null) onChange(rules.with(at, derived));
  };
  return (
    <fieldset disabled={isDeriving} className="flex min-w-0 flex-col gap-2">
      <datalist id={datalistId}>
        <Options values={suggestions} />
      </datalist>
      {rules.map((rule, at) => {
        const set = (part: Partial<RuleForm>): void => {
          const types = typesOf(part.keys ?? rule.keys);
          onChange(rules.with(at, { ...rule, ...part, types: types.length === 0 && part.keys === undefined ? rule.types : types }));
        };
        return (
          <fieldset
            key={at}
            aria-label={`Schema ${at + 1}`}
            className="flex min-w-0 flex-wrap items-center gap-2 max-lg:rounded-md max-lg:border max-lg:p-2"
          >
            <TextInput
              // oxlint-disable-next-line jsx-a11y/no-autofocus -- the user has just added this rule
              autoFocus={rule.keys === ''}
              required
              aria-label="Key or pattern"
              placeholder="Key or pattern"
              list={datalistId}
              value={rule.keys}
              onChange={(event) => set({ keys: event.target.value })}
              className="w-44 font-mono"
            />
            <NativeSelect
              aria-label="Rule"
              value={rule.kind}
              className="w-auto"
              onChange={(event) =>
                set({
                  kind: event.target.value as RuleForm['kind'],
                  json: rule.kind === 'json' ? rule.json : JSON.stringify(schemaOf(rule), null, 2),
                })
              }
            >
              <Options values={RULE_KINDS} labels={KIND_LABELS} />
            </NativeSelect>
            <RuleFields rule={rule} set={set} />
            <Button
              size="sm"
              variant="quiet"
              className="ml-auto"
              disabled={rule.keys === '' || rule.keys.includes('*')}
              onClick={() => void replaceWithDerived(at, rule)}
            >
              Derive from value
            </Button>
            <Button size="icon-sm" variant="quiet" aria-label="Remove schema" onClick={() => onChange(rules.toSpliced(at, 1))}>
              <X aria-hidden />
            </Button>
          </fieldset>
        );
      })}
      <Button size="sm" className="self-start" onClick={() => onChange([...rules, EMPTY_RULE])}>
        <Plus aria-hidden />
        Add schema
      </Button>
    </fieldset>
  );
}

function RuleFields({ rule, set }: { readonly rule: RuleForm; readonly set: (part: Partial<RuleForm>) => void }): ReactElement | null {
  const { kind } = rule;
  if (kind === 'url') return null;
  if (kind === 'json')
    return (
      <TextArea
        required
        aria-label="JSON Schema"
        rows={6}
        spellCheck={false}
        value={rule.json}
        onChange={(event) => set({ json: event.target.value })}
        className="order-last font-mono"
      />
    );
  if (kind !== 'range')
    return (
      <TextInput
        required
        aria-label={KIND_LABELS[kind]}
        placeholder={kind === 'values' ? 'debug, info, warn' : '^[a-z]+$'}
        value={rule[kind]}
        onChange={(event) => set({ [kind]: event.target.value })}
        className="min-w-40 flex-1 font-mono"
      />
    );
  return (
    <>
      {(['minimum', 'maximum'] as const).map((bound) => (
        <TextInput
          key={bound}
          type="number"
          step="any"
          aria-label={BOUND_LABELS[bound]}
          placeholder={BOUND_LABELS[bound]}
          value={rule[bound]}
          onChange={(event) => set({ [bound]: event.target.value })}
          className="w-28"
        />
      ))}
      <CheckField checked={rule.integer} onChange={(integer) => set({ integer })}>
        Integer
      </CheckField>
    </>
  );
}
