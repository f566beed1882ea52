/** Schemas for the plan of an undo. */
import * as z from 'zod';
import { EntryType, KeepResolvedAt, KeyName, NamespaceName, Restricted, Version } from './common.ts';

const Write = z.strictObject({ namespace: NamespaceName, version: Version });

export const UndoTarget = z
  .union(
    [
      z.strictObject({ writes: z.array(Write).min(1).max(1000).meta({ description: 'The writes of the change to revert' }) }),
      z.strictObject({
        namespace: NamespaceName,
        to: z.string().max(200).meta({ description: 'Version or RFC 3339 time of the state to restore' }),
        keys: z.array(KeyName).optional().meta({ description: 'Restores only these keys' }),
      }),
    ],
    { error: 'send either `writes`, each with `namespace` and `version`, or `namespace` and `to`' },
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
  warning: z.string().optional().meta({ description: 'Set if this keeps the key for a consumer. Write it before the others' }),
});

const Obstacle = z.object({ key: KeyName, reason: z.enum(['changed', 'purged', 'expired', 'consumer']), detail: z.string() });

export const UndoPlan = z
  .object({
    edits: z.array(UndoEdit).meta({ description: 'Without the keys that are already as they were' }),
    obstacles: z.array(Obstacle).meta({ description: 'What cannot be undone. Write nothing unless this is empty' }),
    notes: z.array(z.string()),
  })
  .meta({ id: 'UndoPlan' });
export type UndoPlan = z.infer<typeof UndoPlan>;
