import { expect, test } from 'vitest';
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import { LOG_BEGINNING } from '../../../server/external-log/types.ts';
import { REFERENCE } from '../machines.ts';
import { SimNetwork } from '../network.ts';
import { Random } from '../random.ts';
import { Scheduler } from '../scheduler.ts';
import { LogSimNode } from './log-sim-node.ts';
import { Stores } from './stores.ts';

const identityOf = (clusterId: string) => ({ clusterId, lineages: [{ id: '11110000', forkIndex: null }], level: 1 });

/** A node over a store without a log, and time that passes when told to. */
function world(): { readonly node: LogSimNode; readonly stores: Stores; pass(ms: number): Promise<void> } {
  const random = new Random(7);
  const scheduler = new Scheduler(random.fork('order'));
  const failed = (error: unknown): void => expect.unreachable(String(error));
  const stores = new Stores(scheduler, random.fork('stores'), failed);
  const node = new LogSimNode({
    name: 'n1',
    scheduler,
    network: new SimNetwork(scheduler, random.fork('network')),
    stores,
    random,
    kind: REFERENCE,
    checkpoints: { walBytes: 1, aheadBytes: 1e9, restBytes: 0, intervalMs: 100 },
    watcher: { applying: () => undefined, applied: () => undefined, point: () => undefined },
    published: () => undefined,
    failed,
    discardedState: () => expect.unreachable('the state of a node was given up'),
    trace: () => undefined,
  });
  const pass = (ms: number): Promise<void> =>
    scheduler.run(
      scheduler.nowMs + ms,
      () => undefined,
      () => false,
    );
  return { node, stores, pass };
}

test('a node waits for its log, and never creates one', async () => {
  const { node, stores, pass } = world();
  node.boot();
  await pass(5_000);
  expect(await stores.primary.identity()).toBeNull();
  expect(node.node?.view(DEFAULT_GROUP).condition).toBe('forming');
  const status = await node.node?.status();
  expect(status?.cluster.reasons[0]?.text).toContain('confman log create');
  await stores.primary.create(identityOf('c0c0c0c0'), LOG_BEGINNING);
  await pass(5_000);
  expect(node.node?.view(DEFAULT_GROUP)).toMatchObject({ condition: 'ok', role: 'leader', leader: 'n1' });
  node.close();
});

test('an empty node says that its log is unfinished, and then follows the one that replaces it', async () => {
  const { node, stores, pass } = world();
  const lineages = [
    { id: '11110000', forkIndex: 40 },
    { id: '22220000', forkIndex: null },
  ];
  const unfinished = { ...identityOf('c0c0c0c0'), lineages };
  await stores.primary.create(unfinished, { term: 3, index: 40 });
  node.boot();
  await pass(3_000);
  const [reason] = (await node.node?.status())?.cluster.reasons ?? [];
  expect(`${reason?.code} ${reason?.text} ${reason?.help}`).toMatch(/^log-awaited .* is unfinished.* repeat it/);
  const health = JSON.stringify(await node.node?.health());
  expect([health.includes('is unfinished'), health.includes('store-unreachable')]).toEqual([true, false]);
  stores.replaceLog(unfinished, identityOf('d0d0d0d0'), LOG_BEGINNING);
  await pass(5_000);
  expect([node.machine?.identity.clusterId, node.node?.abandoned()]).toEqual(['d0d0d0d0', null]);
  node.close();
});

test('a node follows no log but that of its state, and can be read meanwhile', async () => {
  const { node, stores, pass } = world();
  await stores.primary.create(identityOf('c0c0c0c0'), LOG_BEGINNING);
  node.boot();
  await pass(5_000);
  const before = node.machine?.applied();
  expect(before?.index).toBeGreaterThan(1);
  stores.replace();
  await stores.primary.create(identityOf('d0d0d0d0'), LOG_BEGINNING);
  node.restart('kill', 10);
  await pass(10_000);
  expect(node.machine?.applied()).toEqual(before);
  expect(stores.primary.last.index).toBe(LOG_BEGINNING.index);
  const view = node.node?.view(DEFAULT_GROUP);
  expect([view?.condition, view?.contactMs, view?.leader]).toEqual(['ok', null, null]);
  node.close();
});
