/** Decides whether the rollout of an undo may skip its bake times: at its start, and in advance for those who review it. */
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import type { ApplyContext } from '../apply/context.ts';
import { type StoredChange, prepareRequestStore } from '../change-requests/store.ts';
import type { RequestHead } from '../change-requests/types.ts';
import type { HistoryReader } from '../entries/read/history.ts';
import { isAtKeyStopsLevel } from '../stops/record.ts';
import { prepareStopStore } from '../stops/store.ts';
import type { Query, QueryResult } from '../types.ts';
import type { UndoneKey } from './types.ts';

/** Part of command level 13. */
const RECENT_MS = 86_400_000;

interface Facts {
  readonly nowMs: number;
  readonly namespace: string;
  readonly stops: ReturnType<typeof prepareStopStore>;
  readonly publishedMsOf: (key: string, revision: number) => number | undefined;
}

const undoneKeyOf = ({ key, undoes }: StoredChange): UndoneKey => ({ key, undoes: JSON.parse(undoes ?? '[]') as number[] });

/** Whether the undone values of a key were published less than a day ago, and no undo has written the key since. */
function isRecent({ nowMs, namespace, stops, publishedMsOf }: Facts, { key, undoes }: UndoneKey): boolean {
  if (undoes.length === 0) return true;
  const revision = undoes.reduce((a, b) => Math.min(a, b));
  const publishedMs = publishedMsOf(key, revision) ?? 0;
  const undos = stops.undosOfKey.all({ namespace, key });
  // A row of level 12 does not name the revision that its undo wrote.
  return nowMs - publishedMs < RECENT_MS && undos.every((one) => (one.live === 0 ? one.timeMs < publishedMs : one.live < revision));
}

export function undoesRecentChange(context: ApplyContext, head: RequestHead): boolean {
  if (!isAtKeyStopsLevel(context) || head.isUndo !== true) return false;
  const { statements, timeMs } = context;
  const { namespace } = head;
  const publishedMsOf: Facts['publishedMsOf'] = (key, revision) => statements.revision.get({ namespace, key, revision })?.timeMs;
  const facts = { nowMs: timeMs, namespace, stops: statements.stops, publishedMsOf };
  return statements.requests.changes(head).every((change) => isRecent(facts, undoneKeyOf(change)));
}

export function prepareRecentUndoRead(
  db: BetterSQLite3Database,
  history: HistoryReader,
): (query: Query<'recentUndo'>) => QueryResult<'recentUndo'> {
  const [requests, stops] = [prepareRequestStore(db), prepareStopStore(db)];
  const keysOf = (namespace: string, number: number): readonly UndoneKey[] => {
    const head = requests.head({ namespace, number });
    return head?.isUndo === true ? requests.changes(head).map(undoneKeyOf) : [];
  };
  return ({ namespace, nowMs, undo }) => {
    const facts: Facts = { nowMs, namespace, stops, publishedMsOf: (key, revision) => history.header(namespace, key, revision)?.timeMs };
    const keys = typeof undo === 'number' ? keysOf(namespace, undo) : undo;
    return keys.length > 0 && keys.every((one) => isRecent(facts, one));
  };
}
