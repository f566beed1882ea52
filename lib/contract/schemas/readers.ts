/** Schemas of subscribers, which the API calls readers: programs that follow a namespace, and the version that each has reached. */
import * as z from 'zod';
import { KeyName, NamespaceName, Version } from './common.ts';
import { InstanceFailure, RolloutId } from './rollouts.ts';
import { CLIENT_STATUSES, READER_KEYS_MAX } from '../client-status.ts';
import { SOURCES_MAX } from '../inheritance.ts';
import { FILTER_PATHS_MAX } from '../policy-selection.ts';
import { CONDITIONS } from '../restarts.ts';
import { FINAL_STATUSES, LIVE_STATUSES, REJECTION_REASONS } from '../rollouts.ts';

export const READER_STATES = ['has', 'told', 'behind'] as const;

export const Rejection = z.object({ first: Version, last: Version, failure: InstanceFailure }).meta({
  id: 'Rejection',
  description: 'Published versions that a reader has rejected since the last one that it took, and the latest cause',
});
export type Rejection = z.infer<typeof Rejection>;

export const ReportedRunning = z
  .object({
    version: Version,
    pinned: Version.optional().meta({ description: 'An older version, at which it still has some keys' }),
    candidates: z
      .array(z.object({ namespace: NamespaceName, id: RolloutId }))
      .max(SOURCES_MAX + 1)
      .optional(),
  })
  .meta({ id: 'ReportedRunning', description: 'What a program has now, whether or not that works' });
export type ReportedRunning = z.infer<typeof ReportedRunning>;

const RolloutName = z.object({ namespace: NamespaceName, number: z.int().meta({ description: 'Of its change request' }) });

const ActiveRollout = RolloutName.extend({ state: z.enum(['running', 'paused']) });
export type ActiveRollout = z.infer<typeof ActiveRollout>;

const ActiveRollouts = z
  .array(ActiveRollout)
  .optional()
  .meta({ description: 'The rollouts of the namespace and its sources that are under way, if it has readers' });

const ClientStatus = z.enum(CLIENT_STATUSES).meta({ id: 'ClientStatus', description: 'The first of these that applies to a reader' });

const StatusCounts = z.partialRecord(z.enum(CLIENT_STATUSES), z.int()).meta({ description: 'Number of readers with each status' });

export const ReaderRow = z
  .object({
    name: z.string().meta({ description: 'As the reader calls itself, or else the name of its API key' }),
    status: ClientStatus,
    source: NamespaceName.optional().meta({ description: 'Set if the status concerns the values of a source' }),
    forMs: z.int().optional().meta({ description: 'For how long it has been `failing`, `unready` or `switching`' }),
    running: z
      .object({
        version: z.string(),
        revision: z.int().nullable().meta({ description: 'Of the entry; null if unknown or not among the last 20' }),
        candidates: z.array(RolloutName).meta({ description: 'The rollouts whose changes it has too' }),
      })
      .nullable()
      .meta({ description: 'What it ran at its last report, confirmed or not; null if that is unknown, or it has exited' }),
    state: z.enum(READER_STATES).nullable().meta({
      description:
        '`has`: it has said that it uses the value; `told`: the change went into its stream; `behind`: neither. Without a key, this refers to the latest change in the namespace',
    }),
    told: z.string().nullable().meta({ description: 'Version up to which changes went into its stream' }),
    has: z.string().nullable().meta({ description: 'Version that it has said it uses' }),
    revision: z
      .int()
      .nullable()
      .meta({ description: 'Revision of the entry that it has confirmed; null if unknown or not among the last 20' }),
    since: z.string().nullable().meta({ description: 'When it first confirmed that revision or, without a key, its version' }),
    reportedAt: z.string().nullable().meta({ description: 'Time of its last report; null for a watcher that never confirms' }),
    connected: z.boolean().meta({ description: 'Whether it has an open stream or blocking query. It stays listed for 30 s without' }),
    stalled: z.boolean().meta({ description: 'Whether it sends reports, but has not confirmed the current revision within 30 s' }),
    lockedOut: z.boolean().optional().meta({ description: 'True if its reads are refused because it lacks the reveal permission' }),
    condition: z.enum(CONDITIONS).optional().meta({ description: 'It runs on last known good values, or waits for a permit' }),
    failure: InstanceFailure.optional().meta({ description: 'What has failed' }),
    rejected: Rejection.optional(),
    reported: ReportedRunning.optional().meta({ description: 'Only between nodes' }),
    processes: z.array(z.string()).optional().meta({ description: 'Only between nodes' }),
    unaffected: z.boolean().optional().meta({ description: 'Only between nodes' }),
    reports: z
      .array(z.object({ version: z.string(), at: z.string() }))
      .optional()
      .meta({ description: 'Only between nodes' }),
  })
  .meta({ id: 'Reader' });
export type ReaderRow = z.infer<typeof ReaderRow>;

const ChangedPaths = z.array(z.string()).optional().meta({
  description: 'Paths whose readers have connected, reported or left since the earlier revision. Absent if that is unknown',
});

const ReaderStates = z
  .object({
    stuck: z.int().meta({ description: 'Stalled, locked out, or has rejected a published version' }),
    disconnected: z.int(),
    behind: z.int(),
    told: z.int(),
    has: z.int(),
  })
  .meta({ id: 'ReaderStates', description: 'Each reader counts in the first of these fields that applies to it' });
export type ReaderStates = z.infer<typeof ReaderStates>;

const InheritedReaders = z
  .array(z.object({ source: NamespaceName, readers: z.array(ReaderRow) }))
  .optional()
  .meta({ description: 'Only between nodes' });

const ReaderTotal = z.object({
  count: z.int(),
  statuses: StatusCounts.optional().meta({ description: 'With `states`. It also counts failed instances that are gone' }),
  rollouts: ActiveRollouts,
  states: ReaderStates.optional().meta({
    description: 'For a set of one namespace, with its sources. Absent if its latest change cannot be read',
  }),
  sources: z.array(NamespaceName).optional().meta({ description: 'With `states`: the sources whose changes count too' }),
  inherited: InheritedReaders,
  names: z.array(z.string()).optional().meta({ description: 'Only between nodes' }),
  readers: z.array(ReaderRow).optional().meta({ description: 'Only between nodes' }),
});

export const ReaderList = z
  .object({
    namespace: NamespaceName.nullable(),
    key: KeyName.nullable(),
    version: Version.nullable().meta({ description: 'Of the entry' }),
    entryRevision: z.int().nullable().meta({ description: 'Revision of the entry to which the counts refer' }),
    stalled: z.int().meta({ description: 'Number of stalled readers; they are also counted as told or behind' }),
    counts: z.object({ has: z.int(), told: z.int(), behind: z.int() }),
    statuses: StatusCounts,
    sources: z.array(NamespaceName).optional().meta({ description: 'Without a key: the sources whose changes count for `status` too' }),
    rollouts: ActiveRollouts,
    readers: z.array(ReaderRow).meta({ description: 'In the order of their statuses, at most 1000. With failed instances that are gone' }),
    inherited: InheritedReaders,
    missing: z.array(z.string()).meta({ description: 'Nodes that did not answer: their readers are not counted' }),
    revision: z.string().meta({ description: 'Differs whenever anything here may have changed' }),
    changed: ChangedPaths,
    totals: z.array(ReaderTotal).optional().meta({ description: 'Number of readers of each set in `totalsOf`, in that order' }),
  })
  .meta({ id: 'ReaderList' });
export type ReaderList = z.infer<typeof ReaderList>;

const KeyPatterns = z.array(z.string().max(600)).max(READER_KEYS_MAX);

export const ReportReaderRequest = z
  .strictObject({
    namespace: NamespaceName,
    version: Version,
    keys: KeyPatterns.optional().meta({ description: 'Keys that the reader uses, with `*` for any characters; by default all' }),
    pinned: z
      .strictObject({ version: Version, keys: KeyPatterns })
      .optional()
      .meta({ description: 'Keys that it still uses at an older version' }),
    fallback: InstanceFailure.optional().meta({ description: 'Why the reader runs on last known good values, if it does' }),
    rejected: Rejection.optional(),
    rollout: RolloutId.optional(),
    status: z
      .enum([...LIVE_STATUSES, ...FINAL_STATUSES])
      .optional()
      .meta({ description: 'What the instance has done with the candidate' }),
    reason: z.enum(REJECTION_REASONS).optional(),
    failure: InstanceFailure.optional().meta({ description: 'With `applying` or `left`, the failing check; with `rejected`, the cause' }),
  })
  .refine(({ rollout, status }) => (rollout === undefined) === (status === undefined), 'rollout and status are sent together')
  .refine(({ status, reason }) => reason === undefined || status === 'rejected', 'only a rejection has a reason')
  .refine(
    ({ status, failure }) => failure === undefined || status === 'applying' || status === 'rejected' || status === 'left',
    'only applying, rejected and left have a failure',
  )
  .meta({ id: 'ReportReaderRequest' });
export type ReportReaderRequest = z.infer<typeof ReportReaderRequest>;

/** Clients recognise this response by its having no other field. */
export const ReportReaderAnswer = z.object({ name: z.string() }).meta({ id: 'ReportReaderAnswer' });
export type ReportReaderAnswer = z.infer<typeof ReportReaderAnswer>;

export const ReadersQuery = z.strictObject({
  namespace: z.string().max(600).optional(),
  key: z.string().max(600).optional(),
  since: z.string().max(8000).optional().meta({ description: 'An earlier `revision`, to get `changed`' }),
  search: z
    .string()
    .max(500)
    .optional()
    .meta({ description: 'Only readers with all these words in their name. The counts cover all readers' }),
  totalsOf: z
    .string()
    .refine(
      (text) => {
        const names = text.split(/[ ,]/);
        return names.length <= FILTER_PATHS_MAX && names.every((name) => NamespaceName.safeParse(name).success);
      },
      { error: `it must be up to ${FILTER_PATHS_MAX} namespaces, with spaces within a set and commas between sets` },
    )
    .meta({
      description: `Also count the readers of sets of namespaces, such as \`a/dev a/prod,b/prod\`. A reader counts once per set. Up to ${FILTER_PATHS_MAX} namespaces`,
    })
    .optional()
    .transform((text) => text?.split(',').map((set) => set.split(' '))),
});
export type ReadersQuery = z.infer<typeof ReadersQuery>;

/** Data of the event `readers`: the readers may have changed and should be read again. */
export const ReadersEvent = z.object({ revision: z.string(), changed: ChangedPaths }).meta({ id: 'ReadersEvent' });
export type ReadersEvent = z.infer<typeof ReadersEvent>;
