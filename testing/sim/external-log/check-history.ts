/** Checks the final log, and the responses that clients have received. */
import type { LogPosition } from '../../../lib/contract/model.ts';
import { assert } from '../../../lib/kernel/assert.ts';
import { checkLinearizable } from '../../history/linearizability.ts';
import { linearizablePart } from '../../history/linearizable-part.ts';
import { KEY_VALUE } from '../../history/models/key-value.ts';
import type { RecordedOperation } from '../../history/record.ts';
import { checkSessions } from '../../history/sessions/check-sessions.ts';
import { decodeRecord } from '../../../server/external-log/record.ts';
import type { LogRecord } from '../../../server/external-log/types.ts';
import { decodeCommand } from '../../../server/state/codec.ts';
import type { Stamp } from '../../../server/state/types.ts';
import type { LogSimNode } from './log-sim-node.ts';

export interface Evidence {
  readonly nodes: readonly LogSimNode[];
  /** All records of the surviving log, trimmed ones included. */
  readonly records: readonly LogRecord[];
  readonly history: readonly RecordedOperation[];
  /** Scope to position, of all acknowledged writes. */
  readonly acknowledged: ReadonlyMap<string, LogPosition>;
  /** Writes that were certainly never proposed, by what the nodes said. */
  readonly never: ReadonlySet<string>;
  /** Null: the store loses nothing. `isNoticed`: whether somebody may know of a loss. */
  readonly losses: { readonly isNoticed: boolean } | null;
}

/** An entry of the final log. */
interface FinalEntry {
  readonly position: LogPosition;
  readonly scope: string | null;
  readonly stamp: Stamp | null;
}

/** @throws InvariantError unless each acknowledged write is in one of the records, at the position that its client was told */
export function checkAcknowledged(records: readonly LogRecord[], acknowledged: Evidence['acknowledged']): void {
  const written = new Set(entriesIn(records).map(({ scope, position }) => `${scope} ${position.term}:${position.index}`));
  for (const [scope, { term, index }] of acknowledged)
    assert(written.has(`${scope} ${term}:${index}`), () => `the acknowledged write ${scope} is in no log`);
}

/**
 * @returns number of acknowledged writes that have been lost
 * @throws InvariantError when a promise was broken
 */
export function checkHistory({ nodes, records, history, acknowledged, never, losses }: Evidence): number {
  const log = entriesIn(records);
  for (const { machine, name } of nodes)
    for (const { position } of log)
      assert(
        [position.term, 'below-floor'].includes(machine?.termAt(position.index) ?? ''),
        () => `${name} has applied something else at ${position.term}:${position.index}`,
      );
  const scopes = new Map<string, readonly LogPosition[]>();
  for (const { scope, position } of log) if (scope !== null) scopes.set(scope, [...(scopes.get(scope) ?? []), position]);
  const lost = [...acknowledged].filter(
    ([scope, at]) => !(scopes.get(scope) ?? []).some(({ term, index }) => term === at.term && index === at.index),
  );
  if (losses !== null) {
    // Nobody can know of a loss when the store and everybody who had read the entries are gone.
    assert(lost.length === 0 || losses.isNoticed, () => `${lost.length} acknowledged writes have disappeared, and nobody has noticed`);
    return lost.length;
  }
  assert(lost.length === 0, () => `acknowledged writes are not in the log: ${lost.map(([scope]) => scope).join(', ')}`);
  for (const [scope, positions] of scopes) {
    assert(positions.length === 1, () => `${scope} stands in the log ${positions.length} times`);
    assert(!never.has(scope), () => `${scope} stands in the log, but was certainly never proposed`);
  }
  checkStamps(log);
  const verdict = checkLinearizable(KEY_VALUE, linearizablePart(history));
  assert(verdict.kind !== 'violation', () => `not linearizable: ${JSON.stringify(verdict)}`);
  const sessions = checkSessions(history);
  assert(sessions.kind === 'honoured', () => `a session was betrayed: ${JSON.stringify(sessions)}`);
  return 0;
}

function checkStamps(log: readonly FinalEntry[]): void {
  let before: Stamp | null = null;
  for (const { stamp, position } of log) {
    const rises: boolean =
      stamp === null || before === null || stamp.ms > before.ms || (stamp.ms === before.ms && stamp.counter > before.counter);
    assert(rises, () => `the stamp of ${position.term}:${position.index} is not above the one before it`);
    before = stamp ?? before;
  }
}

function entriesIn(records: readonly LogRecord[]): readonly FinalEntry[] {
  return records.flatMap((record) =>
    decodeRecord(record).entries.map((data, offset) => {
      const decoded = data.byteLength === 0 ? null : decodeCommand(data);
      const position = { term: record.term, index: record.first + offset };
      return { position, scope: decoded?.command.idempotency?.scope ?? null, stamp: decoded?.stamp ?? null };
    }),
  );
}
