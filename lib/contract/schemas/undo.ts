/** Schemas for the plan of an undo. */
import * as z from 'zod';
import { CHANGE_ID } from '../change-key.ts';
import { TOKEN_BYTES_MAX } from '../token.ts';
import { EntryType, KeepResolvedAt, KeyName, NamespaceName, Restricted, RevertsTo, Time, Version } from './common.ts';
import { StoppedValue } from './stops.ts';
import { commandsIn } from './commands.ts';

const Write = z.strictObject({ namespace: NamespaceName, version: Version });

const Paths = z.array(NamespaceName).min(1).max(1000);

const keep = z
  .array(z.strictObject({ namespace: NamespaceName.optional(), key: z.string().max(1024).optional() }))
  .max(1000)
  .optional()
  .meta({
    description:
      'Entries to leave as they are; an omitted field matches all. With it, even if empty, the plan has only what the caller may do, and relies on `requests` being ended',
  });

const keys = z
  .array(KeyName)
  .min(1)
  .max(1000)
  .optional()
  .meta({ description: 'Undoes only these keys. A request with one of them ends as a whole' });

export const UndoTarget = z
  .union(
    [
      z.strictObject({
        writes: z.array(Write).min(1).max(1000).meta({ description: 'The writes to revert' }),
        within: Paths.optional(),
        keys,
        keep,
      }),
      z.strictObject({
        namespace: NamespaceName,
        to: z.string().max(TOKEN_BYTES_MAX).meta({ description: 'Version, version token or RFC 3339 time of the state to restore' }),
        keys: z
          .array(KeyName)
          .optional()
          .meta({ description: 'Restores only these keys. Without it, restricted and wholly masked values are not restored' }),
        keep,
      }),
      z.strictObject({
        change: z.string().regex(CHANGE_ID).meta({ description: 'Id of the change to revert' }),
        within: Paths.optional().meta({ description: 'Reverts it only at and below these paths' }),
        keys,
        keep,
      }),
      z.strictObject({
        rollouts: NamespaceName.meta({ description: 'Undoes the newest running or waiting rollout that reaches this path' }),
        request: z.int().min(1).optional().meta({ description: 'Instead the one of this request in that namespace' }),
        keys,
        keep,
      }),
    ],
    { error: 'send `change`, or `writes` that each have `namespace` and `version`, or `namespace` and `to`, or `rollouts`' },
  )
  .meta({ id: 'UndoTarget' });
export type UndoTarget = z.infer<typeof UndoTarget>;

const Content = z
  .object({
    value: z.string().meta({ description: 'Empty if it is restricted: read the revision that `source` names' }),
    type: EntryType,
    version: Version,
    restricted: Restricted,
    source: z.object({ namespace: NamespaceName, key: KeyName, revision: z.int() }).optional(),
  })
  .meta({ id: 'UndoContent' });

const UndoEdit = z.object({
  namespace: NamespaceName,
  key: KeyName,
  before: Content.nullable().meta({ description: 'The current entry, on whose version the write has to be conditional' }),
  after: Content.nullable().meta({ description: 'null deletes the key' }),
  description: z.string().optional().meta({ description: 'Set if the description has to be restored' }),
  keepResolvedAt: KeepResolvedAt,
  revertsTo: RevertsTo,
  skipsBake: z
    .literal(true)
    .optional()
    .meta({ description: 'Set if it undoes a recent change. A rollout that has only such edits has no bake times' }),
  returnsSecret: z
    .boolean()
    .optional()
    .meta({ description: 'Set if an earlier secret comes back, or a secret field may be added, changed or removed' }),
  wasRestricted: z.boolean().optional().meta({ description: 'Set if that value was restricted, but its key no longer is' }),
  warning: z.string().optional().meta({ description: 'Set if this keeps the key for a consumer. Write it before the others' }),
});

const OBSTACLES = ['changed', 'purged', 'expired', 'consumer', 'forbidden', 'restricted', 'secret'] as const;

const revision = z
  .int()
  .optional()
  .meta({ description: 'Of a `secret`: the revision to restore by itself. Omitted if its key is no longer restricted' });

const Obstacle = z.object({ namespace: NamespaceName.optional(), key: KeyName, reason: z.enum(OBSTACLES), detail: z.string(), revision });

const KeptEntry = z.object({
  namespace: NamespaceName,
  key: KeyName,
  reason: z.enum([...OBSTACLES, 'requested', 'outside', 'linked']),
  detail: z.string(),
  revision,
});
export type KeptEntry = z.infer<typeof KeptEntry>;

const UndoRequest = z.object({
  namespace: NamespaceName,
  number: z.int(),
  iteration: z.int(),
  change: z.string().optional(),
  rollout: z.string().nullable().meta({ description: 'Id of its running rollout' }),
  waiting: z.literal(true).optional().meta({ description: 'Its approved rollout has not started. Closing the request cancels it' }),
  rollsBack: z.boolean(),
  closes: z.boolean(),
  detail: z.string(),
});
export type UndoRequest = z.infer<typeof UndoRequest>;

const UndoStop = z.object({
  namespace: NamespaceName,
  values: z.array(StoppedValue),
  ends: z.array(z.int()).meta({ description: 'Requests of other changes that have one of the values, and that the stop ends' }),
  detail: z.string(),
});
export type UndoStop = z.infer<typeof UndoStop>;

const RestoreSummary = z.object({
  time: Time,
  writes: z
    .array(z.object({ version: Version, time: Time, author: z.string(), message: z.string(), keys: z.array(KeyName) }))
    .meta({ description: 'The newest 100 writes of values that it undoes' }),
  writeCount: z.int(),
  below: z.array(NamespaceName).meta({ description: 'Up to 1,000 namespaces below, which it leaves alone' }),
});
export type RestoreSummary = z.infer<typeof RestoreSummary>;

export const UndoPlan = z
  .object({
    edits: z.array(UndoEdit).meta({ description: 'Without the keys that are already as they were' }),
    obstacles: z.array(Obstacle).meta({ description: 'What cannot be undone. Unless this is empty, ask before writing the rest' }),
    kept: z.array(KeptEntry).meta({ description: 'Every entry that stays, with the obstacles' }),
    requests: z.array(UndoRequest).optional().meta({
      description: 'Running and waiting rollouts, and open requests of the change. End them as marked, in this order, before the edits',
    }),
    stops: z.array(UndoStop).optional().meta({
      description: 'Values of the change that no edit or rollback of this plan would stop. Record their stops before `requests` are ended',
    }),
    restore: RestoreSummary.optional(),
    message: z.string().optional().meta({ description: 'Of the reverted change' }),
    origin: z
      .object({ author: z.string(), time: Time })
      .nullable()
      .optional()
      .meta({ description: 'Who began the reverted change, and when. Null if it did nothing `within` the paths' }),
    notes: z.array(z.string()),
    commands: commandsIn('notes'),
  })
  .meta({ id: 'UndoPlan' });
export type UndoPlan = z.infer<typeof UndoPlan>;
