/** The rows of Settings: how each puts the rules in force into words, and which fields of a policy edit it. */
import { isWithin } from '../../lib/contract/hierarchy.ts';
import { type RulesInForce, rulesInForce } from '../../lib/contract/in-force.ts';
import {
  type InForce,
  type PolicyOf,
  type ReviewRule,
  type SchemaRule,
  bindingPolicies,
  policyInForce,
  policyPaths,
} from '../../lib/contract/policy.ts';
import { effectiveBake, metricsText } from '../../lib/contract/rollout-metrics.ts';
import { completePlan } from '../../lib/contract/rollouts.ts';
import { isMarked } from '../../lib/contract/secrets.ts';
import { groupBy } from '../../lib/kernel/group-by.ts';
import { formOf } from '../schemas/rule-form.ts';
import { pluralize } from '../ui/format.ts';
import type { FieldName } from './policy-fields.ts';
import { sampleKeys } from './sample-keys.ts';

/** What one policy contributes to a cell. */
export interface CellPart {
  readonly from: string;
  readonly lines: readonly string[];
}

interface Place {
  readonly path: string;
  readonly policyOf: PolicyOf;
}

type Lines = readonly InForce<string>[];

interface Rule {
  readonly title: string;
  /** The text of a cell to which no policy contributes. */
  readonly unset: string;
  readonly fields: readonly FieldName[];
  /** Whether its lines are keys, patterns or paths. */
  readonly isList?: true;
  /** Whether it applies to exactly the namespace of its policy. */
  readonly isLink?: true;
  /** Whether a policy's `except` lifts it. */
  readonly isExemptable?: true;
  readonly lines: (rules: RulesInForce, place: Place) => Lines;
}

const DEFAULT_PLAN = completePlan({});

function linesFrom(from: string, texts: readonly (string | false)[]): Lines {
  return texts.flatMap((value) => (value === false ? [] : { value, from }));
}

function reviewLines({ from, value: { approvals, approvers, trustedProposers = [] } }: InForce<ReviewRule>): Lines {
  return linesFrom(from, [
    pluralize(approvals, 'approval', 'approvals'),
    approvers !== undefined && `Approvers: ${approvers.join(', ')}`,
    trustedProposers.length > 0 && `Trusted: ${trustedProposers.join(', ')}`,
  ]);
}

/** An approval that is lifted here is named too, so that the cell leads to the policy with the exemption. */
function approvalLines({ review }: RulesInForce, { path, policyOf }: Place): Lines {
  const lifted = policyPaths(path).filter((one) => policyOf(one)?.review !== undefined && !review.some(({ from }) => from === one));
  return [...review.flatMap(reviewLines), ...lifted.map((from) => ({ value: 'Exempt', from }))];
}

function rolloutLines({ rollout }: RulesInForce): Lines {
  if (rollout === null || rollout === undefined) return [];
  const plan = completePlan(rollout.value);
  const { timeout, maxSilent, maxUnavailable, minInstances, healthUrl, metrics = [] } = plan;
  return linesFrom(rollout.from, [
    rollout.value.required === true ? 'Required' : 'Optional, with a default plan',
    `${plan.stages.join('%, ')}%, bake ${effectiveBake(plan)}`,
    timeout !== DEFAULT_PLAN.timeout && `${timeout} to accept`,
    maxUnavailable !== undefined && `At most ${maxUnavailable} unavailable`,
    maxSilent !== DEFAULT_PLAN.maxSilent && `${maxSilent}% may stop reporting`,
    minInstances !== undefined && `At least ${pluralize(minInstances, 'instance', 'instances')}`,
    plan.requireHealthCheck === true && 'Health checks',
    healthUrl !== undefined && `Health URL: ${healthUrl}`,
    ...metrics.map((metric) => `Metric ${metricsText([metric])}: ${metric.query}`),
  ]);
}

function schemaText(rule: SchemaRule): string {
  const { kind, integer, minimum, maximum, values, pattern } = formOf(rule);
  const range = [integer ? 'integer' : 'number', minimum && `from ${minimum}`, maximum && `up to ${maximum}`].filter(Boolean).join(' ');
  const texts = { range, values: `one of ${values}`, pattern: `matches ${pattern}`, url: 'URL', json: JSON.stringify(rule.schema) };
  return `${rule.keys}: ${texts[kind]}`;
}

/** The patterns that mask keys, or those that unmask them. One that is overridden for all of its keys is not in force. */
function maskLines(masks: boolean): Rule['lines'] {
  return ({ secret }, { path, policyOf }) => {
    const policy = policyInForce(path, policyOf);
    return secret
      .flatMap(({ value, from }) => (value.startsWith('!') === masks ? [] : { value: masks ? value : value.slice(1), from }))
      .filter(({ value }) => sampleKeys(value).some((key) => isMarked(policy, key) === masks));
  };
}

function exemptionLines(_: RulesInForce, { path, policyOf }: Place): Lines {
  const binding = bindingPolicies(path, policyOf);
  return policyPaths(path).flatMap((from) => {
    if (policyOf(from) === undefined) return [];
    const below = (policyOf(from)?.except ?? []).filter((one) => from === path || isWithin(one, path));
    return linesFrom(from, binding.some((one) => one.from === from) ? below : ['Exempt']);
  });
}

const TABLE = {
  approval: {
    title: 'Approval',
    unset: 'Not required',
    fields: ['review', 'approvals', 'approvers', 'trusted', 'unreviewed'],
    isExemptable: true,
    lines: approvalLines,
  },
  rollout: {
    title: 'Rollout',
    unset: 'Optional',
    fields: [
      'rollout',
      'stages',
      'bake',
      'timeout',
      'maxUnavailable',
      'maxSilent',
      'minInstances',
      'healthUrl',
      'requireHealthCheck',
      'metrics',
    ],
    isExemptable: true,
    lines: rolloutLines,
  },
  pacing: {
    title: 'Restarts after direct writes',
    unset: 'All at once',
    fields: ['paceWrites', 'maxUnavailable'],
    isExemptable: true,
    lines: ({ paceWrites }) => (paceWrites ? [{ ...paceWrites, value: `At most ${paceWrites.value.maxUnavailable} at once` }] : []),
  },
  emergency: {
    title: 'Emergency publishing',
    unset: 'Allowed',
    fields: ['emergency'],
    isExemptable: true,
    lines: ({ emergencyForbiddenBy }) => emergencyForbiddenBy.map((from) => ({ value: 'Forbidden', from })),
  },
  deletions: {
    title: 'Deletion protection',
    unset: 'Off',
    fields: ['protected'],
    isExemptable: true,
    lines: ({ protectedBy }) => protectedBy.map((from) => ({ value: 'On', from })),
  },
  schemas: {
    title: 'Schemas',
    unset: 'None',
    fields: ['schemas'],
    isList: true,
    isExemptable: true,
    lines: ({ schemas }) => schemas.map(({ value, from }) => ({ value: schemaText(value), from })),
  },
  required: {
    title: 'Required keys',
    unset: 'None',
    fields: ['required'],
    isList: true,
    isExemptable: true,
    lines: ({ required = [] }) => required,
  },
  restricted: { title: 'Restricted keys', unset: 'None', fields: ['restricted'], isList: true, lines: ({ restricted = [] }) => restricted },
  secret: {
    title: 'Secret keys',
    unset: 'Detected only',
    fields: ['secret'],
    isList: true,
    lines: maskLines(true),
  },
  unmasked: {
    title: 'Unmasked keys',
    unset: 'None',
    fields: ['unmasked'],
    isList: true,
    lines: maskLines(false),
  },
  own: { title: 'Environment-specific keys', unset: 'None', fields: ['own'], isList: true, lines: ({ own }) => own },
  inherits: {
    title: 'Inherits from',
    unset: 'None',
    fields: ['inherits'],
    isList: true,
    isLink: true,
    lines: ({ inherits }) => inherits,
  },
  sharedWith: {
    title: 'Shared with',
    unset: 'None',
    fields: ['sharedWith'],
    isList: true,
    isLink: true,
    lines: ({ sharedWith }) => sharedWith,
  },
  label: {
    title: 'Label',
    unset: 'None',
    fields: ['label', 'colour', 'labels'],
    lines: ({ label, colour }) => [...(label ? [label] : []), ...(colour ? [{ ...colour, value: `Colour: ${colour.value}` }] : [])],
  },
  exemptions: { title: 'Exempt paths', unset: 'None', fields: ['except'], lines: exemptionLines },
} as const satisfies Readonly<Record<string, Rule>>;

export type RuleName = keyof typeof TABLE;
export const RULES: Readonly<Record<RuleName, Rule>> = TABLE;
export const RULE_NAMES = Object.keys(RULES) as readonly RuleName[];

export type Cells = Readonly<Record<RuleName, readonly CellPart[]>>;

/** Names the paths below a column that a policy exempts from a rule, because they may have no column of their own. */
function exceptLine(name: RuleName, from: string, { path, policyOf }: Place): readonly string[] {
  const { except = [], review } = policyOf(from) ?? {};
  const exempt = RULES[name].isExemptable ? [...except, ...((name === 'approval' && review?.except) || [])] : [];
  const below = new Set(exempt.flatMap((one) => (one.startsWith(`${path}/`) ? one.slice(path.length + 1) : [])));
  return below.size === 0 ? [] : [`Except ${[...below].join(', ')}`];
}

/** Returns the column of a path. @param namesExceptions whether its cells also name the exempt paths below */
export function cellsOf(path: string, policyOf: PolicyOf, namesExceptions = true): Cells {
  const [rules, place] = [rulesInForce(path, policyOf), { path, policyOf }];
  const partsOf = (name: RuleName): readonly CellPart[] =>
    Array.from(
      groupBy(RULES[name].lines(rules, place), ({ from }) => from),
      ([from, lines]) => ({ from, lines: [...lines.map(({ value }) => value), ...(namesExceptions ? exceptLine(name, from, place) : [])] }),
    );
  return Object.fromEntries(RULE_NAMES.map((name) => [name, partsOf(name)])) as Cells;
}

export function isSameCell(a: readonly CellPart[], b: readonly CellPart[]): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}

/** The empty path stands for the cluster. */
export function pathText(path: string): string {
  return path || 'the cluster';
}
