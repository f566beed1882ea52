/** The fields of a policy as texts of a form. Only edited fields are written, so all others stay exactly as they are stored. */
import { isWithin } from '../../lib/contract/hierarchy.ts';
import { POLICY_COLOURS } from '../../lib/contract/policy.ts';
import type { Policy } from '../../lib/contract/schemas/policies.ts';
import { addedShallow, shallowReason } from '../../lib/contract/shallow-patterns.ts';
import { leafOf } from '../../lib/contract/stages.ts';
import { parseList } from '../../lib/kernel/parse-list.ts';
import { parseLimit, parseStages } from '../policies/plan-input.ts';
import { type RuleForm, formOf, schemaOf, typeError } from '../schemas/rule-form.ts';

interface PolicyField {
  readonly label: string;
  /** JSON Pointer of the field in a policy. */
  readonly pointer: string;
  readonly read: (policy: Policy) => string;
  /** @throws Error that says what the text should be */
  readonly write: (policy: Policy, text: string, path: string) => Policy;
}

type Review = NonNullable<Policy['review']>;
type Rollout = NonNullable<Policy['rollout']>;
export type LabelRule = NonNullable<Policy['labels']>[number];
/** Without `except`, the metric keeps the stored list. */
export type MetricForm = Readonly<Record<'name' | 'query' | 'min' | 'max', string> & { except?: string }>;

/** The text of a checked box. An unchecked one is empty. */
export const ON = 'on';

/** Returns undefined for an empty list. A key may contain a comma, so a line that is a stored item stays whole. */
function parseItems(typed: string, stored: readonly string[] = []): string[] | undefined {
  const all = typed.split('\n').flatMap((line) => (stored.includes(line.trim()) ? [line.trim()] : parseList(line)));
  return all.length === 0 ? undefined : [...new Set(all)];
}

function parsePaths(typed: string, path: string): string[] | undefined {
  return parseItems(typed)?.map((name) => {
    if (name === path || name === leafOf(path))
      throw new Error(
        `The policy of ${path} can only exempt paths below it, written in full. To exempt ${name} itself, edit a policy above`,
      );
    return path === '' || isWithin(name, path) ? name : `${path}/${name}`;
  });
}

function parseWholeNumber(text: string): number {
  if (!/^\d{1,9}$/.test(text.trim())) throw new Error('Enter a whole number');
  return Number(text);
}

function keyList(name: 'own' | 'restricted' | 'required' | 'inherits' | 'sharedWith', label: string): PolicyField {
  return {
    label,
    pointer: `/${name}`,
    read: (policy) => policy[name]?.join('\n') ?? '',
    write: (policy, text) => ({ ...policy, [name]: parseItems(text, policy[name]) }),
  };
}

/** The patterns of `secret` that mask keys, or those that exempt them, which are stored with `!` in front. */
function secretList(label: string, prefix: '' | '!'): PolicyField {
  const isMine = (pattern: string): boolean => pattern.startsWith('!') === (prefix === '!');
  const patternsOf = ({ secret = [] }: Policy): string[] => secret.filter(isMine).map((pattern) => pattern.slice(prefix.length));
  return {
    label,
    pointer: '/secret',
    read: (policy) => patternsOf(policy).join('\n'),
    write: (policy, text) => {
      const typed = parseItems(text, patternsOf(policy)) ?? [];
      if (typed.some((pattern) => pattern.startsWith('!') && !patternsOf(policy).includes(pattern)))
        throw new Error('To unmask a key, enter it without ! under “Unmasked keys”');
      const secret = [...(policy.secret ?? []).filter((pattern) => !isMine(pattern)), ...typed.map((pattern) => prefix + pattern)];
      return { ...policy, secret: secret.length === 0 ? undefined : secret };
    },
  };
}

function reviewField<K extends keyof Review>(name: K, label: string, parse: (text: string, path: string) => Review[K]): PolicyField {
  return {
    label,
    pointer: `/review/${name}`,
    read: ({ review = { approvals: 1 } }) => [review[name] ?? []].flat().join(', '),
    write: (policy, text, path) =>
      policy.review === undefined ? policy : { ...policy, review: { ...policy.review, [name]: parse(text, path) } },
  };
}

/** A plan that sets nothing is removed, or it would still replace the one from above. */
function withPlan(policy: Policy, fields: Rollout): Policy {
  const rollout = { ...policy.rollout, ...fields };
  return { ...policy, rollout: Object.values(rollout).some((value) => value !== undefined && value !== false) ? rollout : undefined };
}

function rolloutField<K extends Exclude<keyof Rollout, 'metrics'>>(
  name: K,
  label: string,
  parse: (text: string) => Rollout[K],
): PolicyField {
  return {
    label,
    pointer: `/rollout/${name}`,
    read: ({ rollout }) => {
      const value: Rollout[Exclude<keyof Rollout, 'metrics'>] = rollout?.[name];
      if (Array.isArray(value)) return `${value.join('%, ')}%`;
      return value === true ? ON : value === false ? '' : String(value ?? '');
    },
    write: (policy, text) => withPlan(policy, { [name]: text.trim() === '' ? undefined : parse(text.trim()) }),
  };
}

function metricsOf(forms: readonly MetricForm[], { rollout }: Policy): Rollout['metrics'] {
  const metrics = forms.map(({ name, query, except: typed, ...limits }, at) => {
    const [min, max] = [limits.min, limits.max].map((text) => (text.trim() === '' ? undefined : Number(text)));
    if (name.trim() === '' || query.trim() === '' || (min ?? max) === undefined || !Number.isFinite((min ?? 0) + (max ?? 0)))
      throw new Error(`Metric ${at + 1}: enter a name, a query, and a number as its minimum or maximum`);
    const except = typed === undefined ? rollout?.metrics?.find((one) => one.name === name.trim())?.except : parseItems(typed);
    return { name: name.trim(), query, max, min, except };
  });
  return metrics.length === 0 ? undefined : metrics;
}

function schemasOf(rules: readonly RuleForm[], { schemas: stored }: Policy): Policy['schemas'] {
  const schemas = rules.flatMap((rule, at) => {
    const schemaError = (text: string): Error => new Error(`Schema ${at + 1}: ${text}`);
    const patterns = parseItems(
      rule.keys,
      stored?.map(({ keys }) => keys),
    );
    if (patterns === undefined) throw schemaError('enter a key or pattern');
    if (rule.kind === 'values' && parseItems(rule.values) === undefined) throw schemaError('enter the allowed values');
    const mismatch = typeError(rule);
    if (mismatch !== null) throw schemaError(mismatch);
    const round = (text: string, toInteger: (bound: number) => number): number =>
      text === '' ? Number.NaN : rule.integer ? toInteger(Number(text)) : Number(text);
    if (rule.kind === 'range' && round(rule.minimum, Math.ceil) > round(rule.maximum, Math.floor))
      throw schemaError('no value is between this minimum and maximum');
    try {
      return patterns.map((keys) => ({ keys, schema: schemaOf(rule) }));
    } catch (cause) {
      throw schemaError(`it is not valid JSON: ${(cause as Error).message}`);
    }
  });
  return schemas.length === 0 ? undefined : schemas;
}

/** In the order in which they are written: `review` comes before its parts. */
export const FIELDS = {
  review: {
    label: 'Require approval',
    pointer: '/review/',
    read: ({ review }) => (review === undefined ? '' : ON),
    write: (policy, text) => ({ ...policy, review: text === '' ? undefined : (policy.review ?? { approvals: 1 }) }),
  },
  approvals: reviewField('approvals', 'Approvals', parseWholeNumber),
  approvers: reviewField('approvers', 'Approvers', (text) => parseItems(text)),
  trusted: reviewField('trustedProposers', 'Trusted proposers', (text) => parseItems(text)),
  unreviewed: reviewField('except', 'Paths without approval', parsePaths),
  emergency: {
    label: 'Administrators may publish in an emergency',
    pointer: '/emergency',
    read: ({ emergency }) => (emergency === false ? '' : ON),
    write: (policy, text) => ({ ...policy, emergency: text === '' ? false : undefined }),
  },
  rollout: rolloutField('required', 'Require a rollout', () => true),
  paceWrites: rolloutField('paceWrites', 'Restart instances in batches after direct writes', () => true),
  requireHealthCheck: rolloutField('requireHealthCheck', 'Every instance needs a health check', () => true),
  stages: rolloutField('stages', 'Stages', parseStages),
  bake: rolloutField('bake', 'Bake time per stage', String),
  timeout: rolloutField('timeout', 'Time to accept', String),
  maxUnavailable: rolloutField('maxUnavailable', 'Maximum unavailable per service', parseLimit),
  maxSilent: rolloutField('maxSilent', 'Instances that may stop reporting (%)', (text) => parseWholeNumber(text.replace(/%$/, ''))),
  minInstances: rolloutField('minInstances', 'Minimum instances', parseWholeNumber),
  healthUrl: rolloutField('healthUrl', 'Health URL', String),
  metrics: {
    label: 'Metrics',
    pointer: '/rollout/metrics',
    read: ({ rollout }) =>
      JSON.stringify(
        (rollout?.metrics ?? []).map(({ name, query, min = '', max = '', except }) => ({
          name,
          query,
          min: `${min}`,
          max: `${max}`,
          except: except?.join(', '),
        })),
      ),
    write: (policy, text) => withPlan(policy, { metrics: metricsOf(JSON.parse(text) as MetricForm[], policy) }),
  },
  schemas: {
    label: 'Schemas',
    pointer: '/schemas',
    read: ({ schemas = [] }) => JSON.stringify(schemas.map(formOf)),
    write: (policy, text) => ({ ...policy, schemas: schemasOf(JSON.parse(text) as RuleForm[], policy) }),
  },
  required: keyList('required', 'Required keys'),
  restricted: {
    ...keyList('restricted', 'Restricted keys'),
    write: (policy, text) => {
      const restricted = parseItems(text, policy.restricted);
      const [shallow] = addedShallow(restricted ?? [], policy.restricted);
      if (shallow !== undefined) throw new Error(shallowReason(shallow));
      return { ...policy, restricted };
    },
  },
  secret: secretList('Secret keys', ''),
  unmasked: secretList('Unmasked keys', '!'),
  own: keyList('own', 'Environment-specific keys'),
  inherits: keyList('inherits', 'Inherits from'),
  sharedWith: keyList('sharedWith', 'Shared with'),
  protected: {
    label: 'Protect against deletions',
    pointer: '/protected',
    read: (policy) => (policy.protected === true ? ON : ''),
    write: (policy, text) => ({ ...policy, protected: text === ON || undefined }),
  },
  except: {
    label: 'Exempt paths',
    pointer: '/except',
    read: ({ except = [] }) => except.join(', '),
    write: (policy, text, path) => ({ ...policy, except: parsePaths(text, path) }),
  },
  label: {
    label: 'Label',
    pointer: '/label',
    read: ({ label = '' }) => label,
    write: (policy, text) => ({ ...policy, label: text.trim() || undefined }),
  },
  colour: {
    label: 'Colour',
    pointer: '/colour',
    read: ({ colour }) => colour ?? '',
    write: (policy, text) => ({ ...policy, colour: POLICY_COLOURS.find((each) => each === text) }),
  },
  labels: {
    label: 'Labels by pattern',
    pointer: '/labels',
    read: ({ labels = [] }) => JSON.stringify(labels),
    write: (policy, text) => {
      const labels = JSON.parse(text) as LabelRule[];
      if (labels.some(({ namespaces, label }) => namespaces === '' || label === ''))
        throw new Error('Each row needs a pattern and a label');
      return { ...policy, labels: labels.length === 0 ? undefined : labels };
    },
  },
} as const satisfies Readonly<Record<string, PolicyField>>;

export type FieldName = keyof typeof FIELDS;
export const FIELD_NAMES = Object.keys(FIELDS) as readonly FieldName[];

/** Edited fields, each with the text that was stored when the user began to edit it. */
export type PolicyDraft = Readonly<Partial<Record<FieldName, { readonly base: string; readonly text: string }>>>;

export interface MergeResult {
  readonly policy: Policy;
  /** Fields whose text differs from the stored one. */
  readonly changed: readonly FieldName[];
  /** The changed fields that somebody else has changed too. */
  readonly conflicts: readonly FieldName[];
  readonly errors: Readonly<Partial<Record<FieldName, string>>>;
}

/** Applies a draft to the policy as it is stored now. */
export function merge(stored: Policy, draft: PolicyDraft, path: string): MergeResult {
  let policy = stored;
  const changed = FIELD_NAMES.filter((name) => draft[name] !== undefined && draft[name].text !== FIELDS[name].read(stored));
  const errors: Partial<Record<FieldName, string>> = {};
  for (const name of changed) {
    const field: PolicyField = FIELDS[name];
    try {
      policy = field.write(policy, draft[name]?.text ?? '', path);
    } catch (error) {
      errors[name] = (error as Error).message;
    }
  }
  return { policy, changed, conflicts: changed.filter((name) => draft[name]?.base !== FIELDS[name].read(stored)), errors };
}
