/** Work that spans several groups resumes after a crash. */
import { expect, test } from 'vitest';
import { until } from '../../testing/harness/until.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { EncryptionFixture, OLD_KEY } from '../encryption/fixture.ts';
import { RAFT } from '../encryption/logs.ts';
import { Markers } from '../encryption/markers.ts';
import { findStored } from '../encryption/traces.ts';

test.each(['all nodes', 'the leader'])('kill -9 of %s while a purge and an activation have reached only some groups', async (victims) => {
  const fixture = await EncryptionFixture.start(RAFT);
  const { cluster } = fixture;
  const [n1, , n3] = cluster.nodes as [NodeProcess, NodeProcess, NodeProcess];
  await fixture.distribute([OLD_KEY]);
  const markers = new Markers(fixture, 'shop');
  await fixture.move('shop', 'slow', [n3.id]);
  await markers.put('kept');
  await markers.put('password', 'leaked');
  await fixture.move('shop', 'last', [n1.id]);
  await markers.put('password', 'replacement');
  const brief = { 'x-confman-max-wait': '3s' };
  for (const [phase, traces, begin] of [
    ['purging', markers.tracesOf('leaked'), async () => fixture.purge('shop', 'password', [1], brief)],
    ['rewriting', markers.traces, async () => fixture.activate(OLD_KEY, brief)],
  ] as const) {
    await fixture.accepted('POST', '/api/v1/cluster/groups/default/leader', { node: 'n2' });
    await fixture.holdApply(n3, true);
    expect((await begin()).json['pending']).toContain('slow');
    expect((await fixture.status()).phase).toBe(phase);
    const killed = victims === 'the leader' ? [await cluster.leader(fixture.running)] : cluster.nodes;
    await Promise.all(killed.map(async (node) => node.kill()));
    await Promise.all([fixture.restart(killed), until('n3 applies', async () => fixture.holdApply(n3, false).then(() => true))]);
    await fixture.idle();
    expect(await findStored(fixture, traces)).toEqual([]);
  }
  expect(await markers.history('password')).toMatchObject([{ value: markers.value('replacement') }, { purged: true }]);
});
