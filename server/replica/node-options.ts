import type { Reason } from '../../lib/contract/cluster.ts';
import type { PeerHandlers, PeerTransport } from '../peers/types.ts';
import type { LogStore } from '../log/types.ts';
import type { CheckpointLimits } from '../node/snapshots/checkpoints.ts';
import type { BackgroundCheckpoint } from '../node/snapshots/background-checkpoint.ts';
import type { ClockStore } from '../node/clock-reserve.ts';
import type { InitialMember } from './cluster/formation.ts';
import type { GroupLister } from './loop/group-manager.ts';
import type { CoreLimits, ReplicaTiming } from './group/group-replica.ts';
import type { StateHashes } from '../node/snapshots/hash-jobs.ts';
import type { HostObserver } from './loop/host.ts';
import type { LogTailLimits } from './loop/log-compactor.ts';
import type { IdentityStore } from './loop/identity.ts';
import type { FindPeers } from './cluster/joining.ts';
import type { RelayServer } from '../node/relay.ts';
import type { Logger, Runtime } from '../node/runtime.ts';
import type { StateStorage } from '../node/snapshots/state-storage.ts';
import type { EncryptionReporter } from '../node/node-encryption.ts';

/** Dependencies of a node: the real ones on the consensus thread, or simulated ones. */
export interface ConsensusNodeOptions {
  readonly name: string;
  readonly clusterName: string;
  readonly peerAddress: string;
  readonly url: string;
  /** Members of `--initial-cluster`, this node included. */
  readonly initialMembers: readonly InitialMember[];
  /** Finds the cluster that this node is to join; null if it forms one. */
  readonly join: FindPeers | null;
  readonly votersMax: number;
  readonly version: string;
  readonly timing: ReplicaTiming;
  /** Limits of the core, per group. */
  readonly limits?: CoreLimits | undefined;
  readonly readyLagEntriesMax: number;
  /** SHA-256 of the first API key of a new cluster, in hexadecimal. The caller generates the key. */
  readonly seedKeyHash: string;
  readonly retention: { readonly revisionsPerKey: number; readonly revisionsMs: number; readonly auditMs: number };
  readonly runtime: Runtime;
  readonly log: LogStore;
  readonly storage: StateStorage;
  readonly identities: IdentityStore;
  /** Storage of the clock's reserve. */
  readonly clockStore: ClockStore;
  readonly createTransport: (handlers: PeerHandlers) => PeerTransport;
  readonly logger: Logger;
  readonly drawId: () => string;
  /** Free and used bytes of the disk, which the caller measures at intervals. */
  readonly disk: () => {
    readonly freeBytes: number;
    readonly dataBytes: number;
    readonly full: boolean;
    readonly isShort?: boolean | undefined;
    readonly limit?: string | undefined;
  };
  readonly certificateReasons?: (() => readonly Reason[]) | undefined;
  readonly observer: HostObserver;
  readonly encryption?: EncryptionReporter | undefined;
  readonly relayServer: RelayServer;
  /** Called with the reason when this node was removed from its cluster. The process must end and never use this data again. */
  readonly onRemoved: (reason: string) => void;
  /** Reads the cluster's groups from the main group's state; by default from the registry. */
  readonly lister?: GroupLister | undefined;
  readonly checkpoints?: (CheckpointLimits & LogTailLimits) | undefined;
  /** Copies most of a large checkpoint on another thread. Without it the consensus thread copies everything. */
  readonly backgroundCheckpoint?: BackgroundCheckpoint | undefined;
  /** Settings for comparing the states of replicas. Without them this node compares nothing. */
  readonly comparing?: { readonly hashes: StateHashes; readonly everyMs: number } | undefined;
}
