/** Objects that all routes of one API application share. A feature that has objects of its own extends `ApiRuntime`. */
import type { EventLog } from '../../lib/contract/log-line.ts';
import type { OidcSettings } from '../auth/oidc-settings.ts';
import type { Authenticator } from '../auth/authenticate.ts';
import type { Principal } from '../auth/principal.ts';
import type { SignInLimit } from '../auth/sign-in-limit.ts';
import type { ApiMetrics } from '../libraries/metrics/api-metrics.ts';
import type { ServiceSettings } from '../services/settings.ts';
import type { Services } from '../services/context.ts';
import type { PathWaits } from '../services/streams/path-waits.ts';
import type { Subscribers } from '../services/streams/subscribers.ts';
import type { StatusFeed } from '../services/streams/status-feed.ts';
import type { StaleConnections } from './stale-connections.ts';
import type { WriteBatches } from './write-batches.ts';
import type { VersionHeaders } from './version-headers.ts';
import type { RelayResponse, RelayRequest } from '../engine/types.ts';

export interface ApiSettings extends ServiceSettings {
  /** Base URL at which clients reach this node. */
  readonly advertiseUrl: string;
  /** Origins besides the node's own whose pages may write with a session cookie. */
  readonly allowedOrigins: readonly string[];
  /** File of the issuers whose tokens are accepted in place of API keys; null for none. */
  readonly trustedIssuersFile: string | null;
  /** Provider at which people sign in; null if they can only use API keys. */
  readonly oidc: OidcSettings | null;
  /** Whether users may sign in with a password. */
  readonly localUsers: boolean;
  /** Addresses and networks of proxies whose `X-Forwarded-For` is trusted. */
  readonly trustedProxies: readonly string[];
  /** Maximum number of blocking queries and long polls that may wait at the same time. */
  readonly blockingQueriesMax: number;
  /** Hash of the setting `admin-key`. Before the cluster is formed, its holder may learn what the node waits for. */
  readonly firstKeyHash?: string | undefined;
  /** Lifetime of a session of the console. */
  readonly sessionMs: number;
}

export interface ApiRuntime {
  readonly services: Services;
  readonly settings: ApiSettings;
  readonly authenticator: Authenticator;
  /** Keys that joining nodes prove their knowledge of the cluster secret with, and the limit for failed proofs. */
  readonly joinKeys: readonly Uint8Array[];
  readonly joinLimit: SignInLimit;
  readonly statuses: StatusFeed;
  /** Readers that follow namespaces on this node. */
  readonly readers: Subscribers;
  /** Blocking queries and long polls that wait for changes. */
  readonly pathWaits: PathWaits;
  readonly metrics: ApiMetrics;
  readonly headers: VersionHeaders;
  readonly staleConnections: StaleConnections;
  readonly writeBatches: WriteBatches;
  readonly logger: EventLog;
  /** Principals of relayed requests by the nonce of the injected request. Each is removed when its request arrives. */
  readonly relayed: Map<string, Principal>;
  /** Handlers of relayed requests that features send between nodes, by a method that HTTP does not have. */
  readonly nodeMethods: ReadonlyMap<string, NodeMethod>;
  /** Aborts when the node stops serving, and ends every event stream. */
  readonly stopping: AbortSignal;
  /** Aborts when the process stops, which an abandoned node does later. */
  readonly closing: AbortSignal;
  /**
   * Takes one of the slots for event streams. The returned function gives it back; calling it twice does no harm. Throws
   * `too-many-streams`.
   */
  readonly takeStream: () => () => void;
}

export type NodeMethod = (body: RelayRequest['body']) => RelayResponse | Promise<RelayResponse>;
