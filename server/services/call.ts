/** Requests and their results as services see them: plain data. */
import type { LogPosition } from '../../lib/contract/model.ts';
import type { Restriction } from '../../lib/contract/restricted.ts';
import type { Sentence } from '../../lib/contract/sentence.ts';
import type { Principal } from '../auth/principal.ts';
import type { ClockValue } from '../clock/hlc.ts';
import type { ConsistencyRequest } from '../consistency/request.ts';
import type { ReadFacts } from './errors.ts';

/** One authenticated request with its consistency parameters. */
export interface Call {
  readonly principal: Principal;
  readonly requestId: string;
  readonly consistency: ConsistencyRequest;
  /** Returns a signal that aborts when the client disconnects. The signal is made on first use. */
  readonly disconnectSignal: () => AbortSignal;
  /** Present in requests that write entries. Waits for a batch of writes, and finds out whether the client has closed its connection. */
  readonly isAbandoned?: (() => Promise<boolean>) | undefined;
  /** Whether another node relayed the request to this one. It may not be relayed again. */
  readonly relayed: boolean;
  /**
   * What reads do with restricted values. By default they are audited, or refused without the reveal permission.
   *
   * - `omit`: they are left out.
   * - `compare`: they are left out without the permission. Not audited, so the service must not send them.
   * - `unchecked`: they are always returned. The service must send nothing of them.
   */
  readonly restricted?: 'omit' | 'compare' | 'unchecked' | undefined;
  /** In a read through a link, the layers above the source, the consumer last. Their restrictions apply too. */
  readonly via?: readonly string[] | undefined;
  /** Present in requests that must not wait for a replica of this node. All copies of a call share it. */
  readonly lagHandling?: LagHandling | undefined;
}

/** How a request that writes goes on if this node is behind (`routing/lag.ts`). */
export interface LagHandling {
  /**
   * For `default`: the leader serves the whole request, or single reads, or nothing. Reads of other groups always go to their leaders.
   */
  action: 'forward' | 'read-remotely' | 'wait';
  /** Null until the request has changed something. */
  written: { readonly idempotencyKey: string | undefined } | null;
}

/** A request that changes something. */
export interface WriteCall extends Call {
  readonly write: {
    /** The `Idempotency-Key` header; null if there was none. */
    readonly idempotencyKey: string | null;
    /** The `X-Confman-Change-Key` header. */
    readonly changeKey?: string | undefined;
    /** Method and path in one spelling, such as `PUT /namespaces/a/config/b`. It is part of an idempotency key's scope. */
    readonly resource: string;
    /** SHA-256 of the body's bytes, in hexadecimal. */
    readonly bodyHash: string;
    readonly forward: 'always' | 'never';
    /** `X-Confman-Clock` of the request: the write is to be ordered after this value. */
    readonly clock: ClockValue | null;
    /** Name of the namespace that the caller repeated, as policies may require for deletions. */
    readonly confirmed: string | null;
  };
}

/** Result of a write: its position in the log, and whether it is the stored response to an earlier request. */
export interface WriteResult<T> {
  readonly data: T;
  readonly group: string;
  readonly position: LogPosition;
  /** Positions in other groups that the write has changed. */
  readonly also?: ReadFacts['also'];
  readonly replayed: boolean;
  /** Clock value of the command that this call proposed, for `X-Confman-Clock`. */
  readonly clock: string | null;
  /** Whether the caller's clock value was too far ahead to be followed. The write is not ordered after it then. */
  readonly clockIgnored: boolean;
  /** For `X-Confman-Change`. */
  readonly change?: string | undefined;
  /** For `X-Confman-Warning`. */
  readonly warnings?: readonly (Sentence | string)[] | undefined;
}

/** What has been found out about a cached result, for all its callers. */
export interface SharedFindings {
  /** Restrictions that match none of its values; null if none were checked. */
  unrestrictedBy: readonly Restriction[] | null;
}

/** The JSON body of the response to a cached result. */
export interface RenderedBody {
  /** A buffer is shared by all callers, and must not be changed. */
  readonly text: string | Buffer;
  /** Length in UTF-8. */
  readonly bytes: number;
  readonly findings: SharedFindings;
}

/** Result of a read, with the state that it was read from. */
export interface ReadResult<T> extends ReadFacts {
  readonly data: T;
  /** Index at which the set of namespaces that the group owns last changed. */
  readonly ownershipIndex?: number | undefined;
  /** Epoch of the rules that this node must have applied before it returns the data. */
  readonly guard?: number | undefined;
  /** Present if the data is in the read cache. */
  readonly rendered?: RenderedBody | undefined;
  /** Whether the data came from the archive of a retired group, which `default` keeps. The response then carries no version of `group`. */
  readonly archived?: boolean | undefined;
}
