/** The drill of the undo guide: a commit does harm, a user reverts it, a colleague commits, and git follows. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, expect, test } from 'vitest';
import { stopsOf } from '../../../features/stops/testing/stops.ts';
import { type Publishing, publishingFixture } from './testing/publishing-fixture.ts';

let isHealthy = true;
const health = createServer((_, response) => response.writeHead(isHealthy ? 200 : 500).end()).listen(0, '127.0.0.1');
await once(health, 'listening');
afterAll(() => void health.close());
const healthUrl = `http://127.0.0.1:${(health.address() as AddressInfo).port}/`;
const { prepared } = publishingFixture({ settings: { webhookAllow: ['127.0.0.1'] } });

async function approve(p: Publishing, number: number): Promise<void> {
  await p.ok(`requests approve NS ${number}`, { user: 'cat' });
  await p.until(number, 'published');
}

test.each<[string, object, string, (p: Publishing, number: number) => Promise<void>]>([
  ['no policy', {}, '', async () => {}],
  ['review', { review: { approvals: 1 } }, ' --when-approved', approve],
  [
    'required rollouts and a health URL',
    { rollout: { required: true, stages: [100], bake: '1s', healthUrl } },
    ' --when-approved',
    async (p, number) => p.accept(number),
  ],
])('a team with %s', async (_, policy, how, publish) => {
  isHealthy = true;
  const p = await prepared(policy);
  await p.ok('requests close NS 1');
  await p.r.connect();
  const commit = (text: string): string => p.apply({ [p.name]: text }) + how;
  const { change } = JSON.parse(await p.ok(`${commit('a: bad')} -o json`)) as { change: string };
  await publish(p, 2);
  isHealthy = false;

  await p.ok(`revert NS ${change} --yes${how}`, { user: 'bob' });
  await publish(p, 3);
  isHealthy = true;
  const { code, stderr } = await p.run(commit('a: bad\nb: new'));
  expect([code, stderr, await p.r.ns.entries()]).toEqual([7, expect.stringContaining('a is stopped'), ['a=0@3']]);

  await p.ok(commit('a: "0"\nb: new'));
  await publish(p, 4);
  expect([await p.r.ns.entries(), await stopsOf(p.r.ns)]).toEqual([['a=0@3', 'b=new@1'], []]);
});
