/** The readers that one node sends to another, which collects a list. */
import type { ReaderList, ReaderRow } from '../../../lib/contract/schemas/readers.ts';
import { formatToken, parseToken } from '../../../lib/contract/token.ts';
import { encodePrincipal } from '../../auth/principal.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { relayJson } from '../../services/routing/node-call.ts';
import type { KnownSubscriber } from '../../services/streams/subscribers.ts';

/** Longest time that another node may take to respond. Nodes that take longer are named in the result. */
const RELAY_TIMEOUT_MS = 1_000;

export interface ReadersSelection {
  /** Namespace whose readers are listed; null to get only the revision. */
  readonly namespace: string | null;
  readonly key: string | null;
  /** An earlier revision, to learn what has changed since. */
  readonly since?: string | undefined;
  /** Sets of namespaces whose readers are only counted. */
  readonly totalsOf?: readonly (readonly string[])[] | undefined;
}

interface RelayedRow extends ReaderRow {
  readonly reports: NonNullable<ReaderRow['reports']>;
  readonly unaffected: boolean;
}

/** The readers of a namespace on one node, and the same ones in each of its sources. */
export interface RelayedLayers {
  readonly readers?: readonly RelayedRow[];
  readonly inherited?: readonly { readonly source: string; readonly readers: readonly RelayedRow[] }[];
}

/** What another node contributes to a list. Only the total of one namespace has rows. */
interface RelayedList extends RelayedLayers, Pick<ReaderList, 'revision' | 'changed'> {
  readonly totals?: readonly (RelayedLayers & { readonly names: readonly string[] })[];
}

export interface NodeResponse {
  readonly node: string;
  /** Null if it has not responded in time. */
  readonly list: RelayedList | null;
}

export async function fetchFromOthers(services: Services, call: Call, selection: ReadersSelection): Promise<readonly NodeResponse[]> {
  const others = services.engine.members().filter(({ node }) => node !== services.engine.nodeId);
  return Promise.all(others.map(async ({ node }) => ({ node, list: await fetchFromNode(services, call, node, selection) })));
}

async function fetchFromNode(
  services: Services,
  call: Call,
  node: string,
  { namespace, key, since, totalsOf }: ReadersSelection,
): Promise<RelayedList | null> {
  const query = new URLSearchParams({ ...(namespace === null ? {} : { namespace }), ...(key === null ? {} : { key }) });
  if (since !== undefined) query.set('since', since);
  if (totalsOf !== undefined) query.set('totalsOf', totalsOf.map((set) => set.join(' ')).join());
  const url = `/api/v1/readers?${query.toString()}`;
  const headers = { accept: 'application/json', 'x-request-id': call.requestId };
  const request = { method: 'GET', url, headers, body: null, principal: encodePrincipal(call.principal) };
  return relayJson(services.engine, node, request, { timeoutMs: RELAY_TIMEOUT_MS, signal: call.disconnectSignal() });
}

export function toSubscriber(row: RelayedRow): KnownSubscriber {
  const { name, told, has, reports, reportedAt, connected, processes, unaffected, lockedOut, rejected, reported } = row;
  return {
    name,
    told: told === null ? [] : parseToken(told),
    has: has === null ? [] : parseToken(has),
    reports: reports.map(({ version, at }) => ({ state: parseToken(version), atMs: Date.parse(at) })),
    reportedAtMs: reportedAt === null ? null : Date.parse(reportedAt),
    connected,
    processes,
    unaffected,
    lockedOut,
    rejected,
    running: reported,
  };
}

/** A row that has not been compared with anything. */
export function toRow({ name, told, has, reportedAtMs, connected, lockedOut, rejected }: KnownSubscriber): ReaderRow {
  return {
    name,
    status: 'unknown',
    running: null,
    state: null,
    told: told.length === 0 ? null : formatToken(told),
    has: has.length === 0 ? null : formatToken(has),
    revision: null,
    since: null,
    reportedAt: timeOrNull(reportedAtMs),
    connected,
    stalled: false,
    lockedOut: lockedOut === true || undefined,
    rejected,
  };
}

export function toRelayedRow(reader: KnownSubscriber): RelayedRow {
  const reports = reader.reports.map(({ state, atMs }) => ({ version: formatToken(state), at: new Date(atMs).toISOString() }));
  return { ...toRow(reader), reports, processes: reader.processes?.slice(), unaffected: reader.unaffected, reported: reader.running };
}

/** Of a reader's reports, only the first decides whether it has stalled. */
export function toCountedRow(reader: KnownSubscriber): ReaderRow {
  return toRelayedRow({ ...reader, reports: reader.reports.slice(0, 1) });
}

export function timeOrNull(ms: number | null): string | null {
  return ms === null ? null : new Date(ms).toISOString();
}
