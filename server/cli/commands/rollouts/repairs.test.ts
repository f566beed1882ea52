/** What the commands say when a rollout is skipped, makes way for an undo, or waits for the health URL. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { put } from '../../../features/change-requests/testing/review-fixture.ts';
import { batch } from '../../../features/stops/testing/stops.ts';
import { type Publishing, publishingFixture } from '../change-requests/testing/publishing-fixture.ts';

const { prepared } = publishingFixture({ settings: { webhookAllow: ['127.0.0.1'] } });
const REQUIRED = { rollout: { required: true, stages: [100], bake: '1s' } };
const NEW = 'not tested, because the namespace is new';

/** A job follows the rollout of request 2. The command `undo` takes back a change of another key. */
async function following() {
  const p = await prepared({});
  for (const value of ['good', 'bad']) await batch(p.r.ns, [put('b', value)]);
  const { version } = JSON.parse(await p.ok('get NS b -o json')) as { version: string };
  await p.r.ns.setPolicy(REQUIRED);
  await p.r.connect();
  let output = '';
  const job = p.run('put NS c 1 --wait 1h', { onOutput: (text) => void (output += text) });
  await expect.poll(() => output).toContain('stage 1');
  return { p, job, output: () => output, undo: `revert NS ${version} --yes --when-approved` };
}

async function untilRunning(p: Publishing, number: number): Promise<void> {
  const phase = async () => {
    p.r.skip(500);
    return p.phase(number);
  };
  await expect.poll(phase).toBe('running');
}

test('a job keeps waiting while its rollout makes way for an undo, and follows the next one', async () => {
  const { p, job, output, undo } = await following();
  const { stderr } = await p.run(undo);
  expect(stderr).toContain('#2 is rolled back when this undo starts, and starts again afterwards\n');
  await untilRunning(p, 3);
  await expect.poll(output).toContain('back in the queue: it made way for the undo #3');
  await p.accept(3);
  await untilRunning(p, 2);
  await p.accept(2);
  const { code, stdout } = await job;
  expect([code, stdout]).toEqual([0, expect.stringMatching(/stage 1[^]*back in the queue[^]*stage 1[^]*published, version/)]);
});

test('a job fails as a rollback if its paused rollout does not return', async () => {
  const { p, job, undo } = await following();
  await p.ok('rollout pause NS 2');
  await p.ok(undo);
  await untilRunning(p, 3);
  expect(await job).toMatchObject({ code: 7, stderr: expect.stringContaining('rolled back: it made way for the undo #3') as unknown });
});

test('the first values of a namespace are published without a rollout, and every command says so', async () => {
  const p = await prepared();
  const { name } = await p.sibling(REQUIRED);
  const { code, stdout, stderr } = await p.run(`put ${name} a 1 --rollout`);
  expect([code, stdout, stderr]).toEqual([0, expect.stringContaining(NEW), expect.stringContaining('published without a rollout')]);
  for (const line of ['b 1 --rollout --detach', 'c 1 --when-approved', 'd 1 --wait 1h -o json', 'e 1 --rollout -o json'])
    expect(await p.ok(`put ${name} ${line}`), line).toContain(NEW);
  await p.ok(`put ${name} f 1 --propose`);
  expect(await p.ok(`rollout start ${name} 6`)).toContain(NEW);
  expect(await p.ok(`requests show ${name} 1`)).toContain(NEW);
  const history = await p.run(`history ${name}`);
  expect([history.stdout, history.stderr]).toEqual([expect.stringContaining('(not tested)'), expect.stringContaining(`#1 was ${NEW}`)]);
  const diff = await p.run(`diff ${name} --change ${/\d+:\d+/.exec(stdout)?.[0]}`);
  expect(diff.stdout + diff.stderr).toContain(NEW);
});

test('a failing health URL is reported with the ways to end the outage, also for a request that waits', async () => {
  const server = createServer((_request, response) => response.writeHead(500).end()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  const rollout = { ...REQUIRED.rollout, healthUrl: `http://127.0.0.1:${(server.address() as AddressInfo).port}/` };
  const p = await prepared({ rollout });
  await p.r.connect();
  const advice = /confman revert \S+ VERSION --when-approved.*--emergency REASON/;
  for (const line of ['put NS b 1 --when-approved', `${p.apply({ [p.name]: 'c: 1' })} --when-approved`])
    expect((await p.run(line)).stderr, line).toMatch(advice);
  await p.r.ns.setPolicy({ rollout, review: { approvals: 1 } });
  await p.ok('requests publish NS 1 --when-approved');
  await p.r.ns.approve('bob');
  await p.until(1, 'waiting');
  expect(await p.ok('rollout status NS')).toMatch(advice);
});

test('the estimate of an undo has bake times only if its rollout has them', async () => {
  const p = await prepared({});
  const versionOf = async (key: string) => (JSON.parse(await p.ok(`get NS ${key} -o json`)) as { version: string }).version;
  await batch(p.r.ns, [put('a', 'bad'), put('b', 'added')]);
  await p.r.ns.setPolicy(REQUIRED);
  await p.r.connect();
  const revert = async () => (await p.run(`revert NS ${await versionOf('a')} --yes --rollout --detach`)).stderr;
  expect(await revert()).toContain('It undoes a recent change');
  expect((await p.run('rollout start NS 2 --detach')).stderr).toContain('It undoes a recent change');
  await p.accept(2);
  expect(await p.ok('requests show NS 2')).toContain('without bake times');
  expect(await revert()).toContain('It takes at least');
  await p.accept(3);
  expect(await p.ok('requests show NS 3')).not.toContain('without bake times');
});
