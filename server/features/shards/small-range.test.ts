import { expect, test } from 'vitest';
import { GroupWorld } from '../../engine/testing/group-world.ts';
import { planChange } from '../../shards/changes.ts';
import { decodeCommand } from '../../state/codec.ts';
import { RANGE_SCAN_ROWS } from '../../state/shards/read/range-rows.ts';
import type { CommandBody } from '../../state/types.ts';
import { ShardJob } from './job.ts';
import { resultOf } from './testing/clients.ts';

const BATCH = 200;

function write(namespace: string, keys: readonly string[]): CommandBody {
  const operations = keys.map((key) => ({ op: 'put', key, value: 'v', type: 'text', validFor: ['text'] }) as const);
  return { type: 'write', namespace, operations, message: '', createNamespace: true };
}

test('a small range is taken out of a large group by few commands, however much lies around it', async () => {
  const world = new GroupWorld(['default', 'a'], () => 0);
  world.propose('default', write('small', ['first']));
  for (let written = 0; written < 4 * RANGE_SCAN_ROWS; written += BATCH)
    world.propose(
      'default',
      write(
        'large',
        Array.from({ length: BATCH }, (_, at) => `k${written + at}`),
      ),
    );
  world.propose('default', write('small', ['last']));
  resultOf(world.propose('default', { type: 'create-group', expectedEpoch: 0, id: 'a', members: null }));
  const registry = world.readLatest('default', { type: 'registry' }).data;
  const after = { routes: [{ prefix: 'small', group: 'a' }], partitions: registry.partitions };
  world.propose('default', { type: 'change-routes', expectedEpoch: registry.epoch, ...after, moves: planChange(registry, after) });
  const driver = new ShardJob({
    groupClient: {
      leads: () => true,
      propose: async (group, body) => world.propose(group, body),
      read: async (group, query, index) => world.read(group, query, index),
      readLatest: async (group, query) => world.readLatest(group, query),
      monotonicMs: () => world.nowMs,
    },
    onProgress: () => undefined,
    onRetired: () => undefined,
    onFailure: (move, error) => {
      throw new Error(move, { cause: error });
    },
  });
  while (await driver.step()) world.sleep(1_000);
  const commands = world.group('a').log.map(({ entry }) => decodeCommand(entry.data).command.body.type);
  // There is one import for the first page, one for the rows after it and one after the fence, but none for the empty pages between.
  expect(commands.filter((type) => type === 'import-rows').length).toBeLessThanOrEqual(3);
  for (const key of ['first', 'last'])
    expect(world.readLatest('a', { type: 'entry', namespace: 'small', key }).data).toMatchObject({ value: 'v', revision: 1 });
  expect(world.hashes('a').size).toBe(1);
  world.close();
});
