/** Schemas of audit events, and of the events that watchers receive. */
import * as z from 'zod';
import { AUDIT_ACTIONS } from '../audit-actions.ts';
import { ACTOR_KINDS } from '../names.ts';
import type * as model from '../model.ts';
import { EntryType, Time, Version, Restricted } from './common.ts';
import { TimelinePreview } from './timeline.ts';

export const AuditEvent = z
  .object({
    id: z.string().meta({ description: 'Unique, and equal on all replicas' }),
    hlc: z.string().meta({ description: 'Hybrid logical clock: sorts as text, across groups too' }),
    group: z.string(),
    version: Version,
    action: z.enum(AUDIT_ACTIONS),
    actor: z.string().meta({ description: 'Name that the actor had then. It need not be unique' }),
    actorId: z.string().nullable().optional().meta({ description: 'Id of the key, person or workload; null in older events' }),
    actorKind: z.enum(ACTOR_KINDS).nullable().optional().meta({ description: 'What the actor is; null in older events' }),
    actorUsername: z.string().optional().meta({ description: 'Username of a local user' }),
    actorEmail: z.string().optional().meta({ description: 'Present e-mail address of an SSO user' }),
    namespace: z.string().nullable(),
    key: z.string().nullable(),
    oldRevision: z.int().nullable(),
    newRevision: z.int().nullable(),
    message: z.string(),
    requestId: z.string(),
    time: Time,
    change: z.string().optional().meta({ description: 'Id of the change; absent if the client sent no change key, and in older events' }),
    request: z.int().optional().meta({ description: 'Number of the change request that the event belongs to' }),
    subject: z
      .string()
      .optional()
      .meta({ description: 'The access rule, webhook, user, API key, group, move or routes; absent in older events' }),
    sharing: z.boolean().optional().meta({ description: 'policy.weakened: whether it only shares the namespace; absent in older events' }),
    preview: TimelinePreview.optional().meta({ description: 'With `previews=true`: its values, if they are short' }),
  })
  .meta({ id: 'AuditEvent' }) satisfies z.ZodType<model.AuditEvent>;
export type AuditEvent = model.AuditEvent & { readonly preview?: TimelinePreview | undefined };

export const AuditList = z
  .object({
    items: z.array(AuditEvent),
    nextCursor: z.string().nullable(),
    oldestKept: Time.nullable().meta({ description: 'Time of the oldest event that retention has kept' }),
  })
  .meta({ id: 'AuditList' });
export type AuditList = { readonly items: readonly AuditEvent[]; readonly nextCursor: string | null; readonly oldestKept: string | null };

export const WatchChange = z
  .object({
    op: z.enum(['put', 'delete', 'delete-namespace']),
    namespace: z.string(),
    key: z.string().nullable(),
    type: EntryType.nullable(),
    value: z.string().nullable().optional().meta({ description: 'Only when the watch was requested with values=true' }),
    restricted: Restricted,
    revision: z.int().nullable(),
    previousRevision: z.int().nullable(),
    count: z.int().optional().meta({ description: 'delete-namespace: how many entries were deleted with it' }),
  })
  .meta({ id: 'WatchChange' });
export type WatchChange = z.infer<typeof WatchChange>;

/** Data of the event `change`: everything that one command changed. The `id` of the event is its token with histories. */
export const WatchEvent = z
  .object({
    version: Version,
    changes: z.array(WatchChange),
    actor: z.string(),
    message: z.string(),
    hlc: z.string(),
    paced: z.boolean().optional().meta({ description: 'True if a program needs a permit to restart with this change' }),
    publishes: z.string().optional().meta({ description: 'Number of the change request whose rollout this change publishes' }),
  })
  .meta({ id: 'WatchEvent' });
export type WatchEvent = z.infer<typeof WatchEvent>;

/** Data of the event `bookmark`: every change up to this version has been sent. */
export const WatchBookmark = z
  .object({
    version: Version,
    stale: z.boolean().optional().meta({ description: 'True if the node is out of contact with the leader, or lags behind it' }),
  })
  .meta({ id: 'WatchBookmark' });
export type WatchBookmark = z.infer<typeof WatchBookmark>;

/**
 * Data of the event `compacted`, the last one of its stream. Changes before `oldest` are no longer retained. List the entries again, and
 * watch from there.
 */
export const WatchCompacted = z
  .object({
    oldest: Version,
    token: z.string(),
    restricted: z.boolean().optional().meta({ description: 'The next change has a value that the caller may not reveal' }),
    inherits: z.array(z.string()).optional().meta({ description: 'The sources, which are no longer those of `X-Confman-Inherits`' }),
  })
  .meta({ id: 'WatchCompacted' });
export type WatchCompacted = z.infer<typeof WatchCompacted>;
