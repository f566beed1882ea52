import type { Reason } from '../../lib/contract/cluster.ts';
import type { ClockStore } from '../node/clock-reserve.ts';
import type { CheckpointLimits } from '../node/snapshots/checkpoints.ts';
import type { BackgroundCheckpoint } from '../node/snapshots/background-checkpoint.ts';
import type { StateHashes } from '../node/snapshots/hash-jobs.ts';
import type { OpenedState, StateStorage } from '../node/snapshots/state-storage.ts';
import type { MaintenanceOptions } from '../node/maintenance.ts';
import type { RelayServer } from '../node/relay.ts';
import type { Logger, Runtime } from '../node/runtime.ts';
import type { PeerHandlers, PeerTransport } from '../peers/types.ts';
import type { Compression, SnapshotLimits } from './snapshots.ts';
import type { ExternalLog } from './types.ts';
import type { EncryptionReporter } from '../node/node-encryption.ts';

/** Receives the events of a node. */
export interface LogNodeObserver {
  /** Something in `view` may have changed. */
  published(group: string): void;
  reopened(group: string, state: OpenedState): void;
  membersChanged(): void;
  /** The process must end, because its memory cannot be trusted. */
  fatal(reason: string, error: Error): void;
  /** The process must restart on the same data directory. Everything that it has cached of the state is invalid. */
  beginAnew(reason: string): void;
}

/** Whether the state on this disk has ever been up to date with the log. Until then, missing data proves nothing. */
export interface Completeness {
  readonly reached: boolean;
  /** Stores the mark durably before it returns. */
  mark(reached: boolean): void;
}

export interface LogNodeOptions {
  readonly name: string;
  readonly peerAddress: string;
  readonly url: string;
  readonly clusterName: string;
  readonly version: string;
  readonly tickIntervalMs: number;
  /** Time without a response from the store after which this node's data may be old. */
  readonly staleAfterMs: number;
  readonly readyLagEntriesMax: number;
  readonly seedKeyHash: string;
  readonly retention: MaintenanceOptions['retention'];
  readonly runtime: Runtime;
  readonly store: ExternalLog;
  readonly storage: StateStorage;
  readonly completeness: Completeness;
  /** Compresses snapshots. */
  readonly compression: Compression;
  readonly snapshots?: SnapshotLimits | undefined;
  readonly clockStore: ClockStore;
  readonly createTransport: (handlers: PeerHandlers) => PeerTransport;
  readonly logger: Logger;
  readonly drawId: () => string;
  readonly disk: () => {
    readonly freeBytes: number;
    readonly dataBytes: number;
    readonly full: boolean;
    readonly isShort?: boolean | undefined;
    readonly limit?: string | undefined;
  };
  readonly certificateReasons?: (() => readonly Reason[]) | undefined;
  readonly observer: LogNodeObserver;
  readonly encryption?: EncryptionReporter | undefined;
  readonly relayServer: RelayServer;
  readonly checkpoints?: CheckpointLimits | undefined;
  readonly backgroundCheckpoint?: BackgroundCheckpoint | undefined;
  readonly comparing?: { readonly hashes: StateHashes; readonly everyMs: number } | undefined;
}
