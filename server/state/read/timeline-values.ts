/** Reads what the rows of a timeline show beyond their audit events: the keys of a rollout, short values, and the secrets that mask them. */
import { matchesEntry } from '../../../lib/contract/coverage.ts';
import { matchesRestricted } from '../../../lib/contract/restricted.ts';
import { mayHaveSecretName } from '../../../lib/contract/secrets.ts';
import { EncryptionError } from '../../libraries/encryption/envelope.ts';
import type { Keyring } from '../../libraries/encryption/keyring.ts';
import { prepareRequestStore } from '../change-requests/store.ts';
import type { Connection } from '../database.ts';
import type { HistoryReader } from '../entries/read/history.ts';
import type { ValueReader } from '../entries/read/revision-rows.ts';
import { isPurged } from '../stored-value.ts';
import type { Query, QueryResult } from '../types.ts';

const SHORT_BYTES_MAX = 64;
/** Limits of the search for the secrets that a value may contain. */
const KEYS_MAX = 20_000;
const REVISIONS_MAX = 5000;
const SECRET_BYTES_MAX = 4096;

type QueryHandlers = { readonly [N in 'rolloutAttempt' | 'shortValues' | 'secretCandidates']: (query: Query<N>) => QueryResult<N> };
type ShortValue = QueryResult<'shortValues'>['rows'][number];

/** A node without the encryption key still lists the timeline. */
function shortValue(key: string, bytes: number, read: () => string, bytesMax = SHORT_BYTES_MAX): ShortValue {
  try {
    if (bytes <= bytesMax) return { key, state: 'known', value: read() };
  } catch (error) {
    if (!(error instanceof EncryptionError)) throw error;
  }
  return { key, state: 'unavailable', value: null };
}

export function prepareTimelineValues(
  { db, sqlite }: Connection,
  { header }: HistoryReader,
  valueOf: ValueReader,
  keyring: Keyring,
): QueryHandlers {
  const requests = prepareRequestStore(db);
  const selectKeys = sqlite.prepare<[string], string>(`SELECT key FROM entries WHERE namespace = ? LIMIT ${KEYS_MAX + 1}`).pluck();
  const selectRevisions = sqlite
    .prepare<[string, string, number], number>(
      'SELECT revision FROM revisions WHERE namespace = ? AND key = ? ORDER BY revision DESC LIMIT ?',
    )
    .pluck();
  const selectCurrent = sqlite
    .prepare<[string], [string, number]>('SELECT key, revision FROM entries WHERE namespace = ? AND deleted = 0')
    .raw();

  function ofRevision(namespace: string, key: string, revision: number, bytesMax?: number): ShortValue {
    const row = header(namespace, key, revision);
    if (revision === 0 || row?.deleted === 1) return { key, state: 'known', value: null };
    if (row === null || isPurged(row)) return { key, state: row === null ? 'unavailable' : 'purged', value: null };
    const written = { origin: row.origin, index: row.positionIndex, timeMs: row.timeMs };
    return { ...shortValue(key, row.bytes ?? 0, () => valueOf(row), bytesMax), written };
  }

  /** The values of an iteration whose keys are wanted. */
  function ofRequest(namespace: string, number: number, iteration: number, isWanted: (key: string) => boolean): readonly ShortValue[] {
    return requests.changes({ namespace, number }, iteration).flatMap((change): ShortValue | [] => {
      const { key } = change;
      if (!isWanted(key)) return [];
      if (change.op !== 'put') return { key, state: change.op === 'delete' ? 'known' : 'unavailable', value: null };
      if (change.isPurged) return { key, state: 'purged', value: null };
      return shortValue(key, change.bytes, () => keyring.decrypt({ namespace, key }, requests.value({ namespace, number }, change)));
    });
  }

  function possibleSecrets({ namespace, names, marks }: Query<'shortValues'>): Omit<QueryResult<'shortValues'>, 'rows'> {
    const mayBeSecret = (key: string): boolean =>
      mayHaveSecretName(key) ||
      (marks?.some(({ path, pattern }) => matchesEntry(pattern, path, namespace, key, matchesRestricted)) ?? true);
    const keys = selectKeys.all(namespace);
    const stored: ShortValue[] = [];
    for (const key of keys.filter(mayBeSecret)) {
      if (stored.length > REVISIONS_MAX) break;
      const revisions = selectRevisions.all(namespace, key, REVISIONS_MAX + 1 - stored.length);
      stored.push(...revisions.map((revision) => ofRevision(namespace, key, revision)));
    }
    const iterations = new Map(names.flatMap((name) => ('request' in name ? [[`${name.request} ${name.iteration}`, name] as const] : [])));
    const proposed = [...iterations.values()].flatMap(({ request, iteration }) => ofRequest(namespace, request, iteration, mayBeSecret));
    return { current: [...stored, ...proposed], isPartial: keys.length > KEYS_MAX || stored.length > REVISIONS_MAX };
  }

  return {
    rolloutAttempt({ namespace, number, startedMs }) {
      const steps = requests.steps.all({ namespace, number });
      const start = steps.findLast(({ kind, timeMs }) => kind === 'rollout-start' && timeMs === startedMs);
      if (start === undefined) return null;
      return {
        iteration: start.iteration,
        rollbackReason: steps.find(({ kind, step }) => kind === 'rollout-rollback' && step > start.step)?.text ?? '',
        changes: requests.changes({ namespace, number }, start.iteration).map(({ op, key, revision }) => ({ op, key, revision })),
      };
    },
    secretCandidates({ namespace, marks }) {
      const isCandidate = ([key]: readonly [string, number]): boolean =>
        mayHaveSecretName(key) || marks.some((mark) => matchesEntry(mark.pattern, mark.path, mark.namespace, key, matchesRestricted));
      const candidates = selectCurrent.all(namespace).filter(isCandidate).slice(0, REVISIONS_MAX);
      return candidates.flatMap(([key, revision]) => {
        const { value } = ofRevision(namespace, key, revision, SECRET_BYTES_MAX);
        return value === null ? [] : { key, value };
      });
    },
    shortValues(query) {
      const { namespace, names } = query;
      const rows = names.map(({ key, ...name }): ShortValue => {
        if ('revision' in name) return ofRevision(namespace, key, name.revision);
        return ofRequest(namespace, name.request, name.iteration, (one) => one === key)[0] ?? { key, state: 'unavailable', value: null };
      });
      return { rows, ...possibleSecrets(query) };
    },
  };
}
