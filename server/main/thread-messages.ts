import type { MessagePort } from 'node:worker_threads';
import type { NodeSettings } from '../libraries/config/node-settings.ts';
import type { LogFields } from '../../lib/contract/log-line.ts';
import type { EngineClientInit } from '../node/threads/protocol.ts';
import type { PortLoad } from './overload-watch.ts';

/** Data with which the consensus thread is started. */
export interface ConsensusThreadData {
  readonly settings: NodeSettings;
  readonly secret: string;
  /** SHA-256, in hexadecimal, of the key that seeds a new cluster. */
  readonly seedKeyHash: string;
  readonly version: string;
  readonly snapshotScript: string;
  /** Shared memory of the node's keyring. */
  readonly keys: SharedArrayBuffer;
  /** Keys that were loaded before the node restarted within this process. */
  readonly inheritedKeyIds: readonly string[];
}

export type ToConsensus =
  | { readonly type: 'connect'; readonly id: number; readonly port: MessagePort }
  | { readonly type: 'stop'; readonly graceMs: number }
  | { readonly type: 'settings-checked'; readonly error: string }
  | { readonly type: 'port-load'; readonly load: PortLoad }
  | { readonly type: 'reload-tls'; readonly publicCertificate: string | null; readonly refusal: string | null };

export type FromConsensus =
  | { readonly type: 'connected'; readonly id: number; readonly init: EngineClientInit }
  /** The data directory is locked and the peer port listens. */
  | { readonly type: 'started'; readonly peer: string }
  | {
      readonly type: 'log';
      readonly level: 'debug' | 'info' | 'warn' | 'error';
      readonly event: string;
      readonly fields: LogFields;
    }
  /** The state of this node is no longer valid. The node must start again on the same data directory. */
  | { readonly type: 'begin-anew'; readonly reason: string }
  /** This node is no longer a member. The process must stop, and not be started again. */
  | { readonly type: 'removed'; readonly reason: string }
  /** The process must end at once with this message. */
  | { readonly type: 'fatal'; readonly message: string }
  | { readonly type: 'stopped' };

/** Data with which the web thread is started. Its ports must also be in `transferList`. */
export interface WebThreadData extends ClientPorts {
  readonly root: string;
  readonly socketPath: string;
  readonly settings: NodeSettings;
  readonly sessionSecret: string;
  readonly version: string;
}

export type FromWeb = { readonly type: 'listening' } | { readonly type: 'failed'; readonly message: string };

export interface ReaderThreadData {
  readonly keys: SharedArrayBuffer;
  /** The data directory. */
  readonly dir: string;
  readonly reserveBytes: number;
}

/** Ports with which another thread becomes an engine client. */
export interface ClientPorts {
  readonly enginePort: MessagePort;
  readonly scanPort: MessagePort;
  readonly init: EngineClientInit;
  /** Shared memory of the node's keyring. */
  readonly keys: SharedArrayBuffer;
}
