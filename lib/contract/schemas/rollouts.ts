/** Schemas of staged rollouts. */
import * as z from 'zod';
import { UNAVAILABLE_STATES } from '../restarts.ts';
import { FAILURE_SOURCES, SERVICE_NAME, SIGNAL_NAME } from '../instances.ts';
import { codeError, filledTextError } from '../names.ts';
import {
  FINAL_STATUSES,
  LIVE_STATUSES,
  REJECTION_REASONS,
  ROLLOUT_ACTIONS,
  ROLLOUT_CAUSES,
  ROLLOUT_STATES,
  SELECTED_MAX,
  planMs,
} from '../rollouts.ts';
import { type EntryType, KeyName, MESSAGE_CHARS_MAX, NamespaceName, NextCursor, Time, Version, validated } from './common.ts';

const isWithinHours = (text: string, hours: number): boolean => planMs(text) >= 1000 && planMs(text) <= hours * 3_600_000;
const STAGES_RULE = 'stages are up to 10 rising whole percentages that end in 100, such as 1, 10, 50, 100';
const UNAVAILABLE_RULE = 'maxUnavailable is a number of instances from 1 to 10000, or a percentage from "1%" to "100%"';
const MIN_INSTANCES_RULE = 'minInstances is a number from 1 to 10000';

export const InstanceFailure = z
  .strictObject({
    source: z.enum(FAILURE_SOURCES),
    exitCode: z.int().min(0).max(0xff_ff_ff_ff).optional(),
    signal: z.string().regex(SIGNAL_NAME, 'a signal is a name such as SIGKILL').optional(),
    status: z.int().min(100).max(999).optional().meta({ description: 'Of an HTTP response' }),
    timedOut: z.boolean().optional(),
  })
  .meta({ id: 'InstanceFailure', description: 'What has failed in an instance, and how' });

const Metric = z
  .strictObject({
    name: z.string().regex(/^[\w.-]{1,40}$/, 'a name has 1 to 40 letters, digits and characters of "_.-"'),
    query: validated((text) => (text.trim() === '' ? 'it may not be empty' : codeError(text, 2000)), {
      description:
        'PromQL. In its strings, `$instances` matches the instances of one service with the candidate, and `$others` its other ones',
      minLength: 1,
      maxLength: 2000,
    }),
    max: z.number().optional().meta({ description: 'Highest value that passes' }),
    min: z.number().optional().meta({ description: 'Lowest value that passes' }),
    except: z
      .array(z.string().regex(SERVICE_NAME, 'a service has 1 to 128 letters, digits and characters of "_.:@/+-"'))
      .max(100, 'a metric leaves out up to 100 services')
      .optional()
      .meta({ description: 'Services that it does not measure. `web` also stands for `web@shop/prod`, which inherits the values' }),
  })
  .refine(({ min, max }) => (min ?? max) !== undefined, 'a metric needs max, min or both')
  .refine(({ min = -Infinity, max = Infinity }) => min <= max, 'min may not be above max')
  .meta({ id: 'RolloutMetric' });

const MetricValues = z
  .object({
    name: z.string(),
    max: z.number().optional(),
    min: z.number().optional(),
    warning: z.string().optional().meta({ description: 'What the latest value does not prove. `status` includes it' }),
    status: z.string().meta({ description: 'The latest value in words, or why there is none' }),
    values: z
      .array(z.object({ time: Time, value: z.number().nullable() }))
      .meta({ description: 'Of the worst service in each of the last 60 rounds, oldest first' }),
  })
  .meta({ id: 'RolloutMetricValues' });

const FullPlan = z.strictObject({
  stages: z
    .array(z.int(STAGES_RULE))
    .max(10, STAGES_RULE)
    .refine((all) => all.at(-1) === 100 && all.every((one, at) => one > (all[at - 1] ?? 0)), STAGES_RULE)
    .meta({ description: 'Rising percentages of the affected instances, ending in 100' }),
  bake: z
    .string()
    .refine((text) => text === 'manual' || isWithinHours(text, 6), 'bake is a duration from 1s to 6h, such as 2m, or "manual"')
    .meta({ description: 'How long a stage runs after all its instances have accepted, or `manual`' }),
  timeout: z
    .string()
    .refine((text) => isWithinHours(text, 1), 'timeout is a duration from 1s to 1h, such as 5m')
    .meta({ description: 'Time that an instance has to accept' }),
  maxSilent: z.int().min(0).max(25).meta({ description: 'Percentage of the selected instances that may stop reporting' }),
  healthUrl: z
    .url({ protocol: /^https?$/ })
    .max(2048)
    .optional()
    .meta({ description: 'Must return 2xx throughout; its host must be in `webhook-allow`' }),
  metrics: z
    .array(Metric)
    .max(5, 'a plan has up to 5 metrics')
    .refine((all) => new Set(all.map(({ name }) => name)).size === all.length, 'each metric needs a name of its own')
    .optional()
    .meta({ description: 'Queries that every stage has to pass. Only a policy defines them' }),
  maxUnavailable: z
    .union(
      [z.int().min(1, UNAVAILABLE_RULE).max(SELECTED_MAX, UNAVAILABLE_RULE), z.string().regex(/^(?:[1-9]\d?|100)%$/, UNAVAILABLE_RULE)],
      UNAVAILABLE_RULE,
    )
    .optional()
    .meta({
      description:
        'Instances of a service that may switch at once, as a number or a percentage. Absent if the rollout started below command level 7',
    }),
  minInstances: z
    .int(MIN_INSTANCES_RULE)
    .min(1, MIN_INSTANCES_RULE)
    .max(SELECTED_MAX, MIN_INSTANCES_RULE)
    .optional()
    .meta({ description: 'Fewest instances that must take part, of all services together' }),
  requireHealthCheck: z.boolean().optional().meta({ description: 'Every instance must have a health check' }),
});

export const RolloutPlan = FullPlan.partial().meta({
  id: 'RolloutPlan',
  description: 'Omitted fields come from the policy, or else from the defaults',
});
export type RolloutPlan = z.infer<typeof RolloutPlan>;

export const RolloutRule = FullPlan.partial().extend({
  required: z.boolean().optional().meta({ description: 'Entries change only through a rollout with this plan' }),
  paceWrites: z.boolean().optional().meta({ description: '`maxUnavailable` also limits the restarts after a direct write' }),
});

export const RolloutId = z.string().min(1).max(64).meta({ description: 'Identifies one attempt to roll out a change request' });

export const RolloutGaps = z
  .array(z.string())
  .optional()
  .meta({ description: 'What was not tested before the publication, and why, such as consumers without instances' });

export const RolloutControl = z
  .strictObject({
    id: RolloutId,
    action: z.enum([...ROLLOUT_ACTIONS, 'publish']),
    emergency: validated((text) => filledTextError(text, MESSAGE_CHARS_MAX), {
      description: 'Reason for ending the timed bake of a required plan, or its wait for metrics; for administrators',
      minLength: 1,
      maxLength: MESSAGE_CHARS_MAX,
    }).optional(),
    immediate: z.boolean().optional().meta({
      description:
        'All instances return at once, regardless of `maxUnavailable`, except to a paced write of another namespace. Also for a rollback that is under way',
    }),
  })
  .refine(({ action, immediate }) => action === 'rollback' || immediate === undefined, 'only rollback takes immediate')
  .refine(({ action, emergency }) => action === 'advance' || emergency === undefined, 'only advance takes emergency')
  .meta({ id: 'RolloutControl' });
export type RolloutControl = z.infer<typeof RolloutControl>;

const InstanceStatus = z.enum(['selected', 'silent', ...LIVE_STATUSES, ...FINAL_STATUSES]);

const RolloutInstance = z
  .object({
    id: z.string(),
    name: z.string(),
    caller: z.string().meta({ description: 'Name of its API key or workload' }),
    stage: z.int(),
    status: InstanceStatus.meta({ description: '`selected`: no report is known, as for most instances after a rollback' }),
    reason: z.enum(REJECTION_REASONS).nullable(),
    service: z.string().optional(),
    failure: InstanceFailure.optional().meta({ description: 'Its failing check, or why it has rejected' }),
  })
  .meta({ id: 'RolloutInstance' });
export type RolloutInstance = z.infer<typeof RolloutInstance>;

/** Maximum number of services in one response. */
export const SERVICES_LISTED_MAX = 100;

const RolloutService = z
  .object({
    name: z.string(),
    stage: z.int().meta({ description: 'The latest stage that has selected one of its instances; 0 for none' }),
    selected: z.int().meta({ description: 'Instances that have the candidate, or had it at the end' }),
    accepted: z.int(),
    left: z.int(),
    unaffected: z.int(),
    waiting: z.int().meta({ description: 'Connected instances that are not selected yet; 0 after the end' }),
  })
  .meta({ id: 'RolloutService' });
export type RolloutService = z.infer<typeof RolloutService>;

export const Rollout = z
  .object({
    id: RolloutId,
    namespace: NamespaceName,
    number: z.int(),
    state: z.enum(ROLLOUT_STATES),
    plan: FullPlan,
    stage: z.int().meta({ description: 'Counts from 1' }),
    stages: z
      .array(z.object({ percent: z.int(), selected: z.int(), accepted: z.int() }))
      .meta({ description: 'Affected instances that each stage has added' }),
    cause: z.enum(ROLLOUT_CAUSES).nullable(),
    status: z.string().meta({ description: 'What the rollout waits for, or why it has stopped' }),
    metrics: z.array(MetricValues).optional().meta({ description: 'What the current leader has measured. Absent after the end' }),
    metricWarning: z
      .string()
      .optional()
      .meta({ description: 'What the metrics of a published rollout did not cover. `status` includes it' }),
    gaps: RolloutGaps,
    resumes: z.literal(true).optional().meta({ description: 'The pause ends by itself with its cause' }),
    bakeRemainingMs: z.int().nullable(),
    total: z.int().meta({ description: 'Instances at the latest selection, without those known to be unaffected' }),
    counts: z.record(InstanceStatus, z.int()),
    services: z
      .array(RolloutService)
      .optional()
      .meta({ description: 'Up to 100, untested ones first. Absent if the rollout started below command level 7' }),
    immediate: z.boolean().optional().meta({ description: 'Whether an operator has forced an immediate rollback' }),
    startedBy: z.string(),
    startedAt: Time,
    publishedVersion: Version.nullable(),
    instances: z.array(RolloutInstance).meta({ description: 'A page of the selected instances, failures first' }),
    nextCursor: NextCursor,
  })
  .meta({ id: 'Rollout' });
export type Rollout = z.infer<typeof Rollout>;

const ServicePreview = z
  .object({
    name: z.string(),
    instances: z.int(),
    withoutHealthCheck: z.int().meta({ description: 'Instances that declare no health check' }),
    disconnected: z
      .int()
      .meta({ description: 'Instances that have disconnected within 5 minutes without a clean shutdown, and are not back' }),
  })
  .meta({ id: 'ServicePreview' });
export type ServicePreview = z.infer<typeof ServicePreview>;

export const UnavailableInstance = z
  .object({
    namespace: NamespaceName,
    service: z.string(),
    name: z.string(),
    state: z
      .enum(UNAVAILABLE_STATES)
      .meta({ description: '`switching`: it has a permit. `unready`: it starts, or has just failed a check' }),
    vanished: z.boolean().optional().meta({ description: 'True if it is gone without a clean shutdown. Its state is then `failing`' }),
    forMs: z.int().meta({ description: 'Time for which it has been unavailable, as far as the leader knows' }),
    failure: InstanceFailure.optional(),
  })
  .meta({ id: 'UnavailableInstance' });
export type UnavailableInstance = z.infer<typeof UnavailableInstance>;

const RolloutCoverage = z
  .object({
    services: z.array(ServicePreview).meta({ description: 'Up to 100, by name' }),
    serviceCount: z.int(),
    withoutHealthCheck: z.int().meta({ description: 'Of all services' }),
    disconnected: z.int().meta({ description: 'Of all services. They are not covered, and no part of `otherReaders`' }),
    down: z.array(UnavailableInstance).optional().meta({ description: 'Up to 100 instances that are unready or failing' }),
    consulReaders: z.int().meta({ description: 'The part of `otherReaders` that uses the Consul protocol' }),
    missing: z.array(z.string()).meta({ description: 'Nodes that did not respond: their readers are not counted' }),
  })
  .meta({ id: 'RolloutCoverage' });
export type RolloutCoverage = z.infer<typeof RolloutCoverage>;

export const RolloutPreview = z
  .object({
    plan: FullPlan,
    required: z.boolean(),
    isNew: z
      .literal(true)
      .optional()
      .meta({ description: 'The namespace has had no working instance yet, so a request skips its rollout' }),
    instances: z.int().meta({ description: 'Connected readers that take part in rollouts' }),
    otherReaders: z.int().meta({ description: 'Known readers that get a change only at its publication' }),
    coverage: RolloutCoverage,
    latest: z
      .object({ id: RolloutId, number: z.int(), state: z.enum(ROLLOUT_STATES), keys: z.array(KeyName) })
      .nullable()
      .meta({ description: 'The latest rollout of the namespace. `keys` is empty once it has ended' }),
  })
  .meta({ id: 'RolloutPreview' });
export type RolloutPreview = z.infer<typeof RolloutPreview>;

/** One change of a candidate. `revision` is its base, 0 for no entry. A deletion has neither type nor value. */
export interface CandidateChange {
  readonly op: 'put' | 'delete';
  readonly key: string;
  readonly revision: number;
  readonly type: z.infer<typeof EntryType> | null;
  readonly value: string | null;
}

/** Data of the event `rollout`. */
export type RolloutEvent = { readonly id: null } | { readonly id: string; readonly changes: readonly CandidateChange[] };
