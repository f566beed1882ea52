/** Schemas of change requests: proposed changes to one namespace, which are reviewed and then published at once. */
import * as z from 'zod';
import { COMMENT_CHARS_MAX, PUBLISH_MODES, REQUEST_ORIGINS, REQUEST_STATES, STEP_KINDS, TITLE_CHARS_MAX } from '../change-requests.ts';
import { ACTOR_KINDS, filledTextError, textError } from '../names.ts';
import {
  EntryDescription,
  EntryType,
  KeepResolvedAt,
  KeyName,
  MESSAGE_CHARS_MAX,
  NamespaceName,
  Time,
  Value,
  Version,
  validated,
  pageOf,
  PurgedFlag,
  Restricted,
  RevertsTo,
} from './common.ts';
import { ProblemDetailError } from './problem.ts';
import { RolloutGaps, RolloutId, RolloutPlan } from './rollouts.ts';
import { ROLLOUT_CAUSES, ROLLOUT_STATES, WAIT_CAUSES } from '../rollouts.ts';
import { CONSUMERS_MAX } from '../inheritance.ts';
import { FileTypeOrigin, IfDescription, putConditions } from './entries.ts';
import { BATCH_OPERATIONS_MAX } from '../batch-limits.ts';

function filledText(maxLength: number, description: string): z.ZodString {
  return validated((text) => filledTextError(text, maxLength), {
    description,
    minLength: 1,
    maxLength,
  });
}

const Title = filledText(TITLE_CHARS_MAX, 'One line; becomes the message of the published revisions').regex(
  /^[^\r\n]*$/,
  'a title is one line',
);
const LongText = validated((text) => textError(text, COMMENT_CHARS_MAX), { description: 'Plain text', maxLength: COMMENT_CHARS_MAX });
const Reason = filledText(MESSAGE_CHARS_MAX, 'Recorded in the request');
const Iteration = z.int().min(1).meta({ description: 'The iteration that the caller has seen. Every edit starts a new one' });

const base = {
  key: KeyName,
  revision: z.int().min(0).optional().meta({
    description:
      'Revision that the change is based on, 0 for no entry. By default the one that the request already names, else the current one',
  }),
  ifMatch: z.string().optional().meta({ description: 'Instead of `revision`: the version that the change is based on, as in a batch' }),
};

const changes = [
  z.strictObject({
    op: z.literal('put'),
    ...base,
    value: Value,
    type: EntryType.optional(),
    typeOrigin: FileTypeOrigin,
    description: EntryDescription.optional(),
    ifNoneMatch: z.literal('*').optional().meta({ description: 'The same as `revision: 0`' }),
    ...putConditions,
    revertsTo: RevertsTo,
  }),
  z.strictObject({ op: z.literal('delete'), ...base, keepResolvedAt: KeepResolvedAt, revertsTo: RevertsTo }),
  z.strictObject({ op: z.literal('describe'), ...base, description: EntryDescription, ifDescription: IfDescription }),
] as const;

/** Every operation of a batch is also a valid operation of a change request. */
export const ProposedOperation = z.discriminatedUnion('op', changes).meta({ id: 'ProposedOperation' });
export type ProposedOperation = z.infer<typeof ProposedOperation>;

const TOO_MANY = `a change request has at most ${BATCH_OPERATIONS_MAX} operations`;

const Origin = z.enum(REQUEST_ORIGINS).meta({ description: 'A later run of `confman apply` supersedes `apply`, and never `manual`' });
const partFields = { index: z.int().min(1), count: z.int().min(2) };
const Follows = z.int().min(1).meta({ description: 'Number of the request with the part before, which has to be published first' });
const PART = { description: 'Place of the request in a change that needs several' };

const dependencyFields = { namespace: NamespaceName, number: z.int().min(1).max(999_999_999), iteration: z.int().min(1).max(99) };
const DEPENDS_ON = 'Requests that have to be published first, each at its iteration';
const DependsOn = z.array(z.strictObject(dependencyFields)).max(CONSUMERS_MAX);
const PublishMode = z.enum(PUBLISH_MODES).meta({ description: "The author's choice, which reviewers see. It overrides no policy" });

export const NewChangeRequest = z
  .strictObject({
    title: Title,
    description: LongText.optional(),
    draft: z.boolean().optional().meta({ description: 'Only its author sees a draft' }),
    operations: z.array(ProposedOperation).min(1, 'a change request has at least one operation').max(BATCH_OPERATIONS_MAX, TOO_MANY),
    origin: Origin.optional(),
    dependsOn: DependsOn.optional().meta({ description: `${DEPENDS_ON}. If absent, the \`Depends-On:\` lines of the description count` }),
    publishMode: PublishMode.optional(),
    forEmergency: z.literal(true).optional().meta({ description: 'For administrators: opens it beyond the limit of open requests' }),
    part: z
      .strictObject({ ...partFields, follows: Follows.optional() })
      .refine(({ index, count }) => index <= count, 'index may not be greater than count')
      .refine(({ index, follows }) => (index === 1) === (follows === undefined), 'every part but the first needs follows')
      .optional()
      .meta(PART),
  })
  .meta({ id: 'NewChangeRequest' });
export type NewChangeRequest = z.infer<typeof NewChangeRequest>;

export const RequestEdit = z
  .strictObject({
    iteration: Iteration,
    title: Title.optional(),
    description: LongText.optional(),
    dependsOn: DependsOn.optional().meta({ description: 'Replaces the dependencies. By default they stay' }),
    draft: z.literal(false).optional().meta({ description: '`false` opens a draft for review' }),
    operations: z
      .array(z.discriminatedUnion('op', [...changes, z.strictObject({ op: z.literal('drop'), key: KeyName })]))
      .max(BATCH_OPERATIONS_MAX, TOO_MANY)
      .optional()
      .meta({ description: 'Each replaces the change of its key; `drop` removes the key from the request. Other keys stay' }),
  })
  .meta({ id: 'RequestEdit' });
export type RequestEdit = z.infer<typeof RequestEdit>;

export const RequestSupersession = z
  .strictObject({
    iteration: Iteration,
    reason: Reason,
    unless: z.array(ProposedOperation).max(BATCH_OPERATIONS_MAX, TOO_MANY).optional().meta({
      description: 'The request stays open if it has exactly these changes and is not out of date. Their bases are ignored',
    }),
    keepsStopped: z.literal(true).optional().meta({
      description: '`unless` also keeps a request whose rollout a user has stopped. The caller then must not start it again',
    }),
    continued: z.array(KeyName).max(BATCH_OPERATIONS_MAX).optional().meta({
      description:
        "Those of its keys that the later run still changes; by default all. A reviewer's block passes to the next request for one of them",
    }),
  })
  .meta({ id: 'RequestSupersession' });
export type RequestSupersession = z.infer<typeof RequestSupersession>;

export const RequestReview = z
  .strictObject({ iteration: Iteration, verdict: z.enum(['approve', 'request-changes', 'withdraw']), text: LongText.optional() })
  .meta({ id: 'RequestReview' });
export type RequestReview = z.infer<typeof RequestReview>;

export const RequestDismissal = z
  .strictObject({
    iteration: Iteration,
    reviewer: z.string().max(128).meta({ description: 'Id of the user who requested changes' }),
    reason: Reason,
  })
  .meta({ id: 'RequestDismissal' });
export type RequestDismissal = z.infer<typeof RequestDismissal>;

export const RequestComment = z
  .strictObject({ iteration: Iteration, key: KeyName.optional(), text: filledText(COMMENT_CHARS_MAX, 'Plain text') })
  .meta({ id: 'RequestComment' });
export type RequestComment = z.infer<typeof RequestComment>;

export const RequestPublication = z
  .strictObject({
    iteration: Iteration,
    whenApproved: z.boolean().optional().meta({ description: '`true`: publish as soon as the request is approved' }),
    rollout: RolloutPlan.optional().meta({ description: 'Publish through a staged rollout; `{}` uses the default plan' }),
    emergency: Reason.optional().meta({ description: 'Reason for publishing without approvals; for administrators of the namespace' }),
    unlessStopped: z.literal(true).optional().meta({
      description: 'For pipelines: refused with `value-stopped`, now or later, if it changes a stopped key or repeats a failed request',
    }),
  })
  .refine(
    ({ whenApproved, emergency }) => whenApproved !== true || emergency === undefined,
    'whenApproved and emergency cannot be used together',
  )
  .refine(({ rollout, emergency }) => rollout === undefined || emergency === undefined, 'rollout and emergency cannot be used together')
  .meta({ id: 'RequestPublication' });
export type RequestPublication = z.infer<typeof RequestPublication>;

/** Body of closing, reopening, reverting, acknowledging, and cancelling an automatic publication. */
export const RequestAction = z.strictObject({ iteration: Iteration.optional() }).meta({ id: 'RequestAction' });
export type RequestAction = z.infer<typeof RequestAction>;

const identity = { namespace: NamespaceName, number: z.int().min(1), iteration: Iteration, state: z.enum(REQUEST_STATES) };

/** Response to every write. For a publication, `version` is that of the published entries. */
export const RequestReceipt = z
  .object({
    ...identity,
    version: Version,
    ended: z
      .array(z.int())
      .optional()
      .meta({ description: 'Numbers of the running and waiting requests that an emergency or an undo has ended' }),
  })
  .meta({ id: 'RequestReceipt' });
export type RequestReceipt = z.infer<typeof RequestReceipt>;

export const Actor = z.object({ id: z.string(), name: z.string(), kind: z.enum(ACTOR_KINDS) }).meta({ id: 'RequestActor' });

const Eligible = z.int().optional().meta({
  description: 'Approvers who have signed in before and wrote no iteration. Only for a single open request, and with up to 200 users',
});

const RolloutWait = z
  .object({
    cause: z.enum(WAIT_CAUSES),
    since: Time,
    text: z.string().meta({ description: 'What it waits for, such as "the rollout of #2"' }),
    returning: z.literal(true).optional().meta({ description: 'The rollout in front was rolled back, and its instances are returning' }),
    behind: z
      .object({ namespace: NamespaceName, number: z.int() })
      .optional()
      .meta({ description: 'The request that goes first, if the caller may read its namespace' }),
  })
  .meta({ id: 'RolloutWait', description: 'The request is approved, and its rollout cannot start yet' });

const PublicationStop = z
  .object({
    kind: z.enum(['cancelled', 'rolled-back']),
    by: Actor,
    byUser: z.boolean().meta({ description: 'A user has stopped it, and that stop is in force' }),
    text: z.string().meta({ description: 'The reason; empty if a user has cancelled' }),
  })
  .meta({ id: 'PublicationStop', description: 'How the last attempt to publish this open request has ended' });

export const RequestSummary = z
  .object({
    ...identity,
    title: z.string(),
    author: Actor,
    createdAt: Time,
    updatedAt: Time,
    changeCount: z.int(),
    keys: z.array(KeyName).optional().meta({ description: 'Keys that it changes, while it is open or a draft' }),
    commentCount: z.int(),
    reviews: z
      .array(
        z.object({
          reviewer: Actor,
          verdict: z.enum(['approve', 'request-changes']),
          uncounted: z.literal(true).optional().meta({ description: 'An approval that counts for none of the `requirements`' }),
          from: z.int().optional().meta({ description: 'Number of the superseded request in which the changes were requested' }),
        }),
      )
      .meta({ description: 'Of the current iteration' }),
    requirements: z
      .array(
        z.object({
          path: z.string(),
          required: z.int(),
          extra: z
            .literal(true)
            .optional()
            .meta({ description: '`required` includes one extra approval, because an API key or workload wrote the request' }),
          given: z.int(),
          approvers: z.array(z.string()).nullable(),
          eligible: Eligible,
        }),
      )
      .meta({
        description: 'Approvals by policy. `approvers` names access rules; null means editors and administrators. Empty once finished',
      }),
    approved: z.boolean().meta({ description: 'The request is open, has all approvals, and nobody requests changes' }),
    outOfDate: z.array(KeyName).meta({
      description: 'Keys whose entries have changed since their base revision. An unrestricted one that is as proposed does not count',
    }),
    status: z.string().meta({ description: 'One sentence on what the request still needs' }),
    whenApproved: Actor.nullable().meta({ description: 'Who turned automatic publication on' }),
    plan: RolloutPlan.optional().meta({ description: 'With `whenApproved`: the plan of the rollout that starts then' }),
    lastPlan: RolloutPlan.optional().meta({
      description: 'Of an open request without `plan`: the plan with which it was last scheduled or started',
    }),
    requiresRollout: z.literal(true).optional().meta({ description: 'A policy requires a rollout of this unfinished request' }),
    isUndo: z.literal(true).optional().meta({ description: 'It only returns entries to earlier revisions, so it goes first in the queue' }),
    waiting: RolloutWait.optional(),
    stopped: PublicationStop.optional(),
    rollout: z
      .object({ id: RolloutId, state: z.enum(ROLLOUT_STATES), outdated: z.literal(true).optional(), gaps: RolloutGaps })
      .optional()
      .meta({ description: 'The latest rollout, if any. It is `outdated` if the changes of the open request were edited since' }),
    gaps: RolloutGaps,
    publishedVersion: Version.nullable(),
    unchanged: z.literal(true).optional().meta({ description: 'When it was published, its entries were as proposed already' }),
    emergency: z.object({ reason: z.string(), acknowledgedBy: Actor.nullable() }).nullable(),
    reverted: z
      .object({ by: Actor, time: Time, isPartial: z.boolean().meta({ description: 'Some of its writes were not undone' }) })
      .optional()
      .meta({ description: 'The last undo of a published request, unless that was undone too, as long as its revisions are kept' }),
    reverts: z.int().nullable().meta({ description: 'Number of the request that this one reverts' }),
    change: z.string().optional().meta({ description: 'Id of the change that the request belongs to' }),
    publishMode: PublishMode.optional(),
    canPublishNow: z.literal(true).optional().meta({ description: 'The caller may end its rollout with the action `publish`' }),
    dependsOn: z.array(z.object(dependencyFields)).optional().meta({ description: DEPENDS_ON }),
    origin: Origin.optional(),
    part: z
      .object({
        ...partFields,
        follows: Follows.nullable(),
        waitsFor: z.int().nullable().meta({ description: '`follows`, until that is published' }),
      })
      .optional()
      .meta(PART),
    waitsFor: z
      .array(z.object({ namespace: NamespaceName, number: z.int(), iteration: z.int() }))
      .optional()
      .meta({ description: 'Those of `dependsOn` that are not published with the changes of that iteration' }),
    superseded: z.literal(true).optional().meta({ description: 'A later run of `confman apply` has closed it, which is final' }),
    mine: z.boolean().optional().meta({
      description: 'The author is the caller, an API key of the same name, or a workload that writes by the same access rule',
    }),
    waitingForMe: z.boolean(),
    allowed: z
      .array(z.enum(['edit', 'comment', 'review', 'dismiss', 'publish', 'emergency', 'acknowledge', 'close', 'reopen', 'revert']))
      .meta({ description: "What the caller's rights allow in this state" }),
  })
  .meta({ id: 'RequestSummary' });
export type RequestSummary = z.infer<typeof RequestSummary>;

export const RequestList = pageOf(RequestSummary).meta({ id: 'RequestList' });
export type RequestList = { readonly items: readonly RequestSummary[]; readonly nextCursor: string | null };

/** Data of the event `approvals`. */
export interface ApprovalsEvent {
  /** Paths at or below which a change of access has changed requests. The empty path is the root. */
  readonly paths: readonly string[];
  readonly version: string;
}

/** Data of the event `summaries`. */
export interface SummariesEvent {
  /** Namespaces with steps of requests or with writes beside open ones, and paths of changed policies. */
  readonly paths: readonly string[];
  /** The last of these writes in each group. */
  readonly versions: readonly string[];
  /** All unfinished requests above, at or below the paths, and those that depend on one there; null if they have to be listed instead. */
  readonly items: readonly RequestSummary[] | null;
}

const RequestChange = z
  .object({
    op: z.enum(['put', 'delete', 'describe']),
    key: KeyName,
    type: EntryType.nullable(),
    value: z.string().nullable(),
    description: z.string().nullable().meta({ description: 'null leaves the description as it is' }),
    revision: z.int().meta({ description: 'Base revision; 0 for no entry' }),
    currentRevision: z.int(),
    laterDescription: z.string().optional().meta({ description: 'Another description that the key has got since the proposal' }),
    typeOrigin: FileTypeOrigin,
    ...putConditions,
    keepResolvedAt: KeepResolvedAt,
    restricted: Restricted,
    purged: PurgedFlag,
    basePurged: z.boolean().optional().meta({ description: 'The value of the base revision was erased by a purge' }),
    base: z
      .object({ type: EntryType, value: z.string() })
      .nullable()
      .meta({ description: 'null for a new entry, an expired or purged revision, and beyond 8 MiB of base values' }),
  })
  .meta({ id: 'RequestChange' });

const RequestStep = z
  .object({
    step: z.int(),
    kind: z.enum(STEP_KINDS),
    iteration: Iteration,
    actor: Actor,
    time: Time,
    subject: z.string().nullable().meta({ description: 'The key of a comment; the name of the dismissed reviewer' }),
    text: z.string(),
    cause: z.enum(ROLLOUT_CAUSES).optional().meta({ description: 'Of a rollback. Absent if it happened before 0.7.0' }),
    reached: z
      .object({ instances: z.int(), total: z.int() })
      .optional()
      .meta({ description: 'Of a stage: how many instances have the candidate with it' }),
  })
  .meta({ id: 'RequestStep' });

export const ChangeRequest = RequestSummary.extend({
  description: z.string(),
  changes: z.array(RequestChange),
  changedIn: z.int().min(1).optional().meta({ description: 'Of an edited request: the last iteration that edited its changes' }),
  steps: z.array(RequestStep),
  skipsBake: z.literal(true).optional().meta({ description: 'It is open and undoes a recent change, so its rollout has no bake times' }),
  schemaErrors: z
    .array(ProblemDetailError)
    .meta({ description: 'Why the current schemas would refuse the publication; pointers are into `changes`' }),
}).meta({ id: 'ChangeRequest' });
export type ChangeRequest = z.infer<typeof ChangeRequest>;
