/** Data of an experiment: a write on one node, an immediate read on another one, and what all nodes report about the entry. */
import { DEFAULT_GROUP, parseToken, REGISTRY_GROUP } from '../../lib/contract/token.ts';
import { type Observation, type StepTimes, estimateStepTimes } from './timing.ts';

/** Namespace for experiments. It contains nothing else. */
export const LAB_NAMESPACE = 'confman/lab';
export const LAB_KEY = 'probe';

export const LAB_MODES = ['eventual', 'read-your-writes', 'linearizable'] as const;
export type LabMode = (typeof LAB_MODES)[number];

export interface Plan {
  readonly writeNode: string;
  readonly readNode: string;
  readonly mode: LabMode;
  /** What the reading node does if it has waited for `waitMs` without success. */
  readonly onTimeout: 'fail' | 'forward';
  readonly waitMs: number;
}

/** Times of a request by the browser's clock, in milliseconds since the start of the run. */
export interface RequestTimes {
  readonly sentMs: number;
  readonly respondedMs: number;
}

export type ReadOutcome =
  /** A value was read. `old` means that it is not the one that was just written. */
  | {
      readonly kind: 'new' | 'old';
      readonly value: string;
      readonly version: string;
      readonly node: string;
      readonly role: string;
      readonly waitedMs: number | null;
      readonly stale: boolean;
    }
  /** The reading node does not know the entry yet. */
  | { readonly kind: 'missing'; readonly version: string | null; readonly waitedMs: number | null }
  /** The node refused to answer, and gave a reason. */
  | { readonly kind: 'refused'; readonly code: string; readonly message: string };

export interface Run {
  readonly plan: Plan;
  /** Node that serves this page. All requests go through it. */
  readonly via: string;
  /** Leader at the end of the run; null if it is not known. */
  readonly leader: string | null;
  readonly value: string;
  readonly version: string;
  readonly index: number;
  readonly write: RequestTimes;
  readonly read: RequestTimes & { readonly outcome: ReadOutcome };
  readonly observations: ReadonlyMap<string, readonly Observation[]>;
}

/**
 * Returns when each node has taken which step. The leader comes first, because the others cannot have received the entry before it had it.
 */
export function stepTimesOf(run: Run): ReadonlyMap<string, StepTimes> {
  const stepTimes = new Map<string, StepTimes>();
  const { leader, write, read, observations, plan } = run;
  const leaderSteps =
    leader === null
      ? null
      : estimateStepTimes(observations.get(leader) ?? [], {
          received: { notBefore: write.sentMs },
          applied: { notAfter: write.respondedMs },
        });
  if (leader !== null && leaderSteps !== null) stepTimes.set(leader, leaderSteps);
  for (const [node, reports] of observations) {
    if (node === leader) continue;
    const servedRead = run.read.outcome.kind === 'new' && run.read.outcome.node === node && node === plan.readNode;
    const steps = estimateStepTimes(reports, {
      received: { notBefore: leaderSteps?.received ?? write.sentMs },
      committed: { notBefore: leaderSteps?.committed ?? write.sentMs },
      ...(servedRead ? { applied: { notAfter: read.respondedMs } } : {}),
    });
    if (steps !== null) stepTimes.set(node, steps);
  }
  return stepTimes;
}

/** Returns the version of the group that has answered, without the registry's part, which only says how the request was routed. */
export function groupVersionOf(version: string): string {
  return version
    .split(',')
    .filter((element) => !element.startsWith(`${REGISTRY_GROUP}=`))
    .join(',');
}

/** Returns the group in which an entry was written. */
export function groupOf(version: string): string {
  return parseToken(groupVersionOf(version))[0]?.group ?? DEFAULT_GROUP;
}

/** Returns the log index of a version. */
export function logIndexOf(version: string): number {
  const groupVersion = groupVersionOf(version);
  return Number(groupVersion.slice(groupVersion.lastIndexOf(':') + 1));
}
