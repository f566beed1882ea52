/** Reads the metadata of a response from its headers. */
import { INHERITS_HEADER } from '../../contract/inheritance.ts';
import { CONSISTENCY_MODES } from '../../contract/model.ts';
import type { FetchAnswer } from './fetch.ts';
import type { AnswerMeta, ReplicaReport } from '../types.ts';

export function metaOfResponse(response: FetchAnswer, endpoint: string, attempts: number): AnswerMeta {
  const header = (name: string): string | null => response.headers.get(name);
  const mode = header('x-confman-consistency');
  const inherits = header(INHERITS_HEADER);
  const change = header('x-confman-change');
  return {
    status: response.status,
    version: header('x-confman-version'),
    token: header('x-confman-token'),
    consistency: CONSISTENCY_MODES.find((known) => known === mode) ?? null,
    replicas: parseReplicas(header('x-confman-replica') ?? ''),
    etag: header('etag'),
    requestId: header('x-request-id'),
    endpoint,
    attempts,
    replayed: header('idempotent-replayed') === 'true',
    fromCache: false,
    ageMs: 0,
    ...(change === null ? {} : { change }),
    ...(inherits === null ? {} : { inherits: inherits.split(',') }),
  };
}

/**
 * Parses `X-Confman-Replica`, an RFC 9651 list: `n2;role=follower;group=default;lag=3;contact-ms=40;waited-ms=4`. Values that are missing
 * or unreadable become null, never 0, which would look current.
 */
export function parseReplicas(header: string): readonly ReplicaReport[] {
  const reports: ReplicaReport[] = [];
  for (const member of header.split(',')) {
    const [node = '', ...parameters] = member.split(';').map((part) => part.trim());
    if (node === '') continue;
    const fields = new Map<string, string>();
    for (const parameter of parameters) {
      const at = parameter.indexOf('=');
      // A parameter without a value is true (RFC 9651).
      if (at < 0) fields.set(parameter, '?1');
      else fields.set(parameter.slice(0, at), unquote(parameter.slice(at + 1)));
    }
    reports.push({
      node: unquote(node),
      role: fields.get('role') ?? 'unknown',
      group: fields.get('group') ?? 'default',
      lag: parseCount(fields.get('lag')),
      contactMs: parseCount(fields.get('contact-ms')),
      waitedMs: parseCount(fields.get('waited-ms')),
      stale: fields.get('stale') === '?1',
    });
  }
  return reports;
}

function unquote(text: string): string {
  return /^".*"$/.test(text) ? text.slice(1, -1) : text;
}

function parseCount(text: string | undefined): number | null {
  const number = text === undefined || text === '' ? Number.NaN : Number(text);
  return Number.isFinite(number) && number >= 0 ? number : null;
}

/** The node whose stale replica has responded. An agent does not count: its application is meant to get what it serves. */
export function staleNodeOf(replicas: readonly ReplicaReport[]): string | undefined {
  return replicas.find(({ stale, role }) => stale && role !== 'agent')?.node;
}

/** The node whose stale replica has served a call. The leader has confirmed a linearizable read, wherever it was served. */
export function staleNodeIn({ consistency, replicas }: AnswerMeta): string | null {
  return consistency === 'linearizable' ? null : (staleNodeOf(replicas) ?? null);
}
