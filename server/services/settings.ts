/** Limits of the services, and their sources of time and randomness. */
import type { ConsistencyMode } from '../../lib/contract/model.ts';
import type { Clock } from '../clock/clock.ts';
import { SYSTEM_TIMERS, type Timers } from '../engine/timers.ts';
import { RandomPool } from './random-pool.ts';

export interface ServiceSettings {
  readonly defaultConsistency: ConsistencyMode;
  readonly valueBytesMax: number;
  /** Bytes of a full batch that the log has room for, if that is less than the API allows. */
  readonly logBytesMax?: number | undefined;
  readonly strictNamespaces: boolean;
  /** Maximum number of reads that may wait at the same time. */
  readonly waitersMax: number;
  /** Size of this thread's read cache; 0 turns it off. */
  readonly readCacheBytes: number;
  /** Maximum number of committed entries that a ready node may still have to apply. */
  readonly readyLagEntriesMax: number;
  readonly staleMsMax: StaleLimits;
  readonly writeDeadlineMs: number;
  /** Maximum number of event streams that may be open at the same time. */
  readonly streamsMax: number;
  /** Hosts and networks that outbound requests may reach besides public addresses. */
  readonly webhookAllow: readonly string[];
  /** Whether webhooks and health URLs use `HTTPS_PROXY`. */
  readonly webhookProxy: boolean;
  readonly prometheus: PrometheusSettings | null;
}

export type PrometheusSettings = Readonly<
  { url: string; user?: string | undefined } & Record<'tokenFile' | 'caFile' | 'tenant', string | null>
>;

/** Clocks, timers and randomness. Tests replace them. */
export interface Sources extends Clock, Timers {
  readonly randomBytes: (count: number) => Uint8Array;
}

const pool = new RandomPool();

export const SYSTEM_SOURCES: Sources = {
  ...SYSTEM_TIMERS,
  wallMs: () => Date.now(),
  monotonicMs: () => performance.now(),
  randomBytes: (count) => pool.take(count),
};

/** Longest time that a read replica, and any other node, serves stale data; 0 for no limit. */
export interface StaleLimits {
  readonly voter: number;
  readonly readReplica: number;
}
