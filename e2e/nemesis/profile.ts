/** Draws the settings of the nodes and the kinds of faults for a run from its seed. */
import type { StandbyKind } from '../../server/external-log/testing/postgres-pair.ts';
import { SeededRandom } from '../cluster/seeded-random.ts';

export const FAULT_KINDS = [
  'kill',
  'kill-all',
  'stop',
  'pause',
  'isolate',
  'one-way',
  'partial',
  'delay',
  'reset',
  'disk-full',
  'disk-fails',
  'tear',
  'flip',
  'wipe',
  'clock',
  'hold-apply',
  'transfer',
  'replace',
  'rejoin',
] as const;
/** Faults of the store that keeps the log, for runs with a store. */
const STORE_FAULTS = ['fail-over', 'crash-store', 'pause-store'] as const;
export type StoreFault = (typeof STORE_FAULTS)[number];
export type FaultKind = (typeof FAULT_KINDS)[number] | StoreFault;

/** Faults that need a log on the nodes, or members that have to be added and removed. Runs with a store do not have them. */
const NOT_WITH_STORE: ReadonlySet<FaultKind> = new Set(['disk-fails', 'tear', 'flip', 'wipe', 'replace', 'rejoin']);
/** Faults for runs in which a store keeps the log. */
export const KINDS_WITH_STORE: readonly FaultKind[] = [...STORE_FAULTS, ...FAULT_KINDS.filter((kind) => !NOT_WITH_STORE.has(kind))];

export function isStoreFault(kind: FaultKind): kind is StoreFault {
  return (STORE_FAULTS as readonly FaultKind[]).includes(kind);
}

/** Store of a run: a PostgreSQL with this kind of standby, or an etcd with three members. */
export type StandbyChoice = StandbyKind | 'etcd';

export interface Profile {
  readonly seed: number;
  readonly kinds: readonly FaultKind[];
  /** Flags of all nodes, as alternating names and values. */
  readonly flags: readonly string[];
  readonly seconds: number;
  /** Store that keeps the log and fails over; null if the nodes keep the log. */
  readonly standby: StandbyChoice | null;
  /** Nodes besides the three voters. */
  readonly readReplicas: number;
}

export interface ProfileOptions {
  readonly seed: number;
  readonly seconds: number;
  readonly without?: readonly FaultKind[] | undefined;
  /** If set, only these kinds are used. */
  readonly only?: readonly FaultKind[] | undefined;
  readonly standby?: StandbyChoice | null | undefined;
  readonly readReplicas?: number | undefined;
}

export function drawProfile({ seed, seconds, without = [], only, standby = null, readReplicas = 0 }: ProfileOptions): Profile {
  const all = standby === null ? FAULT_KINDS : KINDS_WITH_STORE;
  const seeded = new SeededRandom(seed);
  // The kinds are drawn before some are left out, so that a seed keeps its other kinds.
  const drawn = all.filter(() => seeded.below(100) < 55);
  const hasQuickElections = seeded.below(2) === 0;
  const keepsLittleLog = seeded.below(2) === 0;
  // Runs with a store always contain a failover, because they are about that.
  const chosen = only ?? [...new Set([...(standby === null ? [] : (['fail-over'] as const)), ...(drawn.length >= 3 ? drawn : all)])];
  // These two wait until their node votes.
  const excluded = readReplicas === 0 ? without : [...without, 'replace', 'rejoin'];
  const kinds = chosen.filter((kind) => !excluded.includes(kind));
  return {
    seed,
    kinds,
    seconds,
    standby,
    readReplicas,
    flags: [
      // No revision may be removed, because all of them are counted afterwards.
      '--history-keep',
      '1000000/90d',
      ...(hasQuickElections ? ['--tick', '50ms', '--election-timeout', '500ms'] : []),
      ...(keepsLittleLog ? ['--log-tail-entries', '2', '--checkpoint-interval', '500ms'] : []),
    ],
  };
}
