/** Schemas of a timeline: the changes that have reached a namespace or a service. */
import * as z from 'zod';
import { Time, Version } from './common.ts';

const TimelineKey = z.object({
  key: z.string(),
  action: z.enum(['created', 'updated', 'deleted', 'restored', 'described']),
  oldRevision: z.int().nullable(),
  newRevision: z.int().nullable(),
});

const TimelineRollout = z.object({
  state: z.enum(['running', 'paused', 'rolled-back', 'waiting']).meta({ description: 'The last only with `include=waiting`' }),
  id: z.string().nullable().meta({ description: 'Null while it waits, and once the request has had another rollout' }),
  iteration: z.int().nullable().meta({ description: 'The iteration of the request that has its values' }),
  reason: z.string().meta({ description: 'Why it was paused or rolled back. Empty, like `keys`, for a viewer' }),
  publishedVersion: Version.optional().meta({
    description: 'For the state `rolled-back`: its request was published later, as this version',
  }),
  waitsFor: z.string().optional().meta({ description: 'For the state `waiting`, such as "the rollout of #2"' }),
});

export const TimelinePreview = z.object({
  namespace: z.string(),
  key: z.string(),
  before: z.string().nullable().meta({ description: 'Null if there was no entry' }),
  after: z.string().nullable().meta({ description: 'Null for a deletion' }),
  withheld: z.enum(['masked', 'restricted', 'purged']).nullable().meta({ description: 'If set, both values are null' }),
});
export type TimelinePreview = z.infer<typeof TimelinePreview>;

const TimelinePart = z.object({
  kind: z
    .enum(['entries', 'links', 'namespace-created', 'namespace-deleted', 'rollout', 'backup-restored'])
    .meta({ description: 'The last two only with `include`' }),
  namespace: z.string(),
  version: Version,
  time: Time,
  inherited: z.boolean().meta({ description: 'True if `namespace` is a source outside of the timeline' }),
  consumers: z.array(z.string()).meta({ description: 'Namespaces of the timeline in which it altered an inherited value' }),
  keys: z.array(TimelineKey).meta({ description: 'Of a source: those that altered a resolved value, or were moved' }),
  links: z.object({ before: z.array(z.string()), after: z.array(z.string()) }).nullable(),
  request: z.object({ number: z.int(), rollout: z.boolean(), emergency: z.boolean() }).nullable(),
  rollout: TimelineRollout.optional().meta({
    description: 'For the kind `rollout`, whose `version` and `time` are those of its start or wait',
  }),
  gaps: z
    .array(z.string())
    .optional()
    .meta({ description: 'With `include=rollouts`, for editors: what was not tested before its publication' }),
});
export type TimelinePart = z.infer<typeof TimelinePart>;

const TimelineChange = z
  .object({
    id: z
      .string()
      .optional()
      .meta({ description: 'The change id, if its writes have one. Beyond 25,000 keys, each further write is a row with the same id' }),
    version: Version,
    time: Time,
    author: z.string(),
    message: z.string(),
    parts: z.array(TimelinePart).meta({ description: 'Its atomic writes, newest first. The first gives `version` and `time`' }),
    previews: z.array(TimelinePreview).optional().meta({ description: 'With `include=previews`: the short values among its first keys' }),
  })
  .meta({ id: 'TimelineChange' });
export type TimelineChange = z.infer<typeof TimelineChange>;

export const Timeline = z
  .object({
    items: z.array(TimelineChange).meta({ description: 'Also writes to a source whose effect on an inherited value is unknown' }),
    nextCursor: z.string().nullable().meta({ description: 'Only null means the end. A page before it can be short or empty' }),
    searchedTo: Time.nullable().meta({ description: 'With `nextCursor`: the time back to which the changes have been listed' }),
    oldestKept: Time.nullable().meta({ description: 'Changes before this time have expired (`audit-keep`). Values can expire sooner' }),
    hiddenSources: z
      .array(z.object({ namespace: z.string(), lastChanged: Time.nullable().meta({ description: 'Null for a former source' }) }))
      .meta({ description: 'Sources whose changes are left out, because the caller may not read them' }),
  })
  .meta({ id: 'Timeline' });
export type Timeline = z.infer<typeof Timeline>;
