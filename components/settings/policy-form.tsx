'use client';

import { type ReactElement, type ReactNode, useEffect, useRef } from 'react';
import { leafOf } from '../../lib/changes/stages.ts';
import { covers } from '../../lib/contract/scope.ts';
import { usePolicies } from '../policies/environment.tsx';
import { MAX_UNAVAILABLE_DEFAULT } from '../../lib/contract/instances.ts';
import { countText, namesText } from '../../lib/contract/policy-text.ts';
import { completePlan } from '../../lib/contract/rollouts.ts';
import { joinTruncated } from '../../lib/kernel/truncate.ts';
import { deriveSchema, formOf, type RuleForm } from '../schemas/rule-form.ts';
import { SchemaFields } from '../schemas/schema-fields.tsx';
import { errorAt } from '../shell/field-errors.ts';
import { Field, NativeSelect, TextArea, TextInput } from '../ui/field.tsx';
import { CheckField, NameField } from '../ui/form-fields.tsx';
import { Panel } from '../ui/page.tsx';
import { toast } from '../ui/toast.ts';
import { ColourOptions, LabelRows } from './label-rows.tsx';
import { type FieldName, FIELDS, type LabelRule, ON } from './policy-fields.ts';
import type { PolicyDrafts } from './use-policy-drafts.ts';
import type { Preview } from './use-policy-save.ts';
import { useSchemaHelp } from './use-schema-help.ts';
import { useNamespaceNames } from '../shell/queries/use-namespace-names.ts';

const HINTS: Partial<Record<FieldName, string>> = {
  approvers: 'Access rules, separated by commas. By default, all editors and administrators.',
  trusted: 'API keys and workload rules whose requests need no extra approval.',
  unreviewed: 'For example dev, staging. Schemas and all other rules still apply there.',
  rollout: 'Entries then change only through a rollout with this plan. Otherwise the plan is the default.',
  requireHealthCheck: 'Like the minimum of instances, this binds only where a rollout is required.',
  bake: 'A duration, or manual',
  maxUnavailable: 'A number of instances, or a percentage',
  healthUrl: 'Must return 2xx throughout a rollout. Its host must be in webhook-allow.',
  required: 'One per line, without wildcards. They cannot be deleted, and are marked where they are missing.',
  restricted: 'Only users and API keys with the reveal permission can read their values. Grant it to your services first.',
  secret: 'Masked in addition to detected passwords, tokens and API keys. Start a pattern with ! to unmask keys.',
  own: 'Their values may differ between environments.',
  protected: 'To delete a value, users have to type the name of the namespace.',
  except: 'Paths without approval, schemas, required keys, required rollouts and deletion protection. Restricted keys stay restricted.',
  label: 'For example production. Shown wherever something is read or changed here.',
};

const LINKED_MAX = 12;
const PLAN = completePlan({});
const PLACEHOLDERS: Partial<Record<FieldName, string>> = {
  stages: `${PLAN.stages.join('%, ')}%`,
  bake: PLAN.bake,
  timeout: PLAN.timeout,
  maxUnavailable: MAX_UNAVAILABLE_DEFAULT,
  maxSilent: String(PLAN.maxSilent),
  minInstances: '1',
};

export interface PolicyFormProps {
  readonly path: string;
  readonly drafts: PolicyDrafts;
  readonly preview: Preview | undefined;
}

type ControlProps = PolicyFormProps & { readonly name: FieldName };

function faultOf({ path, drafts, preview, name }: ControlProps): string | null {
  return drafts.edited.find((one) => one.path === path)?.faults[name] ?? errorAt(preview?.error, FIELDS[name].pointer);
}

/** What each pattern of a field matches. */
function Matches({ preview, name }: ControlProps): ReactElement {
  const { patterns = [], complete = true } = preview?.change?.matches ?? {};
  return (
    <output className="flex flex-col text-xs break-words empty:hidden">
      {patterns
        .filter(({ field }) => `/${field.replace('.', '/')}` === FIELDS[name].pointer)
        .map((one) => (
          <span key={one.pattern} className={one.count === 0 ? 'text-warn' : 'text-ink-soft'}>
            <span className="font-mono font-medium">{one.pattern}</span> matches {countText(one, complete)}
            {one.count === 0 ? null : `: ${namesText(one)}`}
          </span>
        ))}
    </output>
  );
}

function Text({ lines = false, ...props }: ControlProps & { readonly lines?: boolean }): ReactElement {
  const { path, drafts, name } = props;
  const onChange = ({ target }: { readonly target: { readonly value: string } }): void => drafts.set(path, name, target.value);
  const input = { name, value: drafts.textOf(path, name), placeholder: PLACEHOLDERS[name], spellCheck: false, onChange };
  return (
    <div className="flex min-w-0 flex-col gap-1">
      <Field label={FIELDS[name].label} hint={HINTS[name]} error={faultOf(props)}>
        {(control) => (lines ? <TextArea {...control} {...input} rows={2} className="font-mono" /> : <TextInput {...control} {...input} />)}
      </Field>
      <Matches {...props} />
    </div>
  );
}

function Check({ path, drafts, name, hint = HINTS[name] }: ControlProps & { readonly hint?: string | undefined }): ReactElement {
  return (
    <div className="col-span-full">
      <CheckField checked={drafts.textOf(path, name) === ON} onChange={(on) => drafts.set(path, name, on ? ON : '')}>
        <span className="font-medium">{FIELDS[name].label}</span>
      </CheckField>
      {hint === undefined ? null : <p className="text-xs text-ink-faint">{hint}</p>}
    </div>
  );
}

/** Rows that make up one field, with its error and its matches. */
function Rows({ children, ...props }: ControlProps & { readonly children: ReactNode }): ReactElement {
  const fault = faultOf(props);
  return (
    <div className="col-span-full flex flex-col gap-2">
      {children}
      {fault === null ? null : (
        <p role="alert" className="text-xs text-bad">
          {fault}
        </p>
      )}
      <Matches {...props} />
    </div>
  );
}

function Schemas(props: PolicyFormProps): ReactElement {
  const { path, drafts } = props;
  const { suggestions, dataOf } = useSchemaHelp(path);
  const rules = JSON.parse(drafts.textOf(path, 'schemas')) as readonly RuleForm[];
  const onChange = (next: readonly RuleForm[]): void => drafts.set(path, 'schemas', JSON.stringify(next));
  const derive = async ({ keys }: RuleForm): Promise<RuleForm | null> => {
    try {
      return formOf({ keys, schema: deriveSchema(await dataOf(keys.trim())) });
    } catch (cause) {
      toast({ look: 'bad', title: (cause as Error).message });
      return null;
    }
  };
  return (
    <Rows {...props} name="schemas">
      <SchemaFields rules={rules} suggestions={suggestions} onChange={onChange} derive={derive} />
    </Rows>
  );
}

function Section({ title, children }: { readonly title: string; readonly children: ReactNode }): ReactElement {
  return (
    <Panel title={title}>
      <div className="grid grid-cols-1 gap-x-8 gap-y-4 sm:grid-cols-2">{children}</div>
    </Panel>
  );
}

/** Links apply to single namespaces, so a service has these fields for each environment. */
function SharedValues({ namespaces, ...props }: PolicyFormProps & { readonly namespaces: readonly string[] }): ReactElement {
  const { path, drafts } = props;
  const policies = usePolicies();
  const lead = useRef<HTMLParagraphElement>(null);
  useEffect(() => {
    if (location.hash === '#shared-values') lead.current?.parentElement?.querySelector('input')?.focus();
  }, []);
  const field = (namespace: string, name: 'inherits' | 'sharedWith'): ReactElement => (
    <NameField
      key={`${namespace} ${name}`}
      label={namespace === path ? FIELDS[name].label : `${leafOf(namespace)} ${FIELDS[name].label.toLowerCase()}`}
      value={drafts.textOf(namespace, name).replaceAll('\n', ', ')}
      suggestions={
        name === 'inherits'
          ? [...policies].flatMap(([source, { sharedWith = [] }]) => (source !== namespace && covers(sharedWith, namespace) ? source : []))
          : undefined
      }
      error={faultOf({ ...props, path: namespace, name, preview: namespace === path ? props.preview : undefined })}
      onChange={(text) => drafts.set(namespace, name, text.replaceAll(', ', '\n'))}
    />
  );
  return (
    <Section title="Shared values">
      <p ref={lead} className="col-span-full text-xs text-ink-soft">
        Inherit from up to four namespaces, such as shared/prod, separated by commas. Values set here take priority, then later namespaces.
        “Shared with” names who may inherit from here, such as */prod.
      </p>
      {namespaces.flatMap((namespace) => [field(namespace, 'inherits'), field(namespace, 'sharedWith')])}
    </Section>
  );
}

/** All fields of the policy of one path. @param requiredBy paths above whose policies require approval here */
export function PolicyForm({
  requiredBy,
  environments,
  ...props
}: PolicyFormProps & Readonly<Record<'requiredBy' | 'environments', readonly string[]>>): ReactElement {
  const { path, drafts } = props;
  const texts = (names: readonly FieldName[], lines = false): ReactNode =>
    names.map((name) => <Text key={name} {...props} name={name} lines={lines} />);
  const checks = (names: readonly FieldName[]): ReactNode => names.map((name) => <Check key={name} {...props} name={name} />);
  const isNamespace = useNamespaceNames()?.includes(path) === true;
  const hasOwnLinks =
    isNamespace || environments.length === 0 || drafts.textOf(path, 'inherits') + drafts.textOf(path, 'sharedWith') !== '';
  const ownPlans = environments.filter((one) => drafts.storedOf(one)?.rollout !== undefined);
  const reviewHint =
    requiredBy.length === 0
      ? 'Entries then change only through change requests.'
      : `Already required by ${requiredBy.map((from) => from || 'the cluster').join(' and ')}. A rule here adds to that.`;
  return (
    <>
      <Section title="Approval">
        <Check {...props} name="review" hint={reviewHint} />
        {drafts.textOf(path, 'review') === ON ? texts(['approvals', 'approvers', 'trusted', 'unreviewed']) : null}
        {checks(['emergency'])}
      </Section>
      <Section title="Rollouts">
        {ownPlans.length === 0 ? null : (
          <p className="col-span-full text-xs text-warn">
            These have a plan of their own, which their Settings change: {joinTruncated(ownPlans, 10)}
          </p>
        )}
        {checks(['rollout', 'requireHealthCheck', 'paceWrites'])}
        {texts(['stages', 'bake', 'timeout', 'maxUnavailable', 'maxSilent', 'minInstances', 'healthUrl'])}
      </Section>
      <Section title="Schemas">
        <Schemas {...props} />
      </Section>
      <Section title="Keys">
        <p className="col-span-full text-xs text-ink-soft">
          Separate patterns by lines or commas. * stands for any text without a slash, ** for any text.
        </p>
        {texts(['required', 'restricted', 'secret', 'own'], true)}
      </Section>
      <SharedValues {...props} namespaces={[...(hasOwnLinks ? [path] : []), ...environments.slice(0, LINKED_MAX)]} />
      <Section title="Labels, deletions and exemptions">
        {texts(['label'])}
        <Field label={FIELDS.colour.label}>
          {(control) => (
            <NativeSelect
              {...control}
              value={drafts.textOf(path, 'colour')}
              onChange={({ target }) => drafts.set(path, 'colour', target.value)}
            >
              <ColourOptions />
            </NativeSelect>
          )}
        </Field>
        <Rows {...props} name="labels">
          <LabelRows
            rules={JSON.parse(drafts.textOf(path, 'labels')) as readonly LabelRule[]}
            onChange={(next) => drafts.set(path, 'labels', JSON.stringify(next))}
          />
        </Rows>
        {checks(['protected'])}
        {texts(['except'])}
      </Section>
    </>
  );
}
