/** Schemas of the API's query strings. They convert texts to numbers and booleans, and add defaults for missing parameters. */
import * as z from 'zod';
import { REQUEST_STATES } from '../change-requests.ts';
import { AUDIT_ACTIONS } from '../audit-actions.ts';
import { TIMELINE_EXTRAS } from '../timeline.ts';
import { KeyName, LIST_LIMIT_DEFAULT, LIST_LIMIT_MAX, NamespaceName, validated } from './common.ts';
import { filledTextError, scopeError } from '../names.ts';
import { CHANGE_ID } from '../change-key.ts';

const LIMIT = /^[1-9][0-9]{0,3}$/;

export const Limit = z
  .string()
  .refine((text) => LIMIT.test(text) && Number(text) <= LIST_LIMIT_MAX, { error: `it must be a number from 1 to ${LIST_LIMIT_MAX}` })
  .meta({ description: `1 to ${LIST_LIMIT_MAX}, ${LIST_LIMIT_DEFAULT} by default`, pattern: LIMIT.source })
  .transform(Number)
  .prefault(String(LIST_LIMIT_DEFAULT));

/** Makes a parameter optional. It is null if missing. */
function orNull<T extends z.ZodType>(schema: T) {
  return schema.optional().transform((value) => value ?? null);
}

const Cursor = orNull(z.string().min(1, 'it may not be empty').max(8000).meta({ description: '`nextCursor` of the previous page' }));

/** Schema of a parameter that is `true` or `false`. */
function flag(byDefault: boolean, description?: string) {
  const texts = z.enum(['true', 'false'], { error: 'it must be true or false' });
  return (description === undefined ? texts : texts.meta({ description })).transform((text) => text === 'true').prefault(`${byDefault}`);
}

const Subtree = flag(true, '`false`: the namespace alone; otherwise those below it, too');
const Values = flag(true);
const NamespaceText = z.string().max(600);

const hasNoControlChars = (text: string): boolean => !/\p{Cc}|\p{Cs}/u.test(text);

/** Prefix of a namespace or key. It may end anywhere, so only characters that no name can contain are refused. */
const Prefix = z
  .string()
  .max(600)
  .refine(hasNoControlChars, { error: 'it may not have control characters' })
  .meta({ description: 'Only names that start with this' })
  .default('');

const SearchText = z
  .string()
  .max(500)
  .refine(hasNoControlChars, { error: 'it may not have control characters' })
  .meta({ description: 'Text to find, without regard to case' });

const SearchIn = z
  .string()
  .refine((text) => /^(?:key|value|key,value|value,key)$/.test(text), { error: 'it must be key, value, or key,value' })
  .meta({ description: 'Where to look, `key,value` by default' })
  .default('key,value');

export const InstantText = z.iso.datetime({ offset: true, error: ({ input }) => `${TIME_RULE}${timeHint(input)}` });

const TIME_RULE = 'it must be an RFC 3339 time, for example 2026-03-01T12:00:00.000Z';

/** Explains what a time lacks that is otherwise complete. */
function timeHint(input: unknown): string {
  if (typeof input !== 'string') return '';
  if (/T[\d:.]+ \d\d:?\d\d$/.test(input)) return '; a + in an address means a space: write %2B';
  return /T[\d:.]+$/.test(input) ? '; this one has no time zone' : '';
}

export const TOPICS = ['cluster', 'changes', 'audit', 'moves', 'readers', 'requests'] as const;
export type Topic = (typeof TOPICS)[number];
/** Default topics of a stream. `readers` is not included, because nodes have to ask each other for them. */
const TOPICS_DEFAULT = ['cluster', 'changes', 'audit', 'moves'] as const satisfies readonly Topic[];

const Topics = z
  .string()
  .refine((text) => text.split(',').every((topic) => (TOPICS as readonly string[]).includes(topic)), {
    error: `it must be a list of ${TOPICS.join(', ')}`,
  })
  .meta({
    description: [
      'Comma-separated. `readers` signals changes of readers at most once a second.',
      '`requests` sends `request` for every step of a change request that is no draft. Together with `audit`, it also sends',
      '`summaries` (the unfinished requests around `paths`; list them again if `items` is null),',
      "`policies` (a policy above the caller's scope has changed), `access` (the session, at the start and when it gains a permission),",
      'and `approvals` (read the requests at or below `paths` again)',
    ].join(' '),
    examples: ['cluster,changes'],
  })
  .transform((text): ReadonlySet<Topic> => new Set(text.split(',') as Topic[]))
  .prefault(TOPICS_DEFAULT.join(','));

/** Schema of a positive integer with at most 15 digits. */
function positive(error: string) {
  return z.string().refine((text) => /^[1-9][0-9]{0,14}$/.test(text), { error });
}

/** Parameters of a list that is returned in pages. */
export const PageQuery = z.strictObject({ limit: Limit, cursor: Cursor });
export type PageQuery = z.infer<typeof PageQuery>;

/** Parameters of a list of names, which may be limited to a prefix. */
export const PrefixQuery = PageQuery.extend({ prefix: Prefix });
export type PrefixQuery = z.infer<typeof PrefixQuery>;

export const NamespacesQuery = PrefixQuery.extend({
  order: z
    .enum(['bytes', 'natural', 'relevance'], { error: 'it must be bytes, natural or relevance' })
    .meta({
      description:
        '`natural` sorts by segment, and `svc20` before `svc100`. The following parameters require it. `relevance` is the same, but lists first the names with the most words of `search` as whole segments, and takes no `depth` or `outline`',
    })
    .default('bytes'),
  within: NamespaceText.refine((text) => scopeError(text) === null, { error: 'it must be a path, or a pattern such as */prod' })
    .meta({ description: 'Only namespaces at or below this path, in which `*` stands for one segment' })
    .optional(),
  search: SearchText.meta({ description: 'Only names that contain all of these words, ignoring case' }).optional(),
  depth: z
    .string()
    .regex(/^[1-9]$/, 'it must be a number from 1 to 9')
    .meta({ description: 'Only names with at most this many segments' })
    .transform(Number)
    .optional(),
  outline: flag(false, 'For each path with `depth` segments, list the first and the last namespace at or below it'),
})
  .refine(({ order, within, search, depth, outline }) => order !== 'bytes' || ((within ?? search ?? depth) === undefined && !outline), {
    path: ['order'],
    error: 'it must be natural with within, search, depth or outline',
  })
  .refine(({ order, depth, outline }) => order !== 'relevance' || (depth === undefined && !outline), {
    path: ['order'],
    error: 'it must be natural with depth or outline',
  });
export type NamespacesQuery = z.infer<typeof NamespacesQuery>;

const At = z
  .string()
  .min(1)
  .max(200)
  .meta({ description: 'The state as it was at a version or an RFC 3339 time', examples: ['5:42', '2026-03-01T12:00:00Z'] });

export const ListEntriesQuery = PrefixQuery.extend({ values: Values, at: orNull(At) });
export type ListEntriesQuery = z.infer<typeof ListEntriesQuery>;

export const ResolvedQuery = z
  .strictObject({
    format: z
      .enum(['entries', 'json', 'yaml', 'properties', 'env'], { error: 'it must be entries, json, yaml, properties or env' })
      .meta({ description: '`entries`, or a format of `confman export`' })
      .default('entries'),
    plain: flag(false, '`true`: with `json` or `yaml`, a map of keys to values'),
  })
  .refine(({ format, plain }) => !plain || format === 'json' || format === 'yaml', {
    error: 'it needs format=json or format=yaml',
    path: ['plain'],
  });
export type ResolvedQuery = z.infer<typeof ResolvedQuery>;

export const InheritedQuery = z.strictObject({
  from: orNull(NamespaceName.meta({ description: 'Only this source' })),
  key: orNull(KeyName.meta({ description: 'Only this key' })),
  prefix: Prefix,
  values: flag(true, '`false`: without the values'),
  layers: flag(false, '`true`: the entries of all layers, own and overridden ones included. Of those with the same key, the last one wins'),
});
export type InheritedQuery = z.infer<typeof InheritedQuery>;

export const SearchQuery = PrefixQuery.extend({ search: SearchText.default(''), in: SearchIn, values: Values });
export type SearchQuery = z.infer<typeof SearchQuery>;

export const GetEntryQuery = z.strictObject({ revision: orNull(positive('it must be a revision number from 1').transform(Number)) });
export type GetEntryQuery = z.infer<typeof GetEntryQuery>;

/** Parameters of a change that can be tried first. */
export const DryRunQuery = z.strictObject({ dryRun: flag(false) });
export type DryRunQuery = z.infer<typeof DryRunQuery>;

/** Parameters of a change that may remove rights from the caller. */
export const LockOutQuery = z.strictObject({ confirm: flag(false, '`true`: also when the caller could not undo it afterwards') });
export type LockOutQuery = z.infer<typeof LockOutQuery>;

/** Parameters of a deletion, which a policy may require to be confirmed. */
export const ConfirmQuery = z.strictObject({
  confirm: NamespaceText.optional().meta({ description: 'The name of the namespace, where its policy asks for it' }),
});
export type ConfirmQuery = z.infer<typeof ConfirmQuery>;

export const PolicyQuery = DryRunQuery.extend({
  confirm: NamespaceText.optional().meta({
    description:
      '`true` saves a review rule although too few users could approve. The name of the namespace also lets it lose many inherited keys',
  }),
  emergency: orNull(
    validated((text) => filledTextError(text.trim(), 200), {
      description: 'Reason for a change of `inherits` that alters values without review',
      minLength: 1,
      maxLength: 200,
    }).trim(),
  ),
  unlink: flag(false, '`true` removes the links of consumers with which the namespace is no longer shared'),
});
export type PolicyQuery = z.infer<typeof PolicyQuery>;

export const RedactionQuery = DryRunQuery.extend({ confirm: flag(false, '`true`: required, because a redaction cannot be undone') });
export type RedactionQuery = z.infer<typeof RedactionQuery>;

export const RequestsQuery = z.strictObject({
  state: orNull(z.enum(REQUEST_STATES)),
  waitingFor: orNull(z.literal('me').meta({ description: 'Only requests on which the caller has to act' })),
  limit: Limit,
  cursor: Cursor,
});
export type RequestsQuery = z.infer<typeof RequestsQuery>;

export const AllRequestsQuery = RequestsQuery.extend({
  prefix: Prefix.meta({ description: 'Only namespaces whose names start with this' }),
});
export type AllRequestsQuery = z.infer<typeof AllRequestsQuery>;

export const RequestQuery = z.strictObject({
  iteration: orNull(
    z
      .string()
      .regex(/^[1-9][0-9]{0,3}$/, 'it must be the number of an iteration, from 1')
      .meta({ description: '`changes` are those of this iteration, which must be the current one, or one that was reviewed or rolled out' })
      .transform(Number),
  ),
});
export type RequestQuery = z.infer<typeof RequestQuery>;

export const BatchQuery = ConfirmQuery.extend(DryRunQuery.shape);
export type BatchQuery = z.infer<typeof BatchQuery>;

const Instant = InstantText.transform((text) => Date.parse(text));

export const StopsQuery = PrefixQuery.extend({ from: orNull(Instant) });
export type StopsQuery = z.infer<typeof StopsQuery>;

export const NamespaceAuditQuery = PageQuery.extend({
  subtree: Subtree,
  key: orNull(z.string().max(600)),
  actor: orNull(z.string().max(200).meta({ description: 'Every actor with this name, username, e-mail address or id' })),
  actorId: z.string().min(1).max(200).optional().meta({ description: 'Only the account with this id' }),
  action: orNull(z.enum(AUDIT_ACTIONS)),
  change: z.string().regex(CHANGE_ID, 'the id of a change has 32 hexadecimal digits').optional(),
  from: orNull(Instant),
  to: orNull(Instant),
  search: orNull(SearchText),
});
export type NamespaceAuditQuery = z.infer<typeof NamespaceAuditQuery>;

const TimelineInclude = z
  .string()
  .refine((text) => text === '' || text.split(',').every((name) => TIMELINE_EXTRAS.some((extra) => extra === name)), {
    error: `it must list some of ${TIMELINE_EXTRAS.join(', ')}, separated by commas`,
  })
  .meta({
    description: [
      `Some of ${TIMELINE_EXTRAS.join(', ')}, separated by commas.`,
      '`rollouts` adds running, paused and rolled-back rollouts; those in progress come first, in addition to `limit`.',
      '`waiting` adds approved rollouts that have not started.',
      '`restores` adds a row for each restore of the cluster, with the last version in the backup.',
      '`previews` adds the values before and after for the first 3 keys of a row, if both have at most 64 bytes, and never a secret',
    ].join(' '),
  })
  .transform((text) => TIMELINE_EXTRAS.filter((extra) => text.split(',').includes(extra)))
  .prefault('');

export const TimelineQuery = PageQuery.extend({ subtree: Subtree, include: TimelineInclude });
export type TimelineQuery = z.infer<typeof TimelineQuery>;

export const AuditQuery = NamespaceAuditQuery.extend({
  namespace: orNull(NamespaceText),
  previews: z
    .enum(['true', 'false'])
    .optional()
    .meta({ description: 'Adds `preview` to up to 3 events of the latest write in each of the first 8 namespaces of a page' }),
});
export type AuditQuery = z.infer<typeof AuditQuery>;

export const WatchQuery = z.strictObject({
  namespace: orNull(NamespaceText),
  subtree: Subtree,
  prefix: Prefix,
  since: orNull(z.string()),
  values: Values,
  via: orNull(NamespaceName.meta({ description: 'A consumer of `namespace`, whose read access the caller uses' })),
});
export type WatchQuery = z.infer<typeof WatchQuery>;

export const JournalQuery = z.strictObject({
  index: orNull(positive('it must be an index from 1').meta({ description: 'Also return the steps of this entry' }).transform(Number)),
});
export type JournalQuery = z.infer<typeof JournalQuery>;

export const EventsQuery = z.strictObject({ topics: Topics });
export type EventsQuery = z.infer<typeof EventsQuery>;
