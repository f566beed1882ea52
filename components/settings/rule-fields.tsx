'use client';

import type { ReactElement, ReactNode } from 'react';
import { DELETIONS_MAX, bindingPolicies } from '../../lib/contract/policy.ts';
import { leafOf } from '../../lib/contract/stages.ts';
import type { Policy } from '../../lib/contract/schemas/policies.ts';
import { covers } from '../../lib/contract/scope.ts';
import { usePolicies } from '../policies/environment.tsx';
import { MAX_UNAVAILABLE_DEFAULT } from '../../lib/contract/instances.ts';
import { countText, namesText } from '../../lib/contract/policy-text.ts';
import { completePlan, rolloutInForce } from '../../lib/contract/rollouts.ts';
import { deriveSchema, formOf, type RuleForm } from '../schemas/rule-form.ts';
import { SchemaFields } from '../schemas/schema-fields.tsx';
import { errorAt } from '../shell/field-errors.ts';
import { TextInput } from '../ui/field.tsx';
import { CheckField, NameField, Field, FieldError, TextArea, SelectField } from '../ui/form-fields.tsx';
import { Button } from '../ui/button.tsx';
import { cx } from '../ui/cx.ts';
import { toast } from '../ui/toast.ts';
import { ColourOptions, LabelRows } from './label-rows.tsx';
import { type FieldName, FIELDS, type LabelRule, type MetricForm, ON } from './policy-fields.ts';
import type { PolicyDrafts } from './use-policy-drafts.ts';
import type { Preview } from './use-policy-save.ts';
import { useSchemaHelp } from './use-schema-help.ts';
import { MetricRows } from './metric-rows.tsx';
import { RULES, type RuleName, pathText } from './rules.ts';

const HINTS: Partial<Record<FieldName, string>> = {
  approvers: 'Access rules, separated by commas. By default, all editors and administrators.',
  trusted: 'API keys and workload rules whose requests need no extra approval.',
  unreviewed: 'For example dev, staging. Schemas and all other rules still apply there.',
  review: 'Values then change only through change requests.',
  rollout: 'Values then change only in stages, by this plan, except in an emergency. Otherwise it is only the default of a rollout.',
  bake: 'How long a stage is watched before the next: a duration, or manual',
  timeout: 'How long an instance may take to apply the change',
  maxUnavailable: 'A number of instances, or a percentage',
  healthUrl: 'Must return 2xx throughout a rollout. Its host must be in webhook-allow.',
  required: 'One per line, without wildcards. They can be deleted only with their namespace, and are marked where they are missing.',
  restricted:
    'Reading their values needs the reveal permission, which administrators of the cluster always have. Grant it to your services first.',
  secret: 'Masked in addition to detected passwords, tokens and API keys.',
  unmasked: 'Not treated as secrets, although they look like them. Restricted keys stay restricted.',
  inherits: 'Up to four namespaces, such as shared/prod, separated by commas. Values set here take priority, then later namespaces.',
  sharedWith: 'The namespaces that may inherit from here, such as */prod.',
  own: 'Their values are meant to differ between environments, so Select all leaves them out of a promotion.',
  protected: `Deleting the namespace, or more than ${DELETIONS_MAX} keys at once, has to be confirmed with its name. Only the console also asks for fewer keys.`,
  except:
    'Paths without this policy’s approval, rollout plan, restart limit, ban on emergencies, deletion protection, schemas and required keys. Restricted keys stay restricted.',
  label: 'For example production. Shown wherever something is read or changed here.',
};

const PATTERN_HINT = 'Separate patterns by lines or commas. * stands for any text without a slash, ** for any text.';
const DEFAULT_PLAN = completePlan({});
const PLACEHOLDERS: Partial<Record<FieldName, string>> = {
  stages: `${DEFAULT_PLAN.stages.join('%, ')}%`,
  bake: DEFAULT_PLAN.bake,
  timeout: DEFAULT_PLAN.timeout,
  maxUnavailable: MAX_UNAVAILABLE_DEFAULT,
  maxSilent: String(DEFAULT_PLAN.maxSilent),
  minInstances: '1',
};

interface RuleFieldsProps {
  readonly rule: RuleName;
  /** The column of the open cell. */
  readonly column: string;
  /** The path of the edited policy: the column, or one above it. */
  readonly path: string;
  readonly drafts: PolicyDrafts;
  readonly preview: Preview | undefined;
}

type ControlProps = RuleFieldsProps & { readonly name: FieldName };

function errorOf({ path, drafts, preview, name }: ControlProps): string | null {
  return drafts.edited.find((one) => one.path === path)?.errors[name] ?? errorAt(preview?.error, FIELDS[name].pointer);
}

/** What each pattern of a field matches. */
function Matches({ preview, name }: ControlProps): ReactElement {
  const { patterns = [], complete = true } = preview?.change?.matches ?? {};
  return (
    <output className="flex flex-col text-xs break-words empty:hidden">
      {patterns
        .filter(({ field }) => `/${field.replace('.', '/')}` === FIELDS[name].pointer)
        .filter(({ field, pattern }) => field !== 'secret' || pattern.startsWith('!') === (name === 'unmasked'))
        .map((one) => (
          <span key={one.pattern} className={one.count === 0 ? 'text-warn' : 'text-ink-soft'}>
            <span className="font-mono font-medium">{name === 'unmasked' ? one.pattern.slice(1) : one.pattern}</span> matches{' '}
            {countText(one, complete, 'key')}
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
    <div className={cx('flex min-w-0 flex-col gap-1', (lines || name === 'except') && 'col-span-full')}>
      <Field label={FIELDS[name].label} hint={HINTS[name]} error={errorOf(props)}>
        {(control) => (lines ? <TextArea {...control} {...input} rows={3} className="font-mono" /> : <TextInput {...control} {...input} />)}
      </Field>
      <Matches {...props} />
    </div>
  );
}

function Check({ path, drafts, name }: ControlProps): ReactElement {
  return (
    <div className="col-span-full">
      <CheckField checked={drafts.textOf(path, name) === ON} onChange={(on) => drafts.set(path, name, on ? ON : '')}>
        <span className="font-medium">{FIELDS[name].label}</span>
      </CheckField>
      {HINTS[name] === undefined ? null : <p className="text-xs text-ink-faint">{HINTS[name]}</p>}
    </div>
  );
}

/** Rows that make up one field, with its error and its matches. */
function Rows({ children, ...props }: ControlProps & { readonly children: ReactNode }): ReactElement {
  return (
    <div className="col-span-full flex flex-col gap-2">
      {children}
      <FieldError error={errorOf(props)} />
      <Matches {...props} />
    </div>
  );
}

function Schemas(props: RuleFieldsProps): ReactElement {
  const { path, drafts } = props;
  const { suggestions, typesOf, dataOf } = useSchemaHelp(path);
  const rules = JSON.parse(drafts.textOf(path, 'schemas')) as readonly RuleForm[];
  const onChange = (next: readonly RuleForm[]): void => drafts.set(path, 'schemas', JSON.stringify(next));
  const derive = async ({ keys }: RuleForm): Promise<RuleForm | null> => {
    try {
      return formOf({ keys, schema: deriveSchema(await dataOf(keys.trim())) });
    } catch (cause) {
      toast({ variant: 'bad', title: (cause as Error).message });
      return null;
    }
  };
  return (
    <Rows {...props} name="schemas">
      <SchemaFields rules={rules} suggestions={suggestions} typesOf={typesOf} onChange={onChange} derive={derive} />
    </Rows>
  );
}

function LinkField(props: ControlProps): ReactElement {
  const { path, drafts, name } = props;
  const policies = usePolicies([path], 'sharedWith').byPath;
  const sources = [...policies].flatMap(([source, { sharedWith = [] }]) => (source !== path && covers(sharedWith, path) ? source : []));
  return (
    <NameField
      label={FIELDS[name].label}
      hint={HINTS[name]}
      className="col-span-full"
      value={drafts.textOf(path, name).replaceAll('\n', ', ')}
      suggestions={name === 'inherits' ? sources : undefined}
      error={errorOf(props)}
      onChange={(text) => drafts.set(path, name, text.replaceAll(', ', '\n'))}
    />
  );
}

/** Adds the column to a list of exempt paths in a policy above it, or removes it. */
function ExemptColumn({ column, path, drafts, name }: ControlProps): ReactElement | null {
  if (column === path) return null;
  const policy = drafts.policyOf(path);
  const exempt = (name === 'except' ? policy?.except : policy?.review?.except) ?? [];
  const onChange = (on: boolean): void =>
    drafts.set(path, name, (on ? [...exempt, column] : exempt.filter((one) => one !== column)).join(', '));
  return (
    <div className="col-span-full">
      <CheckField checked={exempt.includes(column)} onChange={onChange}>
        Exempt {leafOf(column)} from {name === 'except' ? 'this policy' : 'this approval'}
      </CheckField>
    </div>
  );
}

const PLAN_FIELDS = RULES.rollout.fields.filter((name) => name !== 'rollout');

function fillPlan({ path, drafts }: RuleFieldsProps, names: readonly FieldName[], rollout: Policy['rollout']): void {
  for (const name of names) drafts.set(path, name, FIELDS[name].read({ rollout }));
}

/** Plans are not merged. This says how the edited one relates to those above it. */
function PlanNote(props: RuleFieldsProps): ReactElement | null {
  const { path, drafts } = props;
  const { requiredBy } = rolloutInForce(path, drafts.policyOf);
  const above = bindingPolicies(path, drafts.policyOf).find(({ from, value }) => from !== path && value.rollout !== undefined);
  if (above === undefined) return null;
  if (requiredBy !== null && requiredBy !== path)
    return (
      <p className="col-span-full text-xs text-warn">
        The plan that {pathText(requiredBy)} requires takes priority over any plan in {path}.
      </p>
    );
  return (
    <div className="col-span-full flex flex-wrap items-center gap-2">
      <p className="text-xs text-warn">
        Whatever you set here gives {path} a rollout plan of its own, which takes nothing from that of {pathText(above.from)}.
      </p>
      <Button
        size="sm"
        className="h-auto min-h-7 shrink whitespace-normal"
        onClick={() => fillPlan(props, PLAN_FIELDS, above.value.rollout)}
      >
        Fill in the plan of {pathText(above.from)}
      </Button>
    </div>
  );
}

const CHECKS: ReadonlySet<FieldName> = new Set(['review', 'rollout', 'requireHealthCheck', 'paceWrites', 'emergency', 'protected']);

function Control(props: ControlProps): ReactElement {
  const { rule, path, drafts, name } = props;
  const text = drafts.textOf(path, name);
  const setRows = (rows: readonly unknown[]): void => drafts.set(path, name, JSON.stringify(rows));
  if (CHECKS.has(name)) return <Check {...props} />;
  if (RULES[rule].isLink) return <LinkField {...props} />;
  if (name === 'schemas') return <Schemas {...props} />;
  if (name === 'colour')
    return (
      <SelectField label={FIELDS.colour.label} value={text} onChange={({ target }) => drafts.set(path, name, target.value)}>
        <ColourOptions />
      </SelectField>
    );
  if (name === 'labels' || name === 'metrics')
    return (
      <Rows {...props}>
        {name === 'labels' ? (
          <LabelRows rules={JSON.parse(text) as readonly LabelRule[]} onChange={setRows} />
        ) : (
          <MetricRows metrics={JSON.parse(text) as readonly MetricForm[]} onChange={setRows} />
        )}
      </Rows>
    );
  return <Text {...props} lines={RULES[rule].isList === true} />;
}

/** The fields of one rule in the policy of one path. */
export function RuleFields(props: RuleFieldsProps): ReactElement {
  const { rule, path, drafts } = props;
  const isOff = rule === 'approval' && drafts.textOf(path, 'review') === '';
  const [first, ...others] = RULES[rule].fields.map((name) => <Control key={name} {...props} name={name} />);
  return (
    <>
      {first}
      {rule === 'approval' && !isOff ? <ExemptColumn {...props} name="unreviewed" /> : null}
      {rule === 'exemptions' ? <ExemptColumn {...props} name="except" /> : null}
      {rule === 'rollout' || rule === 'pacing' ? <PlanNote {...props} /> : null}
      {isOff ? null : others}
      {rule === 'rollout' && drafts.policyOf(path)?.rollout !== undefined ? (
        <Button
          size="sm"
          variant="danger"
          className="col-span-full justify-self-start"
          onClick={() => fillPlan(props, [...PLAN_FIELDS, 'rollout', 'paceWrites'], undefined)}
        >
          Remove this plan
        </Button>
      ) : null}
      {['restricted', 'secret', 'unmasked', 'own'].includes(rule) ? (
        <p className="col-span-full text-xs text-ink-faint">{PATTERN_HINT}</p>
      ) : null}
    </>
  );
}
