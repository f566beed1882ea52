import type { Reason, Warning } from '../../../lib/contract/cluster.ts';
import type { PeerHandlers, PeerTransport } from '../../peers/types.ts';
import type { BackgroundCheckpoint } from '../snapshots/background-checkpoint.ts';
import type { ClockStore } from '../clock-reserve.ts';
import type { StateHashes } from '../snapshots/hash-jobs.ts';
import type { RelayServer } from '../relay.ts';
import type { Logger, Runtime } from '../runtime.ts';
import type { StateStorage } from '../snapshots/state-storage.ts';
import type { EncryptionReporter } from '../node-encryption.ts';

/** Dependencies of every node, whether Raft or an external store keeps its log. */
export interface NodeOptions {
  readonly name: string;
  readonly clusterName: string;
  readonly peerAddress: string;
  readonly url: string;
  readonly version: string;
  readonly readyLagEntriesMax: number;
  /** Whether this node keeps the cluster at its command level until an administrator finalizes the upgrade. */
  readonly defersFinalization?: boolean | undefined;
  /** SHA-256 of the first API key of a new cluster, in hexadecimal. The caller generates the key. */
  readonly seedKeyHash: string;
  readonly retention: { readonly revisionsPerKey: number; readonly revisionsMs: number; readonly auditMs: number };
  readonly runtime: Runtime;
  readonly storage: StateStorage;
  /** Storage of the clock's reserve. */
  readonly clockStore: ClockStore;
  readonly createTransport: (handlers: PeerHandlers) => PeerTransport;
  readonly logger: Logger;
  readonly drawId: () => string;
  /** Free and used bytes of the disk, which the caller measures at intervals. */
  readonly disk: () => DiskState;
  readonly processReasons?: (() => readonly Reason[]) | undefined;
  /** Reasons that leave the verdict as it is. */
  readonly processWarnings?: (() => readonly Warning[]) | undefined;
  readonly encryption?: EncryptionReporter | undefined;
  readonly relayServer: RelayServer;
  /** Copies most of a large checkpoint on another thread. Without it the consensus thread copies everything. */
  readonly backgroundCheckpoint?: BackgroundCheckpoint | undefined;
  /** Settings for comparing the states of replicas. Without them this node compares nothing. */
  readonly comparing?: { readonly hashes: StateHashes; readonly everyMs: number } | undefined;
}

export interface DiskState {
  readonly freeBytes: number;
  readonly dataBytes: number;
  /** Whether writes that need space are refused. */
  readonly full: boolean;
  /** Whether less than the reserve is free, so that the logs are kept short. */
  readonly isShort?: boolean | undefined;
  /** The limit that is crossed and what takes the space, in words. */
  readonly limit?: string | undefined;
}
