/** Compares the readers of a namespace with its latest change, or with an entry. */
import type { Entry } from '../../../lib/contract/model.ts';
import type { ReaderRow } from '../../../lib/contract/schemas/readers.ts';
import { type Token, formatToken, parseToken } from '../../../lib/contract/token.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import type { KnownSubscriber } from '../../services/streams/subscribers.ts';
import type { Query, QueryResult } from '../../state/types.ts';
import { entryHistory } from '../entries/entry-history.ts';
import { timeOrNull, toRow } from './relayed-readers.ts';

/** Time that a reader has to confirm a revision. */
const STALLED_MS = 30_000;
/** Number of revisions among which that of a reader is looked up. */
const REVISIONS_MAX = 20;

/** What readers are compared with: an entry, or the latest change of any entry in a namespace. */
export type LatestChange = Pick<Entry, 'namespace' | 'version' | 'updatedAt'> & Partial<Pick<Entry, 'key' | 'revision'>>;

/** The first page that has events. Without the search index, empty pages can come before it. */
async function firstEvents(
  services: Services,
  call: Call,
  query: Query<'audit'> & { readonly namespace: string },
): Promise<QueryResult<'audit'>> {
  const { data } = await services.reads.scan<'audit'>(query.namespace, query, call);
  return data.rows.length > 0 || data.next === null ? data : firstEvents(services, call, { ...query, before: data.next });
}

export async function latestChange(services: Services, call: Call, namespace: string, scope = call.principal.scope): Promise<LatestChange> {
  const unfiltered = { key: null, actor: null, action: null, search: null, fromMs: null, toMs: null, before: null, asOf: null };
  const query = { type: 'audit', scope, namespace, subtree: false, rowsMax: REVISIONS_MAX, ...unfiltered } as const;
  const { rows, more } = await firstEvents(services, call, query);
  const actions = ['config.created', 'config.updated', 'config.deleted', 'config.restored'];
  let event = rows.find(({ action }) => actions.includes(action));
  // Other events, such as reads of restricted values, can fill the page.
  if (event === undefined && more) {
    const reads = await Promise.all(actions.map(async (action) => firstEvents(services, call, { ...query, action, rowsMax: 1 })));
    [event] = reads.flatMap((page) => page.rows).toSorted((a, b) => b.index - a.index);
  }
  // If the audit of the group has no such change, every confirmed version is current.
  return { namespace, version: event?.version ?? '0:0', updatedAt: event?.time ?? new Date(0).toISOString() };
}

/** The status that a reader's own stream and reports give it. */
function statusOf({ lockedOut, rejected, stalled, connected, state }: ReaderRow): ReaderRow['status'] {
  if (lockedOut === true) return 'locked-out';
  if (rejected !== undefined) return 'rejected';
  if (stalled) return 'stalled';
  if (!connected) return 'disconnected';
  return state === 'has' ? 'current' : state === 'told' ? 'unconfirmed' : 'behind';
}

/** Finds what each reader has confirmed, and which published version it runs. */
export async function compareReaders(
  services: Services,
  call: Call,
  entry: LatestChange,
  readers: readonly KnownSubscriber[],
): Promise<readonly ReaderRow[]> {
  const { namespace, key } = entry;
  // After a move, a position in the new group includes all that the namespace had in the old one.
  const reaches = (token: Token, group: string, index: number): boolean =>
    token.some((element) => element.group === group && element.index >= index) ||
    services.map.movesOutOf(group, namespace).some((move) => index <= move.fromFinalIndex && reaches(token, move.to, move.toStartIndex));
  const covers = (token: Token, { version }: Pick<Entry, 'version'>): boolean =>
    token.length > 0 && parseToken(version).every(({ group, index }) => index === 0n || reaches(token, group, Number(index)));
  const isOlder = (token: Token): boolean => token.length > 0 && !covers(token, entry);
  const versionsOf = ({ has, running }: KnownSubscriber): readonly Token[] => [
    has,
    ...[running?.version, running?.pinned].flatMap((text) => (text === undefined ? [] : [positionsOf(text)])),
  ];
  const olderRevisions =
    key !== undefined && readers.some((reader) => versionsOf(reader).some(isOlder))
      ? (await entryHistory(services, withRestricted(call, 'omit'), { namespace, key, limit: REVISIONS_MAX, cursor: null })).data.items
      : [];
  const revisionAt = (token: Token): Pick<LatestChange, 'version' | 'revision'> | undefined =>
    covers(token, entry) ? entry : olderRevisions.find((revision) => covers(token, revision));
  const isRejected = ({ rejected }: KnownSubscriber): boolean =>
    rejected !== undefined && covers(parseToken(entry.version), { version: rejected.first });
  const runningOf = ({ running }: KnownSubscriber, runs: Token, has: Token): ReaderRow['running'] => {
    if (runs.length === 0) return null;
    const [latest, pinned] = [revisionAt(runs), running?.pinned === undefined ? undefined : revisionAt(positionsOf(running.pinned))];
    // Only a confirmation names the keys that are pinned.
    const isExact = running?.pinned === undefined || pinned === latest;
    const isConfirmed = [running?.version, running?.pinned].includes(formatToken(has));
    const found = isExact ? latest : isConfirmed ? revisionAt(has) : undefined;
    return { version: formatToken(runs), revision: found?.revision ?? null, candidates: [] };
  };
  const wallMs = services.sources.wallMs();
  return readers.map((reader): ReaderRow => {
    const { told, reports, running } = reader;
    const runs = running === undefined ? reader.has : positionsOf(running.version);
    // A program that has gone back to older values no longer has those that it had confirmed.
    const has = running === undefined || covers(runs, { version: formatToken(reader.has) }) ? reader.has : earlierOf(reader.has, runs);
    const state = covers(has, entry) ? 'has' : covers(told, entry) ? 'told' : 'behind';
    const confirmed = revisionAt(has);
    const first = has.length === 0 ? undefined : reports.find((report) => covers(report.state, confirmed ?? { version: formatToken(has) }));
    const dueMs = Math.max(Date.parse(entry.updatedAt), reports[0]?.atMs ?? Infinity) + STALLED_MS;
    const row: ReaderRow = {
      ...toRow({ ...reader, has }),
      state,
      running: runningOf(reader, runs, has),
      revision: confirmed?.revision ?? null,
      since: timeOrNull(first?.atMs ?? null),
      stalled: state !== 'has' && wallMs > dueMs,
      // A rejection does not concern a key that the reader had before.
      rejected: key !== undefined && state === 'has' && !isRejected(reader) ? undefined : reader.rejected,
    };
    return { ...row, status: statusOf(row) };
  });
}

/** The positions that both have reached. */
function earlierOf(a: Token, b: Token): Token {
  return a.flatMap((own) => b.filter(({ group }) => group === own.group).map((other) => (other.index < own.index ? other : own)));
}

/** Empty for `0:0`. */
function positionsOf(version: string): Token {
  return parseToken(version).filter(({ index }) => index > 0n);
}
