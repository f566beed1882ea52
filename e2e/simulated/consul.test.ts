/** A client of Consul's protocol that knows nothing of Confman: it follows keys over a killed leader and over moves between groups. */
import Consul from 'consul';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { RealCluster } from '../cluster/cluster.ts';
import { accepted } from '../cluster/http.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { changeRegistry, movesEnd } from '../cluster/registry.ts';
import { until } from '../../testing/harness/until.ts';

let cluster: RealCluster;

const node = (at: number): NodeProcess => cluster.nodes[at] as NodeProcess;

function clientOf({ url }: NodeProcess): Consul {
  const { hostname, port } = new URL(url);
  return new Consul({ host: hostname, port: Number(port), defaults: { token: cluster.adminKey } });
}

beforeAll(async () => {
  cluster = await RealCluster.start();
});
afterAll(async () => {
  await cluster?.stop();
});

describe('the npm client of Consul', () => {
  test('does all that it offers for keys, on a follower', async () => {
    const { kv, transaction } = clientOf(node(1));
    expect(await kv.set('client/a', 'one')).toBe(true);
    expect(await kv.get('client/a')).toMatchObject({ Key: 'client/a', Value: 'one' });
    expect(await kv.get({ key: 'client/a', raw: true })).toEqual(Buffer.from('one'));
    expect(await kv.get('client/none')).toBeUndefined();
    // The client gives what is falsy as undefined.
    expect(await kv.set({ key: 'client/a', value: 'two', cas: 0 })).not.toBe(true);
    expect(await kv.get({ key: 'client/a', raw: true })).toEqual(Buffer.from('one'));
    await transaction.create([{ KV: { Verb: 'set', Key: 'client/b', Value: Buffer.from('2').toString('base64') } }] as never);
    expect(await kv.keys('client/')).toEqual(['client/a', 'client/b']);
    expect(await kv.get({ key: 'client/', recurse: true })).toHaveLength(2);
    expect(await kv.del({ key: 'client/', recurse: true })).toBe(true);
    expect(await kv.get({ key: 'client/', recurse: true })).toBeUndefined();
  });

  test('sees every last value, and never an older one, while a leader dies and the namespace moves to another group and back', async () => {
    const seen = cluster.nodes.map(() => [] as { readonly value: number; readonly index: number }[]);
    const violations: string[] = [];
    const leader = await cluster.leader();
    const [writer = leader] = cluster.others(leader);
    let value = 0;
    const write = async (): Promise<void> => {
      value += 1;
      // Applied once however often it is retried: the outcome of a write to a leader that died is unknown.
      const headers = { 'x-confman-max-wait': '20s', 'idempotency-key': `count ${value}` };
      await accepted(`${value} is acknowledged`, async () => cluster.put(writer, 'followed', 'count', String(value), { headers }));
    };
    await write();
    const watches = cluster.nodes.map((each, at) => {
      const consul = clientOf(each);
      const watch = consul.watch({
        method: consul.kv.get,
        options: { key: 'followed/count', wait: '2s' },
        backoffFactor: 50,
        backoffMax: 500,
      });
      watch.on('change', (data: { Value: string }, response: { headers: Record<string, string> }) => {
        const next = { value: Number(data.Value), index: Number(response.headers['x-consul-index']) };
        const last = seen[at]?.at(-1);
        if (last !== undefined && (next.value < last.value || next.index < last.index))
          violations.push(`${each.id}: ${JSON.stringify([last, next])}`);
        seen[at]?.push(next);
      });
      // The client itself retries a node that is down.
      watch.on('error', () => undefined);
      return watch;
    });
    const everybodyHas = async (expected: number): Promise<void> =>
      until(`every watch has ${expected}`, async () => {
        const last = seen.map((values) => values.at(-1)?.value);
        if (last.some((each) => each !== expected)) throw new Error(JSON.stringify(last));
        return true;
      }).then(() => undefined);
    try {
      await everybodyHas(1);
      await leader.kill();
      for (let count = 0; count < 20; count += 1) await write();
      leader.start();
      await everybodyHas(value);
      await changeRegistry(cluster, '/groups', 'POST', { id: 'other' });
      for (const group of ['other', 'default']) {
        await changeRegistry(cluster, '/routes', 'PUT', { prefix: 'followed', group });
        for (let count = 0; count < 10; count += 1) await write();
        await movesEnd(cluster, writer);
        await write();
        await everybodyHas(value);
      }
    } finally {
      for (const watch of watches) watch.end();
    }
    expect(violations).toEqual([]);
  });
});
