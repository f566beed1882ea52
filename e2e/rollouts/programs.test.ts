/** Rollouts to real programs under `run` and `render`. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, test } from 'vitest';
import { must } from '../../lib/kernel/assert.ts';
import { condaForge, debian, ensureTool, onPath } from '../../scripts/tools.mjs';
import { buildOfCommit, PRE_RELEASE } from '../cluster/builds.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { freePorts } from '../cluster/ports.ts';
import { until } from '../cluster/until.ts';
import { Fleet } from './fleet.ts';

let cluster: RealCluster;
beforeAll(async () => {
  cluster = await RealCluster.start();
});
afterAll(async () => cluster.stop());

test('of twenty programs, a bad value reaches one, and a good one restarts each once', async ({ expect, onTestFinished }) => {
  const fleet = await Fleet.open(cluster, onTestFinished);
  fleet.run(20);
  await fleet.connected();
  const consul = async (query = ''): Promise<Response> =>
    fetch(`${cluster.node('n1').url}/v1/kv/${fleet.namespace}/v?raw${query}`, { headers: { 'x-consul-token': cluster.adminKey } });
  const blocked = consul(`&wait=280s&index=${(await consul()).headers.get('x-consul-index')}`);
  const changes: unknown[] = [];
  (await fleet.client.subscribe(fleet.namespace)).onChange(([change]) => changes.push(change?.entry?.value));

  const bad = await fleet.put('bad');
  expect([bad.code, bad.out]).toEqual([
    7,
    expect.stringMatching(/^stage 1 of 4: 1 of 20 instances\nrolled back: web-\d+ exited .*; 19 instances never saw it\n$/),
  ]);
  await until('the program has recovered', () => fleet.starts.includes('good bad good'));

  const good = await fleet.put('better', '--bake', '1s');
  expect([good.code, good.out.match(/\d+(?= of 20)/g)]).toEqual([0, ['1', '2', '10', '20']]);
  await until(
    'all have confirmed the publication',
    async () =>
      (await fleet.client.readers.list(fleet.namespace, { key: 'v' })).data.readers.filter(
        ({ name, revision }) => name.startsWith('web-') && revision === 2,
      ).length === 20,
  );
  expect(fleet.starts.toSorted()).toEqual(['good bad good better', ...Array.from({ length: 19 }, () => 'good better')]);
  expect([await fleet.revision(), changes, await (await blocked).text()]).toEqual([2, ['better'], 'better']);
});

test.concurrent('nginx keeps serving through a bad value, gets a good one, and loses a candidate when render stops', async ({
  expect,
  onTestFinished,
}) => {
  const tool = {
    name: 'nginx',
    version: '1.28',
    title: 'nginx',
    program: 'nginx',
    probe: '-v',
    variable: 'CONFMAN_TOOL_NGINX',
    advice: 'install nginx',
  };
  const nginx = join(
    must(
      await ensureTool({
        ...tool,
        folders: () => [...onPath(), '/usr/sbin'],
        ways: () => [...debian('nginx', 'usr/sbin'), ...condaForge()],
      }),
      'nginx is installed',
    ),
    'nginx',
  );
  const fleet = await Fleet.open(cluster, onTestFinished);
  const [port] = await freePorts(1);
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path tmp;`).join(' ');
  const config = (value: string): string =>
    `pid nginx.pid; events {} http { access_log off; ${paths} server { listen 127.0.0.1:${port}; return 200 ${value}; } }`;
  writeFileSync(join(fleet.folder, 'nginx.tpl'), config('{{ config.v }}'));
  writeFileSync(join(fleet.folder, 'nginx.conf'), config('good'));
  const flags = ['-p', fleet.folder, '-c', 'nginx.conf', '-e', 'stderr'];
  const server = spawn(nginx, [...flags, '-g', 'daemon off;'], { stdio: 'ignore' });
  onTestFinished(async () => void (server.kill() && (await once(server, 'exit'))));
  const serves = async (value: string): Promise<unknown> =>
    until(`nginx serves ${value}`, async () => (await (await fetch(`http://127.0.0.1:${port}/`)).text()) === value);
  await serves('good');
  const command = [nginx, ...flags].join(' ');
  fleet.spawn('render', [`nginx.tpl:nginx.conf:${command} -t && ${command} -s reload && touch reloaded`]);
  await fleet.connected();

  expect((await fleet.put('two words')).out).toContain('rolled back: web-0 failed to reload');
  await until('the published file was reloaded', () => existsSync(join(fleet.folder, 'reloaded')));
  await serves('good');
  expect([(await fleet.put('better', '--bake', '1s')).code, await fleet.revision()]).toEqual([0, 2]);
  await serves('better');
  await fleet.start('unproven', { bake: 'manual' });
  await serves('unproven');
  await fleet.stop(0);
  await serves('better');
});

test.concurrent.for([
  ['SIGKILL', 'rolled-back', 'silent'],
  ['SIGTERM', 'paused', 'left'],
] as const)('%s for the first instance during a bake of 1 s: %s', async ([signal, state, cause], { expect, onTestFinished }) => {
  const fleet = await Fleet.open(cluster, onTestFinished);
  fleet.run(2);
  await fleet.connected();
  await fleet.start('better', { bake: '1s' });
  await fleet.until(({ counts }) => counts.accepted === 1);
  await fleet.stop(fleet.starts.indexOf('good better'), signal);
  expect([await fleet.until(), fleet.starts.toSorted()]).toMatchObject([{ state, cause }, ['good', 'good better']]);
});

test.concurrent.for([
  ['false', '5s', 'timeout'],
  ['test "$V" = good || mkdir passed-once', '5m', 'rejected'],
] as const)('the health command "%s" rolls back', async ([command, timeout, cause], { expect, onTestFinished }) => {
  const fleet = await Fleet.open(cluster, onTestFinished);
  fleet.run(1, ['--health-command', command]);
  await fleet.connected();
  await fleet.start('sick', { bake: '1m', timeout });
  expect(await fleet.until()).toMatchObject({ state: 'rolled-back', cause });
  await until('the program has recovered', () => fleet.starts[0] === 'good sick good');
});

test.concurrent('a release without rollouts and --no-rollout see one change, at the end, and an unaffected program none', async ({
  expect,
  onTestFinished,
}) => {
  const previous = await buildOfCommit(PRE_RELEASE);
  onTestFinished(async () => previous.remove());
  const fleet = await Fleet.open(cluster, onTestFinished);
  fleet.run(1, [], join(dirname(previous.program), 'cli.mjs'));
  fleet.run(1, ['--no-rollout']);
  fleet.run(1, ['--only', 'other']);
  fleet.run(1);
  await until('all have started', () => fleet.members.every(({ output }) => output !== ''));
  await fleet.connected(2);
  await fleet.start('better', { stages: [100], bake: 'manual' });
  const rollout = await fleet.until(({ counts }) => counts.accepted === 1 && counts.unaffected === 1);
  expect(fleet.starts).toEqual(['good', 'good', '', 'good better']);
  await fleet.client.changeRequests.controlRollout(rollout, { id: rollout.id, action: 'advance' });
  await until('all have the value', () => fleet.starts.join() === 'good better,good better,,good better');
  expect(fleet.members[2]?.output).toBe('\n');
});
