'use client';

import { type ReactElement, type ReactNode, useEffect, useRef } from 'react';
import { metricsText } from '../../lib/contract/rollout-metrics.ts';
import { leafOf } from '../../lib/contract/stages.ts';
import { covers } from '../../lib/contract/scope.ts';
import { usePolicies } from '../policies/environment.tsx';
import { MAX_UNAVAILABLE_DEFAULT } from '../../lib/contract/instances.ts';
import { countText, namesText } from '../../lib/contract/policy-text.ts';
import { completePlan } from '../../lib/contract/rollouts.ts';
import { joinTruncated } from '../../lib/kernel/truncate.ts';
import { deriveSchema, formOf, type RuleForm } from '../schemas/rule-form.ts';
import { SchemaFields } from '../schemas/schema-fields.tsx';
import { errorAt } from '../shell/field-errors.ts';
import { TextInput } from '../ui/field.tsx';
import { CheckField, NameField, Field, TextArea, SelectField } from '../ui/form-fields.tsx';
import { Panel } from '../ui/page.tsx';
import { toast } from '../ui/toast.ts';
import { ColourOptions, LabelRows } from './label-rows.tsx';
import { type FieldName, FIELDS, fieldSummary, type LabelRule, ON } from './policy-fields.ts';
import type { PolicyDrafts } from './use-policy-drafts.ts';
import type { Preview } from './use-policy-save.ts';
import { useSchemaHelp } from './use-schema-help.ts';
import { useNamesAt } from '../shell/queries/use-namespace-names.ts';
import { withSettingsLabels } from '../policies/settings-terms.ts';
import { focusField, Section } from './section.tsx';
import { OwnRuleButton, ancestorsRequiring } from './inherited-rules.tsx';

const HINTS: Partial<Record<FieldName, string>> = {
  approvers: 'Access rules, separated by commas. By default, all editors and administrators.',
  trusted: 'API keys and workload rules whose requests need no extra approval.',
  unreviewed: 'For example dev, staging. Schemas and all other rules still apply there.',
  review: 'Values then change only through change requests.',
  rollout: 'Values then change only in stages, by the rollout plan.',
  requireHealthCheck: 'Applies only where a rollout is required.',
  minInstances: 'Applies only where a rollout is required.',
  bake: 'How long a stage is watched before the next: a duration, or manual',
  timeout: 'How long an instance may take to apply the change',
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

const LINK_FIELDS = ['inherits', 'sharedWith'] as const;
const REVIEW_TEXTS = ['approvals', 'approvers', 'trusted', 'unreviewed'] as const;
const PLAN_TEXTS = ['stages', 'bake', 'timeout', 'maxUnavailable', 'maxSilent', 'minInstances', 'healthUrl'] as const;
const PLAN_CHECKS = ['requireHealthCheck', 'paceWrites'] as const;
const KEY_LISTS = ['required', 'restricted', 'secret', 'own'] as const;
const LINKED_MAX = 12;
const DEFAULT_PLAN = completePlan({});
const PLACEHOLDERS: Partial<Record<FieldName, string>> = {
  stages: `${DEFAULT_PLAN.stages.join('%, ')}%`,
  bake: DEFAULT_PLAN.bake,
  timeout: DEFAULT_PLAN.timeout,
  maxUnavailable: MAX_UNAVAILABLE_DEFAULT,
  maxSilent: String(DEFAULT_PLAN.maxSilent),
  minInstances: '1',
};

export interface PolicyFormProps {
  readonly path: string;
  readonly drafts: PolicyDrafts;
  readonly preview: Preview | undefined;
}

type ControlProps = PolicyFormProps & { readonly name: FieldName };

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
        .map((one) => (
          <span key={one.pattern} className={one.count === 0 ? 'text-warn' : 'text-ink-soft'}>
            <span className="font-mono font-medium">{one.pattern}</span> matches {withSettingsLabels(countText(one, complete))}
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
      <Field label={FIELDS[name].label} hint={HINTS[name]} error={errorOf(props)}>
        {(control) => (lines ? <TextArea {...control} {...input} rows={2} className="font-mono" /> : <TextInput {...control} {...input} />)}
      </Field>
      <Matches {...props} />
    </div>
  );
}

function Check({ path, drafts, name, above = [] }: ControlProps & { readonly above?: readonly string[] }): ReactElement {
  const isInherited = above.length > 0;
  const hint = isInherited ? `Already required by ${above.map((from) => from || 'the cluster').join(' and ')}.` : HINTS[name];
  return (
    <div className="col-span-full">
      <CheckField
        disabled={isInherited}
        checked={isInherited || drafts.textOf(path, name) === ON}
        onChange={(on) => drafts.set(path, name, on ? ON : '')}
      >
        <span className="font-medium">{FIELDS[name].label}</span>
      </CheckField>
      {hint === undefined ? null : <p className="text-xs text-ink-faint">{hint}</p>}
      {isInherited ? <OwnRuleButton path={path} name={name} drafts={drafts} /> : null}
    </div>
  );
}

/** Rows that make up one field, with its error and its matches. */
function Rows({ children, ...props }: ControlProps & { readonly children: ReactNode }): ReactElement {
  const error = errorOf(props);
  return (
    <div className="col-span-full flex flex-col gap-2">
      {children}
      {error === null ? null : (
        <p role="alert" className="text-xs text-bad">
          {error}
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
      toast({ variant: 'bad', title: (cause as Error).message });
      return null;
    }
  };
  return (
    <Rows {...props} name="schemas">
      <SchemaFields rules={rules} suggestions={suggestions} onChange={onChange} derive={derive} />
    </Rows>
  );
}

/** Links apply to single namespaces, so a service has these fields for each environment. */
function SharedValues({ namespaces, ...props }: PolicyFormProps & { readonly namespaces: readonly string[] }): ReactElement {
  const { path, drafts } = props;
  const policies = usePolicies(namespaces, 'sharedWith').byPath;
  const lead = useRef<HTMLParagraphElement>(null);
  useEffect(() => {
    if (location.hash === '#shared-values') focusField(lead.current?.parentElement?.querySelector('input'));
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
      error={errorOf({ ...props, path: namespace, name, preview: namespace === path ? props.preview : undefined })}
      onChange={(text) => drafts.set(namespace, name, text.replaceAll(', ', '\n'))}
    />
  );
  const links = namespaces.flatMap((namespace) => LINK_FIELDS.map((name) => [namespace, name] as const));
  return (
    <Section
      title="Shared values"
      summary={LINK_FIELDS.map((name) => fieldSummary(name, namespaces.flatMap((one) => drafts.textOf(one, name) || []).join('\n')))}
      isEdited={drafts.edited.some(({ changed }) => LINK_FIELDS.some((name) => changed.includes(name)))}
      hasError={LINK_FIELDS.some((name) => errorOf({ ...props, name }) !== null)}
    >
      <p ref={lead} className="col-span-full text-xs text-ink-soft">
        Inherit from up to four namespaces, such as shared/prod, separated by commas. Values set here take priority, then later namespaces.
        “Shared with” names who may inherit from here, such as */prod.
      </p>
      {links.map((link) => field(...link))}
    </Section>
  );
}

/** The switches for approval and rollouts of a path without environments, which has no grid. */
export function RuleSwitches(props: PolicyFormProps): ReactElement {
  const check = (name: FieldName): ReactElement => <Check {...props} name={name} above={ancestorsRequiring({ ...props, name })} />;
  return (
    <Panel>
      <div className="flex flex-wrap gap-x-16 gap-y-3">
        {check('review')}
        {check('rollout')}
      </div>
    </Panel>
  );
}

/** The fields of the policy of one path, except the switches for approval and rollouts. */
export function PolicyForm({ environments, ...props }: PolicyFormProps & { readonly environments: readonly string[] }): ReactElement {
  const { path, drafts } = props;
  const texts = (names: readonly FieldName[], lines = false): ReactNode =>
    names.map((name) => <Text key={name} {...props} name={name} lines={lines} />);
  const checks = (names: readonly FieldName[]): ReactNode => names.map((name) => <Check key={name} {...props} name={name} />);
  const isNamespace = useNamesAt(path)?.includes(path) === true;
  const hasOwnLinks =
    isNamespace || environments.length === 0 || drafts.textOf(path, 'inherits') + drafts.textOf(path, 'sharedWith') !== '';
  const sectionPropsOf = (...names: readonly FieldName[]) => ({
    summary: names.map((name) => fieldSummary(name, drafts.textOf(path, name))),
    isEdited: names.some((name) => drafts.textOf(path, name) !== drafts.storedText(path, name)),
    hasError: names.some((name) => errorOf({ ...props, name }) !== null),
  });
  const overrideHint = (rule: 'review' | 'rollout', what: string): ReactNode => {
    const overridingPaths = environments.filter((one) => drafts.policyOf(one)?.[rule] !== undefined);
    return overridingPaths.length === 0 ? null : (
      <p className="col-span-full text-xs text-ink-soft">
        To change the {what} of {joinTruncated(overridingPaths.map(leafOf), 10)}, choose the environment in the table above.
      </p>
    );
  };
  const metrics = drafts.policyOf(path)?.rollout?.metrics ?? [];
  const reviewTexts = drafts.textOf(path, 'review') === ON ? REVIEW_TEXTS : [];
  return (
    <Panel flush>
      <SharedValues {...props} namespaces={[...(hasOwnLinks ? [path] : []), ...environments.slice(0, LINKED_MAX)]} />
      <Section title="Approvers" {...sectionPropsOf(...reviewTexts, 'emergency')}>
        {overrideHint('review', 'approvers') ??
          (reviewTexts.length > 0 ? null : (
            <p className="col-span-full text-xs text-ink-soft">Require approval above to choose approvers.</p>
          ))}
        {texts(reviewTexts)}
        {checks(['emergency'])}
      </Section>
      <Section title="Rollout plan" {...sectionPropsOf(...PLAN_TEXTS, ...PLAN_CHECKS)}>
        {overrideHint('rollout', 'separate plan')}
        {texts(PLAN_TEXTS)}
        {checks(PLAN_CHECKS)}
        {metrics.length === 0 ? null : (
          <p className="col-span-full text-xs text-ink-soft">
            Metrics: {metricsText(metrics)}. Set them with <code>confman policy set</code>.
          </p>
        )}
      </Section>
      <Section title="Schemas" {...sectionPropsOf('schemas')}>
        <Schemas {...props} />
      </Section>
      <Section title="Required and secret keys" {...sectionPropsOf(...KEY_LISTS)}>
        <p className="col-span-full text-xs text-ink-soft">
          Separate patterns by lines or commas. * stands for any text without a slash, ** for any text.
        </p>
        {texts(KEY_LISTS, true)}
      </Section>
      <Section title="Labels and protection" {...sectionPropsOf('label', 'colour', 'labels', 'protected', 'except')}>
        {texts(['label'])}
        <SelectField
          label={FIELDS.colour.label}
          value={drafts.textOf(path, 'colour')}
          onChange={({ target }) => drafts.set(path, 'colour', target.value)}
        >
          <ColourOptions />
        </SelectField>
        <Rows {...props} name="labels">
          <LabelRows
            rules={JSON.parse(drafts.textOf(path, 'labels')) as readonly LabelRule[]}
            onChange={(next) => drafts.set(path, 'labels', JSON.stringify(next))}
          />
        </Rows>
        {checks(['protected'])}
        {texts(['except'])}
      </Section>
    </Panel>
  );
}
