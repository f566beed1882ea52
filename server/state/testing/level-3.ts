/** A log of level 3 that leaves rows in every table of format 3. `format-3.db.gz` is the state that the release of that level made of it. */
import { SqliteStateMachine } from '../sqlite-state-machine.ts';
import { GENESIS, Harness, put, write } from './harness.ts';
import { ARCHIVE_SAMPLES, LEVEL_3_SAMPLES, RANGE } from './samples.ts';

export function replayLevel3(): Harness {
  const h = new Harness(SqliteStateMachine.open(':memory:', { create: { ...GENESIS, level: 3 }, endedAtOnceMax: 0 }));
  for (const namespace of ['a', 'shop', 'teams/a']) {
    h.run(write(namespace, [put('b', '1'), put('größe', '"ü"', { type: 'json' })]), { idempotency: { scope: namespace, request: 'q' } });
  }
  for (const body of LEVEL_3_SAMPLES.slice(
    0,
    LEVEL_3_SAMPLES.findIndex(({ type }) => type === 'create-group'),
  ))
    h.run(body);
  h.run({ type: 'create-group', expectedEpoch: 0, id: 'teams', members: null });
  const { partitions } = h.query('registry', {});
  const moves = [{ from: 'default', to: 'teams', range: RANGE }];
  h.run({ type: 'change-routes', expectedEpoch: 1, routes: [{ prefix: 'teams/a', group: 'teams' }], partitions, moves });
  h.run({ type: 'fence-range', move: 'm2-1', range: RANGE });
  h.run({ type: 'flip-move', move: 'm2-1', fromFinalIndex: h.log.index, toStartIndex: 7 });
  h.run({ type: 'release-range', move: 'm2-1', rowsMax: 4 });
  h.run({ type: 'create-group', expectedEpoch: 3, id: 'payments', members: null });
  h.run({ type: 'retire-group', expectedEpoch: 4, id: 'payments' });
  for (const body of ARCHIVE_SAMPLES.slice(1)) h.run(body);
  return h;
}
