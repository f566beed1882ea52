/** Steps, records and queries of rollouts, from command level 4 on. They are part of the contract in `../types.ts`. */
import {
  type DirectWait,
  FINAL_STATUSES,
  type FinalStatus,
  type Metric,
  type Plan,
  REJECTION_REASONS,
  ROLLOUT_ACTIONS,
  ROLLOUT_CAUSES,
  type RejectionReason,
  type RolloutCause,
  type RolloutState,
  WAIT_CAUSES,
  WAIT_KINDS,
  type Wait,
} from '../../../lib/contract/rollouts.ts';
import { REPAIRS_LEVEL } from '../../../lib/contract/command-levels.ts';
import { KEY_STOPS_LEVEL, QUEUE_LEVEL, STOPS_LEVEL } from '../levels.ts';
import { FAILURE_SOURCES, type Failure } from '../../../lib/contract/instances.ts';
import type { CandidateChange } from '../../../lib/contract/schemas/rollouts.ts';
import {
  type Field,
  type Infer,
  type InferShape,
  addedAtLevel,
  checked,
  count,
  flag,
  list,
  nullable,
  object,
  oneOf,
  optionalAs,
  requiringLevel,
  setFlag,
  text,
} from '../commands/fields.ts';
import { TERMS } from '../stops/types.ts';
import { fail } from '../codec-fields.ts';
import type { Origin } from '../../shards/import.ts';

const countOrText: Field<number | string> = {
  pack: (one) => one,
  unpack: (stored, path, from) => (typeof stored === 'string' ? stored : count.unpack(stored, path, from)),
};

const number: Field<number> = {
  pack: (one) => one,
  unpack: (stored, path) => (typeof stored === 'number' ? stored : fail(path, 'a number')),
};

const NAMES = list(text);

const METRICS = list(
  checked(
    object<Metric>({
      name: text,
      query: text,
      max: addedAtLevel(9, number),
      min: addedAtLevel(10, number),
      except: addedAtLevel<string[]>(REPAIRS_LEVEL, { pack: NAMES.pack, unpack: (...stored) => [...NAMES.unpack(...stored)] }),
    }),
    ({ min, max }, coding) => {
      if ((min ?? max) === undefined) coding.reject('a metric needs max or min');
    },
  ),
);

export const PLAN = object<Plan>({
  stages: list(count),
  bake: text,
  timeout: text,
  maxSilent: count,
  healthUrl: optionalAs(text, null),
  maxUnavailable: addedAtLevel(7, countOrText),
  minInstances: addedAtLevel(7, count),
  requireHealthCheck: addedAtLevel(7, flag),
  metrics: addedAtLevel<Metric[]>(9, { pack: METRICS.pack, unpack: (...stored) => [...METRICS.unpack(...stored)] }),
});

/** The state of a rollout on which a decision is based. */
export const BASIS = object({ id: text, sequence: count });
export type RolloutBasis = Infer<typeof BASIS>;

export const FAILURE = object<Failure>({
  source: oneOf(FAILURE_SOURCES),
  exitCode: addedAtLevel(7, count),
  signal: addedAtLevel(7, text),
  status: addedAtLevel(7, count),
  timedOut: addedAtLevel(7, flag),
});

/** `stage` is that of its service, where it differs from the stage of the command. */
const INSTANCE_FIELDS = {
  instance: text,
  name: text,
  caller: text,
  service: addedAtLevel(7, text),
  checked: addedAtLevel(7, flag),
  stage: addedAtLevel(7, count),
};
export type SelectedInstance = InferShape<typeof INSTANCE_FIELDS>;

/** Like `object`, with a type in which added fields are optional. */
const fields = <S>(shape: S): Field<InferShape<S>> => object<InferShape<S>>(shape as never);

const WAIT_FIELDS = {
  cause: oneOf(WAIT_CAUSES),
  namespace: text,
  number: nullable(count),
  kind: addedAtLevel(STOPS_LEVEL, oneOf(WAIT_KINDS)),
};
export const WAIT = object<Wait>({ ...WAIT_FIELDS, first: addedAtLevel(STOPS_LEVEL, object<DirectWait>(WAIT_FIELDS)) });

/** Stores what a request with `whenApproved` waits for; null once it lacks approvals again. It adds no step to the request. */
export const WAIT_STEP = requiringLevel(QUEUE_LEVEL, object({ kind: oneOf(['rollout-wait']), wait: nullable(WAIT) }));

/** Consumers that had no instances: their number, and the first names. */
export const UNTESTED = object({ names: list(text), count });
export type Untested = Infer<typeof UNTESTED>;

/** Entries that have changed since their base, but are as proposed at these revisions. They are neither tried nor written. */
export const SETTLED = addedAtLevel(STOPS_LEVEL, list(object({ key: text, revision: count })));
export type Settled = NonNullable<Infer<typeof SETTLED>>;

/** The changes of other requests that the proposer has found not to contradict those of the same keys in this one. */
export const COMPATIBLE = addedAtLevel(STOPS_LEVEL, list(object({ number: count, key: text })));

/** The checks that were failing when the rollout of an undo started: its health URL, and metrics by name. They do not count. */
const EXCUSED = object({ healthUrl: flag, metrics: list(text) });
export type Excused = Infer<typeof EXCUSED>;

export const ROLLOUT_STEPS = {
  'rollout-start': fields({
    kind: oneOf(['rollout-start']),
    plan: PLAN,
    history: text,
    approvals: list(text),
    terms: TERMS,
    settled: SETTLED,
    compatible: COMPATIBLE,
    excused: addedAtLevel(KEY_STOPS_LEVEL, EXCUSED),
  }),
  /** Begins a stage, or adds instances to the current one. With `repeats`, the current stage begins again. */
  'rollout-stage': fields({
    kind: oneOf(['rollout-stage']),
    id: text,
    sequence: count,
    stage: count,
    quota: count,
    total: count,
    instances: list(fields(INSTANCE_FIELDS)),
    repeats: addedAtLevel(7, flag),
  }),
  /**
   * `blamed` are the instances that were silent or too slow, and `failure` is the failing check of the first. `automatic` marks a pause that
   * the driver may end, and the resume that does so.
   */
  'rollout-control': fields({
    kind: oneOf(['rollout-control']),
    id: text,
    sequence: nullable(count),
    action: oneOf(ROLLOUT_ACTIONS),
    cause: oneOf(ROLLOUT_CAUSES),
    text,
    blamed: list(text),
    failure: addedAtLevel(7, FAILURE),
    immediate: addedAtLevel(7, flag),
    automatic: addedAtLevel(QUEUE_LEVEL, setFlag),
  }),
  /** Rolls back to make way for an undo. With `requeues`, the request returns to the queue, unless a user had paused its rollout. */
  'rollout-preempt': requiringLevel(REPAIRS_LEVEL, fields({ kind: oneOf(['rollout-preempt']), id: text, text, requeues: flag })),
  /** `healthy` is set for an instance that has shut down, if its health is known. */
  'rollout-report': fields({
    kind: oneOf(['rollout-report']),
    id: text,
    instance: text,
    status: oneOf(FINAL_STATUSES),
    reason: nullable(oneOf(REJECTION_REASONS)),
    failure: addedAtLevel(7, FAILURE),
    healthy: addedAtLevel(7, flag),
  }),
};
export type RolloutStep = Infer<(typeof ROLLOUT_STEPS)[keyof typeof ROLLOUT_STEPS]>;

/** The latest attempt to roll out a change request. */
export interface RolloutHead {
  readonly id: string;
  /** Rises with every change of the request's rollouts. Instances with a sequence above `firstSequence` belong to this attempt. */
  readonly sequence: number;
  readonly firstSequence: number;
  /** Sequence at which the current stage began or was resumed. */
  readonly stageSequence: number;
  /** Cluster and lineage in which it started. A restore changes the lineage. */
  readonly history: string;
  readonly plan: Plan;
  readonly state: RolloutState;
  readonly by: { readonly id: string; readonly name: string };
  readonly startedMs: number;
  /** Counts from 1. */
  readonly stage: number;
  /** Affected instances that the stage should reach; null until the driver has begun the stage. */
  readonly quota: number | null;
  readonly total: number;
  readonly selected: number;
  readonly leftInStage: number;
  /** Whether a user has ended the bake of this stage. */
  readonly advanced: boolean;
  /** Whether the stage may end without data of its metrics. It counts only with `advanced`. */
  readonly waived?: boolean | undefined;
  /** Whether an operator has exempted the rollback from `maxUnavailable`. */
  readonly immediate?: boolean | undefined;
  /** Set once the last stage has passed. All other instances without a final report had accepted. */
  readonly silent?: readonly string[] | undefined;
  /** What the metrics of the last stage did not cover. */
  readonly metricWarning?: string | undefined;
  readonly untested?: Untested | undefined;
  /** Set if it was published although no instance uses its keys. */
  readonly unaffected?: true | undefined;
  /** Of an undo: the first names of the services that it has left out, because they were down. */
  readonly downServices?: readonly string[] | undefined;
  readonly settled?: Settled | undefined;
  readonly excused?: Excused | undefined;
  /** Set for the undo of a recent change, whose stages end as soon as their instances have accepted. */
  readonly skipsBake?: true | undefined;
  /** How often the driver has resumed it. */
  readonly resumeCount?: number | undefined;
  readonly cause: {
    readonly code: RolloutCause;
    readonly text: string;
    readonly blamed: readonly string[];
    readonly failure?: Failure | undefined;
    /** Whether the driver may end this pause. */
    readonly automatic?: true | undefined;
  } | null;
}

export interface InstanceRow extends SelectedInstance {
  readonly stage: number;
  /** Sequence of the rollout at its selection or final report. */
  readonly sequence: number;
  readonly failure?: Failure | undefined;
  readonly healthy?: boolean | undefined;
  readonly status: FinalStatus | null;
  readonly reason: RejectionReason | null;
}

export interface RolloutRow {
  readonly number: number;
  readonly iteration: number;
  readonly head: RolloutHead;
  readonly isUndo?: true | undefined;
  readonly publishedAt: Origin | null;
  /** Empty once the rollout has ended. */
  readonly changes: readonly CandidateChange[];
  readonly instances: readonly InstanceRow[];
}

/** A key of an undo, with the first revisions that it takes back. */
export interface UndoneKey {
  readonly key: string;
  readonly undoes: readonly number[];
}

export interface RolloutQueries {
  /** Whether the rollout of an undo, given as its keys or as a request, would skip its bake times. From command level 14 on. */
  recentUndo: {
    readonly q: { readonly namespace: string; readonly nowMs: number; readonly undo: number | readonly UndoneKey[] };
    readonly a: boolean;
  };
  /**
   * The rollout of a request or, without `number`, the latest of the namespace, which has instances only while it is active. If it is the
   * `known` one, the result has no changes, and only the instances that differ. The result is null if the namespace has moved.
   */
  rollout: {
    readonly q: { readonly namespace: string; readonly number: number | null; readonly known: RolloutBasis | null };
    readonly a: { readonly rollout: RolloutRow | null } | null;
  };
  /**
   * With `returningAtMs`, the result also has each namespace's latest rollout if that has selected instances, and was rolled back
   * less than its `timeout` before.
   */
  activeRollouts: {
    readonly q: { readonly returningAtMs?: number | undefined };
    readonly a: readonly {
      readonly namespace: string;
      readonly state: RolloutState;
      readonly number: number;
      /** Only with `returningAtMs`. */
      readonly isUndo?: true | undefined;
      readonly rollback?: { readonly id: string; readonly timeMs: number } | undefined;
    }[];
  };
}
