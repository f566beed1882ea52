/** Response headers about consistency: the state that a response reflects, and how fresh its replica is. */
import type { ConsistencyMode, LogPosition } from '../../lib/contract/model.ts';
import { REGISTRY_GROUP, formatVersion } from '../../lib/contract/token.ts';
import { ageMsOf } from '../engine/staleness.ts';
import type { Engine, GroupView } from '../engine/types.ts';
import { historyOf } from '../consistency/token-check.ts';
import type { GroupFacts } from '../services/errors.ts';
import type { ShardMap } from '../services/routing/shard-map.ts';

/** Names and values in turn, as `writeHead` accepts them. Building an object with so many names would take several times as long. */
export type HeaderList = string[];

/** A value may contain anything, so no browser may render one as a page. */
const SECURITY_HEADERS: readonly string[] = [
  'x-content-type-options',
  'nosniff',
  'content-security-policy',
  "default-src 'none'; frame-ancestors 'none'",
  'cross-origin-resource-policy',
  'same-origin',
  'referrer-policy',
  'no-referrer',
];

/** Headers of every response, with the id and the trace of its request. */
export function commonHeaders(requestId: string, traceparent: string | undefined): HeaderList {
  const headers = [...SECURITY_HEADERS, 'x-request-id', requestId];
  if (traceparent !== undefined) headers.push('traceparent', traceparent);
  return headers;
}

export interface ResponseFacts {
  readonly group: string;
  readonly position: LogPosition;
  /** States of the other groups that the response reflects. */
  readonly also?: readonly GroupFacts[] | undefined;
  /** Member of `X-Confman-Replica` for the replica that served the read; undefined if it is this node's. */
  readonly replica?: string | undefined;
  /** Consistency mode of the read; null for other responses. */
  readonly mode: ConsistencyMode | null;
  readonly waitedMs: number | null;
  /** Group that a problem names. If its replica here is stale, the response says so. */
  readonly failedGroup?: string | undefined;
}

/** Marks a member of `X-Confman-Replica`. */
const STALE_PARAMETER = ';stale=?1';

const SF_TOKEN = /^[A-Za-z*][A-Za-z0-9!#$%&'*+.^_`|~:/-]*$/;

/** A name as an item of a structured field (RFC 9651): a token if possible, otherwise a string. */
function structuredItem(name: string): string {
  return SF_TOKEN.test(name) ? name : `"${name}"`;
}

export class VersionHeaders {
  readonly #engine: Engine;
  readonly #node: string;

  readonly #map: Pick<ShardMap, 'epoch'>;

  constructor(engine: Engine, map: Pick<ShardMap, 'epoch'>) {
    this.#engine = engine;
    this.#map = map;
    this.#node = structuredItem(engine.nodeId);
  }

  /** Adds the headers of an authenticated response to `target`. */
  write(target: HeaderList, facts: ResponseFacts): void {
    const { group, also = [] } = facts;
    const history = historyOf(this.#engine, group);
    let version = formatVersion(group, facts.position);
    let token = `${history}/${version}`;
    // A write (`mode` is null) has the log position of its command, which says nothing of this replica's lag.
    let replica =
      facts.replica ?? this.replica(this.#engine.view(group), facts.waitedMs, facts.mode === null ? null : facts.position.index);
    const add = (element: string): void => {
      version += `,${element}`;
      token += `,${history}/${element}`;
    };
    for (const other of also) {
      add(formatVersion(other.group, other.applied));
      replica += `, ${other.replica ?? this.replica(this.#engine.view(other.group), other.waitedMs, other.applied.index)}`;
    }
    if (facts.failedGroup !== undefined && facts.failedGroup !== group) {
      const view = this.#engine.view(facts.failedGroup);
      if (view.longStale) replica += `, ${this.replica(view, null, null)}`;
    }
    // The registry's epoch in the token makes a node with an older registry wait before it routes the next request.
    const { epoch } = this.#map;
    if (epoch > 0) add(formatVersion(REGISTRY_GROUP, { term: 0, index: epoch }));
    target.push('x-confman-version', version);
    // Clients keep the token, and the real cluster would refuse it.
    if (!this.#engine.abandoned.aborted) target.push('x-confman-token', token);
    target.push('x-confman-replica', replica);
    if (facts.mode !== null) target.push('x-confman-consistency', facts.mode);
  }

  /**
   * Member of `X-Confman-Replica` that says how fresh this node's replica is, by a view of its group.
   *
   * @param readIndex index of the state that was read; null if nothing was. It can be below that of the view
   */
  replica(view: GroupView, waitedMs: number | null, readIndex: number | null): string {
    let member = `${this.#node};role=${view.role};group=${structuredItem(view.group)}`;
    const appliedIndex = Math.min(view.appliedIndex, readIndex ?? view.appliedIndex);
    // Without contact to the leader, the lag is unknown.
    if (!view.cutOff) member += `;lag=${Math.max(0, view.commitIndex - appliedIndex)}`;
    if (view.stale || this.#engine.abandoned.aborted) member += STALE_PARAMETER;
    // Clients take this for the age of a stale response.
    const contactMs = view.stale ? ageMsOf(view) : view.contactMs;
    if (contactMs !== null) member += `;contact-ms=${Math.round(contactMs)}`;
    if (waitedMs !== null) member += `;waited-ms=${Math.round(waitedMs)}`;
    return member;
  }
}
