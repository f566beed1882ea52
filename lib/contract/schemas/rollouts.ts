/** Schemas of staged rollouts. */
import * as z from 'zod';
import { textFault } from '../names.ts';
import { FINAL_STATUSES, LIVE_STATUSES, REJECTION_REASONS, ROLLOUT_ACTIONS, ROLLOUT_CAUSES, ROLLOUT_STATES, planMs } from '../rollouts.ts';
import { type EntryType, KeyName, MESSAGE_CHARS_MAX, NamespaceName, NextCursor, Time, Version, validated } from './common.ts';

const isWithinHours = (text: string, hours: number): boolean => planMs(text) >= 1000 && planMs(text) <= hours * 3_600_000;
const STAGES = 'stages are up to 10 rising whole percentages that end in 100, such as 1, 10, 50, 100';

const FullPlan = z.strictObject({
  stages: z
    .array(z.int(STAGES))
    .max(10, STAGES)
    .refine((all) => all.at(-1) === 100 && all.every((one, at) => one > (all[at - 1] ?? 0)), STAGES)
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
});

export const RolloutPlan = FullPlan.partial().meta({
  id: 'RolloutPlan',
  description: 'Omitted fields come from the policy, or else from the defaults',
});
export type RolloutPlan = z.infer<typeof RolloutPlan>;

export const RolloutRule = FullPlan.partial().extend({
  required: z.boolean().optional().meta({ description: 'Entries change only through a rollout with this plan' }),
});

export const RolloutId = z.string().min(1).max(64).meta({ description: 'Identifies one attempt to roll out a change request' });

export const RolloutControl = z
  .strictObject({
    id: RolloutId,
    action: z.enum(ROLLOUT_ACTIONS),
    emergency: validated((text) => (text.trim() === '' ? 'it may not be empty' : textFault(text, MESSAGE_CHARS_MAX)), {
      description: 'Reason for ending the timed bake of a required plan; for administrators',
      minLength: 1,
      maxLength: MESSAGE_CHARS_MAX,
    }).optional(),
  })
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
  })
  .meta({ id: 'RolloutInstance' });
export type RolloutInstance = z.infer<typeof RolloutInstance>;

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
    bakeRemainingMs: z.int().nullable(),
    total: z.int().meta({ description: 'Instances at the latest selection, without those known to be unaffected' }),
    counts: z.record(InstanceStatus, z.int()),
    startedBy: z.string(),
    startedAt: Time,
    publishedVersion: Version.nullable(),
    instances: z.array(RolloutInstance).meta({ description: 'A page of the selected instances, failures first' }),
    nextCursor: NextCursor,
  })
  .meta({ id: 'Rollout' });
export type Rollout = z.infer<typeof Rollout>;

export const RolloutPreview = z
  .object({
    plan: FullPlan,
    required: z.boolean(),
    instances: z.int().meta({ description: 'Connected readers that take part in rollouts' }),
    otherReaders: z.int().meta({ description: 'Known readers that get a change only at its publication' }),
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
