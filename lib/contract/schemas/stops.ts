/** Schemas of stops: keys that `apply` does not change. */
import * as z from 'zod';
import { BATCH_OPERATIONS_MAX } from '../batch-limits.ts';
import { CHANGE_ID } from '../change-key.ts';
import { STOPPED_AT_ONCE_MAX, STOP_CAUSES } from '../stops.ts';
import { Actor } from './change-requests.ts';
import { EntryType, KeyName, NamespaceName, Time, Value, pageOf } from './common.ts';

export const Stop = z
  .object({
    namespace: NamespaceName,
    key: KeyName,
    id: z.int().meta({ description: 'For an agreement. It changes when the stop is recorded again, or its namespace moves' }),
    cause: z.enum(STOP_CAUSES).meta({
      description:
        '`overwritten`: by an emergency write or, without `request`, by an ordinary one. From `rejected` on, a rollout has failed, which binds only runs without a rollout',
    }),
    by: Actor,
    time: Time,
    request: z.int().optional().meta({ description: 'Number of the stopped change request, or of the emergency' }),
    revision: z.int().optional().meta({ description: 'The first revision that an undo has taken back' }),
    change: z.string().optional().meta({ description: 'Id of the change whose stops are lifted together' }),
    own: z
      .literal(true)
      .optional()
      .meta({ description: "It is that of the caller's own `apply --emergency` before command level 14, and does not bind them" }),
    fromApply: z
      .literal(true)
      .optional()
      .meta({ description: 'The replaced value, or the stopped request, is known to come from `apply`' }),
  })
  .meta({ id: 'Stop' });
export type Stop = z.infer<typeof Stop>;

export const StopList = pageOf(Stop).meta({ id: 'StopList' });
export type StopList = { readonly items: readonly Stop[]; readonly nextCursor: string | null };

export const StopComparison = z
  .strictObject({
    operations: z
      .array(
        z.discriminatedUnion('op', [
          z.strictObject({ op: z.literal('put'), key: KeyName, value: Value, type: EntryType.optional() }),
          z.strictObject({ op: z.literal('delete'), key: KeyName }),
        ]),
      )
      .max(BATCH_OPERATIONS_MAX),
  })
  .meta({ id: 'StopComparison' });
export type StopComparison = z.infer<typeof StopComparison>;

export const RepeatedStops = z
  .object({
    repeated: z.array(Stop).meta({ description: 'The stops of the keys of the operations, apart from those with `own`' }),
    uncompared: z.array(Stop).meta({ description: 'Always empty' }),
  })
  .meta({ id: 'RepeatedStops' });
export type RepeatedStops = z.infer<typeof RepeatedStops>;

export const StoppedValue = z
  .union([z.strictObject({ key: KeyName, request: z.int().min(1) }), z.strictObject({ key: KeyName, revision: z.int().min(1) })], {
    error: 'send `key`, and either `request` or `revision`',
  })
  .meta({ id: 'StoppedValue' });
export type StoppedValue = z.infer<typeof StoppedValue>;

export const StopRecord = z
  .strictObject({
    values: z.array(StoppedValue).min(1).max(STOPPED_AT_ONCE_MAX).meta({ description: 'As in `stops` of the plan of an undo' }),
    immediate: z.boolean().optional().meta({ description: 'Whether a rollout that this ends is rolled back for all instances at once' }),
  })
  .meta({ id: 'StopRecord' });
export type StopRecord = z.infer<typeof StopRecord>;

export const RecordedStops = z
  .object({ namespace: NamespaceName, ended: z.array(z.int()).meta({ description: 'Requests under way that it has ended' }) })
  .meta({ id: 'RecordedStops' });
export type RecordedStops = z.infer<typeof RecordedStops>;

export const StopLift = z
  .strictObject({
    change: z.string().regex(CHANGE_ID).optional().meta({ description: 'Lifts the stops of this change' }),
    key: KeyName.optional().meta({ description: 'Lifts the stops of this key' }),
  })
  .refine(({ change, key }) => (change ?? key) !== undefined, 'send `change`, `key` or both')
  .meta({ id: 'StopLift' });
export type StopLift = z.infer<typeof StopLift>;

export const StopAgreement = z
  .strictObject({
    stops: z
      .array(
        z.strictObject({
          key: KeyName,
          id: z.int().min(0),
          revision: z.int().min(0).meta({ description: 'Revision of the entry with which the files agree; 0 for no entry' }),
        }),
      )
      .max(STOPPED_AT_ONCE_MAX),
    manages: z
      .literal(true)
      .optional()
      .meta({ description: 'Marks the namespace as managed by `apply`. Needs the capability `hasManagedNamespaces`' }),
    overwrites: z
      .literal(true)
      .optional()
      .meta({ description: 'For the audit log: the files differ, and are about to replace the entries' }),
  })
  .refine(({ stops, manages }) => stops.length > 0 || manages === true, 'send `stops`, `manages` or both')
  .meta({ id: 'StopAgreement' });
export type StopAgreement = z.infer<typeof StopAgreement>;

export const LiftedStops = z
  .object({ namespace: NamespaceName, keys: z.array(KeyName).meta({ description: 'Keys that had such a stop' }) })
  .meta({ id: 'LiftedStops' });
export type LiftedStops = z.infer<typeof LiftedStops>;
