/** Options and responses of the client. Durations are in milliseconds. */
import type { Failure } from '../contract/instances.ts';
import type { ConsistencyMode } from '../contract/model.ts';
import type { ResponseCache } from './cache.ts';
import type { Environment } from './environment.ts';
import type { Fetch } from './transport/fetch.ts';
import type { Session, SessionStorage } from './session.ts';

export type OnTimeout = 'fail' | 'redirect' | 'forward';

export interface CallOptions {
  readonly signal?: AbortSignal | undefined;
  /** Time limit of the whole call, including all attempts and pauses. Retries last that long, unless the client sets `attemptsMax`. */
  readonly timeoutMs?: number | undefined;
  /** Value of `X-Request-Id`, for logs and audit. */
  readonly requestId?: string | undefined;
  /** Whether failed attempts may be repeated; by default they are. */
  readonly retry?: boolean | undefined;
  /** Id of the node that has to respond, no matter which node receives the request. */
  readonly node?: string | undefined;
  /** How long a node may wait for a version. If this is given, a wait without success is not repeated. */
  readonly maxWaitMs?: number | undefined;
}

export interface ReadOptions extends CallOptions {
  readonly consistency?: ConsistencyMode | undefined;
  /** Token that the read must not be older than. The session's token applies as well. */
  readonly minVersion?: string | undefined;
  readonly onTimeout?: OnTimeout | undefined;
  /** `omit` returns restricted entries without their values, instead of `reveal-required`. Views leave those entries out. */
  readonly restricted?: 'omit' | undefined;
  /** Whether to send the session's token; by default it is sent. The token of the response is added to the session in any case. */
  readonly session?: boolean | undefined;
}

export interface WriteOptions extends CallOptions {
  /** Token that must be committed before the write. One of another cluster, or one that a restore has lost, makes the write fail. */
  readonly minVersion?: string | undefined;
  /**
   * Key that makes the write safe to repeat. By default, each call gets a new one. With `null` there is no key, and the write is sent only
   * once.
   */
  readonly idempotencyKey?: string | null | undefined;
}

/** Options of a deletion. */
export interface ConfirmedWriteOptions extends WriteOptions {
  /** Name of the namespace, if its policy requires this as a confirmation. */
  readonly confirm?: string | undefined;
}

/** Options of a write that may depend on the present version of the entry. */
export interface ConditionalWriteOptions extends WriteOptions {
  /** Version that the entry must be at. */
  readonly ifMatch?: string | undefined;
  /** `*` if the entry must not exist yet. */
  readonly ifNoneMatch?: '*' | undefined;
}

/** Options for the end of a view or a client. */
export interface CloseOptions {
  /** Whether the program ends because it has failed. The candidate that it runs is rejected then. */
  readonly failed?: boolean | undefined;
}

/** One group's part of `X-Confman-Replica`. It describes the replica that responded, and how current it was. */
export interface ReplicaReport {
  readonly node: string;
  readonly role: string;
  readonly group: string;
  /** Entries between the replica and the last commit index that it has heard of; null when unknown. */
  readonly lag: number | null;
  readonly contactMs: number | null;
  readonly waitedMs: number | null;
  /** Whether the replica has lost contact with its leader, or has not applied a committed entry for seconds. */
  readonly stale: boolean;
}

/** Metadata of a response, from its headers. */
export interface AnswerMeta {
  /** With a namespace or its list of entries: the sources from which it inherits values, if it has any. */
  readonly inherits?: readonly string[] | undefined;
  /** With a write: the id of its change. */
  readonly change?: string | undefined;
  /** HTTP status; 304 for `getIfChanged` without a change. */
  readonly status: number;
  /** Version of the state that was read, or of the entry that was written. */
  readonly version: string | null;
  /** The version with its histories. It can be handed to another process. */
  readonly token: string | null;
  /** Consistency mode of the response; null for writes. */
  readonly consistency: ConsistencyMode | null;
  readonly replicas: readonly ReplicaReport[];
  readonly etag: string | null;
  readonly requestId: string | null;
  /** Base URL of the endpoint that responded; null for a cached response. */
  readonly endpoint: string | null;
  readonly attempts: number;
  /** Whether this repeats the first response to the idempotency key. */
  readonly replayed: boolean;
  /** Whether this is a cached response that does not come from the cluster, so that it may be old. */
  readonly fromCache: boolean;
  /** Time since the cluster sent this response; 0 unless `fromCache`. */
  readonly ageMs: number;
}

export interface Answer<T> {
  readonly data: T;
  readonly meta: AnswerMeta;
}

/** Events that may interest the caller although the call succeeds. */
export type Notice =
  /** Versions of a history that the cluster does not recognise were dropped from the session. `message` is for people. */
  | {
      readonly type: 'version-dropped';
      readonly code: string;
      readonly history: string | null;
      readonly version: string;
      readonly message: string;
    }
  /**
   * Two responses contradict each other, so they cannot come from one log. The version that was seen first is kept until the cluster
   * refuses it.
   */
  | { readonly type: 'version-conflict'; readonly message: string }
  /** A stale node has responded, and no current one was found. */
  | { readonly type: 'stale-replica'; readonly message: string }
  /** A write has succeeded, but instances that are down keep it from a service. */
  | { readonly type: 'warning'; readonly message: string; readonly commands?: readonly string[] }
  /** An attempt failed and will be repeated. */
  | {
      readonly type: 'retry';
      readonly endpoint: string;
      readonly attempt: number;
      readonly delayMs: number;
      readonly code: string;
      readonly message?: string;
    }
  /** The cluster could not be reached, and a cached response was returned. */
  | { readonly type: 'from-cache'; readonly path: string; readonly ageMs: number; readonly code: string; readonly message: string }
  /** A listener or the `apply` of a view has thrown `error`, `apply` has run out of time, or `healthy` keeps failing. */
  | { readonly type: 'callback-failed'; readonly namespace: string; readonly message: string; readonly error: unknown }
  /** A view has returned to the last known good values, because the published ones have failed. */
  | { readonly type: 'fallback'; readonly namespace: string; readonly failure: Failure; readonly message: string }
  /** `apply` waits for other instances of the service or for the cluster. */
  | {
      readonly type: 'apply-delayed';
      readonly namespace: string;
      readonly reason: 'waiting' | 'unreachable';
      readonly message: string;
    }
  /**
   * The last-known-good file could not be read or written, so after a restart its responses may be old or missing. `message` is for people.
   */
  | { readonly type: 'file-failed'; readonly file: string; readonly message: string };

export interface RetryPolicy {
  readonly attemptsMax: number;
  /** Pause before the n-th repetition: uniform in [0, min(`pauseMsMax`, `pauseMsBase` · 2ⁿ)), and never below what the server asks for. */
  readonly pauseMsBase: number;
  readonly pauseMsMax: number;
}

export interface Timeouts {
  /** Time limit of a whole call. */
  readonly totalMs: number;
  /** Time for which an attempt may make no progress, in addition to the time that the node may wait. An upload has the whole call. */
  readonly attemptMs: number;
  /** Silence after which a call is also sent to another endpoint or connection; `Infinity` for never. */
  readonly hedgeMs?: number | undefined;
  /** With a cache, time without progress after which a cached response is returned instead. */
  readonly beforeCacheMs: number;
  /** Time after which a silent stream counts as broken. Nodes send at least every 5 s. */
  readonly streamIdleMs: number;
}

export type EndpointOrder = 'listed' | 'random';

export interface ClientOptions {
  /** Base URLs of nodes; `''` is the origin of the page. */
  readonly endpoints: readonly string[];
  /** The client prefers its first endpoint. `random` shuffles the list once, so that a fleet spreads over all. The default is `listed`. */
  readonly endpointOrder?: EndpointOrder | undefined;
  /**
   * API key, or a token of the platform. Without one, the browser's session cookie is sent. A function is called before each request and
   * each new stream, for tokens that change while a program runs.
   */
  readonly key?: string | (() => string) | undefined;
  readonly fetch?: Fetch | undefined;
  /** Storage that keeps the session when the page is reloaded, or until the next command. */
  readonly storage?: SessionStorage | undefined;
  /** An existing session to share. */
  readonly session?: Session | undefined;
  readonly onNotice?: ((notice: Notice) => void) | undefined;
  readonly retry?: Partial<RetryPolicy> | undefined;
  readonly timeouts?: Partial<Timeouts> | undefined;
  /** Cache of the last responses, for times when the cluster cannot be reached. */
  readonly cache?: ResponseCache | undefined;
  /** Headers for every request, such as `traceparent`. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /**
   * Kind of program, such as `cli`. The request ids of writes begin with it, so that the audit shows how a change was made. The default is
   * `sdk`.
   */
  readonly source?: string | undefined;
  /** Clock, random numbers and timers. */
  readonly environment?: Environment | undefined;
}
