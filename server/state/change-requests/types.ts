/** Commands, results and queries of change requests, from command level 4 on. They are part of the contract in `../types.ts`. */
import {
  type Dependency,
  PUBLISH_MODES,
  type PublishMode,
  REQUEST_ORIGINS,
  type RequestOrigin,
  type RequestState,
  type StepKind,
} from '../../../lib/contract/change-requests.ts';
import { ENTRY_TYPES, type EntryType } from '../../../lib/contract/model.ts';
import { NOT_TESTED_REASONS, type NotTestedReason, type Plan, type RolloutCause, type Wait } from '../../../lib/contract/rollouts.ts';
import type { Origin } from '../../shards/import.ts';
import {
  type Infer,
  type InferShape,
  addedAtLevel,
  count,
  envelope,
  flag,
  list,
  requiringLevel,
  nullable,
  object,
  oneOf,
  setFlag,
  text,
  union,
  value,
} from '../commands/fields.ts';
import type { Authorship, Participant } from './authorship.ts';
import { ENDS_STOPS, OWN_EMERGENCIES, TERMS, type Terms, UNDOES } from '../stops/types.ts';
import { BASIS, COMPATIBLE, PLAN, ROLLOUT_STEPS, type RolloutHead, SETTLED, UNTESTED, WAIT, WAIT_STEP } from '../rollouts/types.ts';
import { MANAGED_LEVEL, REPAIRS_LEVEL } from '../../../lib/contract/command-levels.ts';
import { CHANGES_LEVEL, KEY_STOPS_LEVEL, QUEUE_LEVEL } from '../levels.ts';

export const PUT_CONDITIONS = {
  /** The key must be restricted. The proposer checks that, under the epoch of the command. */
  ifRestricted: addedAtLevel(CHANGES_LEVEL, setFlag),
  /** An equal value and type make no revision, even if the key is `blind`. */
  ifChanged: addedAtLevel(CHANGES_LEVEL, setFlag),
};
export type PutConditions = InferShape<typeof PUT_CONDITIONS>;

/** One change, based on an entry's revision (0: no entry). Only a put has a type and a value. `drop` takes a key out of the request. */
const CHANGE_FIELDS = {
  op: oneOf(['put', 'delete', 'describe', 'drop']),
  key: text,
  revision: count,
  type: nullable(oneOf(ENTRY_TYPES)),
  value: nullable(value),
  description: nullable(text),
  envelope,
  keepResolvedAt: addedAtLevel(CHANGES_LEVEL, text),
  typeOrigin: addedAtLevel(CHANGES_LEVEL, oneOf(['file'])),
  ...PUT_CONDITIONS,
  undoes: UNDOES,
};
export type ProposedChange = InferShape<typeof CHANGE_FIELDS>;
const change = object<ProposedChange>(CHANGE_FIELDS);

const COMPARISON_FIELDS = {
  key: text,
  revision: count,
  /** With `ifChanged`, a different value is listed too, as 1 instead of 0, so that the size of a refused command confirms no guess. */
  differs: addedAtLevel(CHANGES_LEVEL, count),
};

/** Revisions whose values the proposer found equal to those of the command. `apply` cannot compare envelopes. */
export const UNCHANGED = addedAtLevel(5, list(object<InferShape<typeof COMPARISON_FIELDS>>(COMPARISON_FIELDS)));

/** What `trustedProposers` may call the writer of an iteration: the name of an API key, or the access rules that a workload matched. */
const aliases = list(text);

/** Steps that carry no more than a text. */
function note<const Kind extends StepKind>(kind: Kind) {
  return object({ kind: oneOf([kind]), text });
}

/** Position of a request in a change that is too large for one. `follows` is the number of the request with the part before. */
const PART = object({ index: count, count, follows: nullable(count) });
export type Part = Infer<typeof PART>;

const dependsOn = addedAtLevel(CHANGES_LEVEL, list(object<Dependency>({ namespace: text, number: count, iteration: count })));

const CREATE_FIELDS = {
  kind: oneOf(['create']),
  title: text,
  description: text,
  draft: flag,
  reverts: nullable(count),
  aliases,
  changes: list(change),
  origin: addedAtLevel(6, oneOf(REQUEST_ORIGINS)),
  part: addedAtLevel(6, PART),
  dependsOn,
  publishMode: addedAtLevel(CHANGES_LEVEL, oneOf(PUBLISH_MODES)),
  /** It is about to be published, so it does not count as one more open request. */
  forEmergency: addedAtLevel(KEY_STOPS_LEVEL, setFlag),
  /** It is a request of `apply`, and its proposer may reveal restricted values. */
  reveals: addedAtLevel(MANAGED_LEVEL, setFlag),
};

const SUPERSEDE_FIELDS = {
  kind: oneOf(['supersede']),
  text,
  keeps: flag,
  /** Those of its keys that the later run still changes; by default all. */
  continued: addedAtLevel(KEY_STOPS_LEVEL, list(text)),
};

const EDIT_FIELDS = {
  kind: oneOf(['edit']),
  title: nullable(text),
  description: nullable(text),
  opens: flag,
  aliases,
  changes: list(change),
  dependsOn,
};

export type Compatible = NonNullable<Infer<typeof COMPATIBLE>>;

const SCHEDULE_FIELDS = {
  kind: oneOf(['auto-publish']),
  text,
  plan: addedAtLevel(4, PLAN),
  wait: addedAtLevel(QUEUE_LEVEL, WAIT),
  terms: TERMS,
  compatible: COMPATIBLE,
};

const STEPS = {
  create: object<InferShape<typeof CREATE_FIELDS>>(CREATE_FIELDS),
  edit: object<InferShape<typeof EDIT_FIELDS>>(EDIT_FIELDS),
  comment: object({ kind: oneOf(['comment']), key: nullable(text), text }),
  dismiss: object({ kind: oneOf(['dismiss']), reviewer: text, text }),
  approve: note('approve'),
  'request-changes': note('request-changes'),
  withdraw: note('withdraw'),
  'auto-publish': object<InferShape<typeof SCHEDULE_FIELDS>>(SCHEDULE_FIELDS),
  'rollout-wait': WAIT_STEP,
  'cancel-auto-publish': note('cancel-auto-publish'),
  acknowledge: note('acknowledge'),
  close: note('close'),
  reopen: note('reopen'),
  /** Closes a request if it is still open, unless the node has found that the later run `keeps` it. */
  supersede: requiringLevel(6, object<InferShape<typeof SUPERSEDE_FIELDS>>(SUPERSEDE_FIELDS)),
  ...ROLLOUT_STEPS,
};
export type Step = Infer<(typeof STEPS)[keyof typeof STEPS]>;

const target = {
  namespace: text,
  /** 0 for `create`, like `iteration`. */
  number: count,
  iteration: count,
  /** Number that the request's last step must have, so that an outdated decision of a driver has no effect; null for no condition. */
  after: nullable(count),
};
export type Target = InferShape<typeof target>;

export const STEP_FIELDS = { ...target, step: union<'kind', Step>('kind', STEPS) };
export type StepBody = { readonly type: 'step-change' } & InferShape<typeof STEP_FIELDS>;

export const PUBLISH_FIELDS = {
  ...target,
  /** Ids of the users whose approvals the node has counted. */
  approvals: list(text),
  /** Reason for publishing without approvals. */
  emergency: nullable(text),
  createNamespace: flag,
  /** As in `write`. */
  blind: addedAtLevel(4, list(text)),
  /** The rollout that this publication completes. */
  rollout: addedAtLevel(4, BASIS),
  /** With `rollout`: the selected instances that were silent at its end. Absent if a user ends it early. */
  silent: addedAtLevel(4, list(text)),
  /** With `silent`: what the metrics did not cover. */
  metricWarning: addedAtLevel(CHANGES_LEVEL, text),
  unchanged: UNCHANGED,
  untested: addedAtLevel(QUEUE_LEVEL, UNTESTED),
  terms: TERMS,
  settled: SETTLED,
  endsStops: ENDS_STOPS,
  /** With `emergency`, at level 12 and from level 14 on. */
  compatible: COMPATIBLE,
  ownEmergencies: OWN_EMERGENCIES,
  /** With `rollout`: no instance uses the changed keys. */
  unaffected: addedAtLevel(KEY_STOPS_LEVEL, setFlag),
  /** With `rollout`: the services that an undo has left out. */
  downServices: addedAtLevel(REPAIRS_LEVEL, list(text)),
  /** Why it needs no rollout, or no further stage. */
  notTested: addedAtLevel(REPAIRS_LEVEL, oneOf(NOT_TESTED_REASONS)),
};
export type PublishBody = { readonly type: 'publish-change' } & InferShape<typeof PUBLISH_FIELDS>;

export interface RequestRefusal {
  readonly kind: 'request-refused';
  readonly code:
    | 'request-not-found'
    | 'iteration-changed'
    | 'request-state'
    | 'request-limit'
    | 'not-approved'
    | 'out-of-date'
    | 'rollout-in-progress'
    | 'rollout-ended'
    | 'key-queued'
    | 'value-stopped'
    | 'not-selected'
    | 'forbidden';
  readonly detail: string;
  readonly keys?: readonly string[] | undefined;
}

export type RequestResult =
  | {
      readonly kind: 'request';
      readonly number: number;
      readonly iteration: number;
      readonly state: RequestState;
      readonly publishedAt: Origin | null;
      /** Numbers of the other requests that an emergency or an undo has ended. */
      readonly ended?: readonly number[] | undefined;
    }
  | RequestRefusal;

/** What the steps of a request add up to. */
export interface RequestHead extends Authorship {
  readonly number: number;
  readonly state: RequestState;
  /** Whether the request was never opened for review. A draft that is closed stays private. */
  readonly isPrivate: boolean;
  readonly title: string;
  readonly description: string;
  readonly updatedMs: number;
  readonly iteration: number;
  readonly stepCount: number;
  readonly changeCount: number;
  readonly commentCount: number;
  /** Reviews of the current iteration, one per user. `from` is the number of the superseded request in which a block was given. */
  readonly reviews: readonly (Participant & { readonly verdict: 'approve' | 'request-changes'; readonly from?: number | undefined })[];
  readonly whenApproved: Participant | null;
  /** With `whenApproved`: the plan of the rollout that starts then. */
  readonly plan?: Plan | undefined;
  /** With `whenApproved`: what keeps the approved rollout from starting, and since when it has been waiting. */
  readonly waiting?: (Wait & { readonly sinceMs: number }) | undefined;
  /** Of the last command that has scheduled it, started its rollout or, from level 13 on, published it in an emergency. */
  readonly terms?: Terms | undefined;
  readonly rollout?: RolloutHead | undefined;
  readonly reverts: number | null;
  readonly origin?: RequestOrigin | undefined;
  /** Of an unedited request of `apply`: set if its restricted values may be compared with the entries. */
  readonly reveals?: true | undefined;
  readonly part?: Part | undefined;
  /** Id of the change that the request belongs to. */
  readonly change?: string | undefined;
  /** Absent if the request was opened without the field, or below `CHANGES_LEVEL`. Only then its title and description state facts. */
  readonly dependsOn?: readonly Dependency[] | undefined;
  readonly publishMode?: PublishMode | undefined;
  /** Set if every change returns its entry to an earlier revision, as the node has verified. */
  readonly isUndo?: true | undefined;
  /** Set once a later run of `apply` has closed the request, which is final. */
  readonly superseded?: true | undefined;
  readonly published: {
    readonly at: Origin;
    readonly by: Participant;
    /** Revision of each entry after the publication (0: deleted), in the order of the changes. */
    readonly revisions: readonly number[];
    readonly emergency: string | null;
    readonly acknowledgedBy: Participant | null;
    /** Set if every entry was as proposed already. */
    readonly wasSettled?: true | undefined;
    readonly notTested?: NotTestedReason | undefined;
  } | null;
}

export interface RequestRow extends RequestHead {
  /** Keys whose entries are no longer at their base revision, or have a later description. Empty for a finished request. */
  readonly outOfDate: readonly string[];
  /** Those of `outOfDate` whose entries are as proposed already, at their current revisions. This includes restricted keys. */
  readonly equal?: readonly { readonly key: string; readonly revision: number }[] | undefined;
  /** Keys that it changes; empty once it is finished, except by an emergency. */
  readonly keys: readonly string[];
  /** Number of the request with the part before, while that is not published. */
  readonly waitsFor?: number | undefined;
  /** Set if the changes of the open request were edited after the start of its latest rollout. */
  readonly isRolloutOutdated?: true | undefined;
  /** Of an open request: the cancellation or rollback that has ended the last attempt to publish this iteration. */
  readonly stop?: Pick<StepRow, 'kind' | 'actorId' | 'actor' | 'text'> | undefined;
  /** With `stop`: set while it has a user's stop in force. */
  readonly isStoppedByUser?: true | undefined;
  /** Of a published request, in lists and with `all`: the last undo of its writes that still has its effect. */
  readonly reverted?: (Pick<StepRow, 'actorId' | 'actor' | 'timeMs'> & { readonly isPartial: boolean }) | undefined;
  /** Set instead if its undos have been undone in turn. */
  readonly isInForceAgain?: true | undefined;
}

export interface RequestChangeRow extends ProposedChange {
  readonly op: Exclude<ProposedChange['op'], 'drop'>;
  readonly currentRevision: number;
  /** Of an unfinished request: the description that the key has got since, if the change has another. */
  readonly laterDescription?: string | undefined;
  readonly purged?: boolean | undefined;
  readonly basePurged?: boolean | undefined;
  /** Whether the value is left out because it is restricted. */
  readonly restricted?: boolean | undefined;
  readonly base: { readonly type: EntryType; readonly value: string } | null;
}

export interface StepRow {
  readonly step: number;
  readonly kind: StepKind;
  readonly iteration: number;
  readonly actorId: string;
  readonly actor: string;
  readonly timeMs: number;
  readonly subject: string | null;
  readonly text: string;
  readonly cause?: RolloutCause | null | undefined;
}

/** Lists of requests are in descending order of this key. */
export type RequestSortKey = readonly [createdMs: number, namespace: string, number: number];

export interface RequestQueries {
  /**
   * One request. `changes` adds its changes; `all` also their base values, and its steps. The changes are those of the iteration `asOf`,
   * which the result repeats, so that a reveal is recorded for that iteration.
   */
  changeRequest: {
    readonly q: {
      readonly namespace: string;
      readonly number: number;
      readonly detail: 'head' | 'changes' | 'all';
      readonly asOf?: number | undefined;
    };
    readonly a:
      | (RequestRow & {
          readonly changes: readonly RequestChangeRow[];
          readonly steps: readonly StepRow[];
          /** Of an edited request: the last iteration that edited its changes. */
          readonly changedIn?: number | undefined;
          readonly asOf?: number | undefined;
        })
      | null;
  };
  /** Requests, newest first. `active` are drafts, open ones and unacknowledged emergencies; `automatic` those with `whenApproved`. */
  changeRequests: {
    readonly q: {
      readonly namespace: string | null;
      readonly scope: readonly string[] | null;
      readonly among: 'all' | 'active' | 'automatic';
      readonly before: RequestSortKey | null;
      readonly rowsMax: number;
    };
    readonly a: { readonly rows: readonly RequestRow[]; readonly more: boolean };
  };
  /** The live entries among some keys, without values. */
  entryHeads: {
    readonly q: { readonly namespace: string; readonly keys: readonly string[] };
    readonly a: readonly { readonly key: string; readonly revision: number; readonly type: EntryType; readonly at: Origin }[];
  };
}
