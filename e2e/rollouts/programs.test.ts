/** Rollouts to real programs under `run` and `render`. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, test } from 'vitest';
import { BATCH_OPERATIONS_MAX as FULL } from '../../lib/contract/batch-limits.ts';
import { must } from '../../lib/kernel/assert.ts';
import { shellWord } from '../../lib/kernel/shell-word.ts';
import { condaForge, debian, ensureTool, onPath } from '../../scripts/tools.mjs';
import { RealCluster } from '../cluster/cluster.ts';
import { freePorts } from '../../testing/harness/ports.ts';
import { until, untilSettled } from '../../testing/harness/until.ts';
import { patternOf, stepsOf } from '../packages/console-blocks.ts';
import { Deployment } from './deployment.ts';
import { CLI, Fleet } from './fleet.ts';
import { RUN, puts } from './full-batch.ts';
import { Pod } from './pod.ts';

let cluster: RealCluster;
beforeAll(async () => {
  cluster = await RealCluster.start({ nodes: 1 });
});
afterAll(async () => cluster.stop());

test.concurrent('a paced write of a full batch stops at the first crash, and its fix goes on', async ({ expect, onTestFinished }) => {
  const fleet = await Fleet.open(cluster, onTestFinished, 'K0');
  const { client, namespace } = fleet;
  await client.config.batch(namespace, puts('good'));
  await client.policies.put(namespace, { rollout: { paceWrites: true } });
  for (const _ of [0, 1]) fleet.spawn('run', RUN);
  await until('both have confirmed their values', async () => {
    const { readers } = (await client.readers.list(namespace, { key: 'K0' })).data;
    return readers.filter(({ revision }) => revision === 2).length === 2;
  });
  await client.config.batch(namespace, puts('bad'));
  await until('one has exited, and the other waits', async () => {
    const { counts, exits } = (await client.restarts.status({ namespace })).data;
    return counts.waiting === 1 && exits !== undefined;
  });
  expect(fleet.starts.filter((starts) => starts.includes('bad'))).toHaveLength(1);
  await client.config.put(namespace, `K${FULL - 1}`, { value: 'fixed' });
  fleet.spawn('run', RUN);
  await until('it has the fix', () => fleet.starts.includes(`${FULL} good ${FULL - 1} bad 1 fixed`));
});

async function findNginx(): Promise<string> {
  const tool = { name: 'nginx', version: '1.28', title: 'nginx', program: 'nginx', probe: '-v', variable: 'CONFMAN_TOOL_NGINX' };
  const ways = () => [...debian('nginx', 'usr/sbin'), ...condaForge()];
  const folder = await ensureTool({ ...tool, advice: 'install nginx', folders: () => [...onPath(), '/usr/sbin'], ways });
  return join(must(folder, 'nginx is installed'), 'nginx');
}

const NGINX_PATHS = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path tmp;`).join(' ');

test.concurrent('nginx keeps serving through a bad value, gets a good one, and loses a candidate when render stops', async ({
  expect,
  onTestFinished,
}) => {
  const nginx = await findNginx();
  const fleet = await Fleet.open(cluster, onTestFinished);
  const [port] = await freePorts(1);
  const config = (value: string): string =>
    `pid nginx.pid; events {} http { access_log off; ${NGINX_PATHS} server { listen 127.0.0.1:${port}; return 200 ${value}; } }`;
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
  const consul = async (query = ''): Promise<Response> =>
    fetch(`${cluster.node('n1').url}/v1/kv/${fleet.namespace}/v?raw${query}`, { headers: { 'x-consul-token': cluster.adminKey } });
  const blocked = consul(`&wait=280s&index=${(await consul()).headers.get('x-consul-index')}`);
  const changes: unknown[] = [];
  (await fleet.client.subscribe(fleet.namespace)).onChange(([change]) => changes.push(change?.entry?.value));

  expect((await fleet.put('two words')).out).toContain('rolled back: web-0 failed to reload');
  await until('the published file was reloaded', () => existsSync(join(fleet.folder, 'reloaded')));
  await serves('good');
  expect([(await fleet.put('better', '--bake', '1s')).code, await fleet.revision()]).toEqual([0, 2]);
  await serves('better');
  await fleet.start('unproven', { bake: 'manual' });
  await serves('unproven');
  await fleet.stop(0);
  await serves('better');
  // Other readers have seen only the publication.
  expect([changes, await (await blocked).text()]).toEqual([['better'], 'better']);
});

test.concurrent('the nginx example of the guide works as printed', async ({ expect, onTestFinished }) => {
  const page = 'docs/guides/render.md';
  const nginx = await findNginx();
  const { folder, env: cliEnv } = await Fleet.open(cluster, onTestFinished);
  const [port] = await freePorts(1);
  const [, template] = /^```nginx\n(.*?)^```/ms.exec(readFileSync(join(import.meta.dirname, '..', '..', page), 'utf8')) ?? [];
  writeFileSync(join(folder, 'nginx.conf.liquid'), must(template, 'the guide has a template'));
  writeFileSync(join(folder, 'confman'), `#!/bin/sh\nexec ${shellWord(process.execPath)} ${shellWord(CLI)} "$@"\n`, { mode: 0o755 });
  const env: Record<string, string> = { ...cliEnv, PATH: `${folder}:${dirname(nginx)}:${cliEnv['PATH']}` };
  const options = { cwd: folder, env: env as NodeJS.ProcessEnv };
  const shell = async (line: string): Promise<string> =>
    (await text(spawn('sh', ['-c', `exec 2>&1; ${line}`], { ...options, stdio: ['ignore', 'pipe', 'ignore'] }).stdout)).trimEnd();

  for (const { command, output } of stepsOf(page)) {
    if (command.startsWith('export PORT=')) env['PORT'] = String(port);
    else if (command.endsWith('&')) {
      const child = spawn('sh', ['-c', `exec ${command.slice(0, -1)}`], { ...options, stdio: 'ignore' });
      onTestFinished(async () => void (child.kill() && (await once(child, 'exit'))));
    } else if (/^(?:grep|confman clients) /.test(command)) {
      // These show what `render` does in the background.
      await untilSettled(`$ ${command}`, async () => {
        const printed = await shell(command);
        if (!patternOf(output).test(printed)) throw new Error(printed);
        return true;
      });
    } else expect(await shell(command), `$ ${command}`).toMatch(patternOf(output));
  }
  const [loaded] = /\/loaded\/\w+/.exec(readFileSync(join(folder, 'nginx.conf'), 'utf8')) ?? [];
  await until('nginx serves the last valid file', async () => (await fetch(`http://127.0.0.1:${port}${loaded}`)).status === 204);
});

test.concurrent.for([
  ['is rolled back if the check proves the reload', true],
  ['is published with a warning if nothing does', false],
] as const)('a file that nginx ignores %s', async ([, isChecked], { expect, onTestFinished }) => {
  const nginx = await findNginx();
  const web = await Deployment.open(cluster, onTestFinished);
  const { fleet } = web;
  const [port] = await freePorts(1);
  const url = `http://127.0.0.1:${port}/`;
  const locations =
    'location = /loaded/{{ checksum }} { return 204; } location = / { return 200 {{ config.v }}; } location / { return 404; }';
  const server = `server { listen 127.0.0.1:${port}; ${locations} }`;
  writeFileSync(join(fleet.folder, 'nginx.tpl'), `pid nginx.pid; events {} http { access_log off; ${NGINX_PATHS} ${server} }`);
  const check = isChecked ? ['--health-http', `${url}loaded/$RENDERED_CHECKSUM`] : [];
  const flags = ['--template', 'nginx.tpl:nginx.conf', '--signal', 'HUP', '--min-uptime', '1s', '--only', 'none', ...check];
  const command = [nginx, '-p', fleet.folder, '-c', 'nginx.conf', '-e', 'stderr', '-g', 'daemon off;'];
  const args = [CLI, 'run', '-n', fleet.namespace, ...flags, '--', ...command];
  const pod = new Pod({ args, cwd: fleet.folder, env: fleet.env, url, livenessUrl: url });
  web.pods.push(pod);
  await web.serve('good');
  await fleet.connected(1);
  const { code, out } = await fleet.put('two words', '--bake', '1s', ...(isChecked ? ['--accept-timeout', '5s'] : []));
  expect([code, out]).toEqual(isChecked ? [7, expect.stringContaining('404')] : [0, expect.stringContaining('no health check')]);
  await web.serve('good');
  expect([/nothing verifies/.test(pod.stderr), pod.exits]).toEqual([!isChecked, 0]);
});

test.concurrent.for([
  ['test "$V" = good', '5s', 'timeout'],
  ['test "$V" = good || mkdir passed-once', '5m', 'rejected'],
] as const)('the health command "%s" rolls back', async ([command, timeout, cause], { expect, onTestFinished }) => {
  const fleet = await Fleet.open(cluster, onTestFinished);
  fleet.run(1, ['--health-command', command]);
  await fleet.connected();
  await fleet.start('sick', { bake: '1m', timeout });
  expect(await fleet.until()).toMatchObject({ state: 'rolled-back', cause });
  await until('the program has recovered', () => fleet.starts[0] === 'good sick good');
});

test.concurrent('--no-rollout sees one change, at the end, and an unaffected program none', async ({ expect, onTestFinished }) => {
  const fleet = await Fleet.open(cluster, onTestFinished);
  fleet.run(1, ['--no-rollout']);
  fleet.run(1, ['--only', 'other']);
  fleet.run(1);
  await until('all have started', () => fleet.members.every(({ output }) => output !== ''));
  await fleet.connected(2);
  await fleet.start('better', { stages: [100], bake: 'manual' });
  const rollout = await fleet.until(({ counts }) => counts.accepted === 1 && counts.unaffected === 1);
  expect(fleet.starts).toEqual(['good', '', 'good better']);
  await fleet.client.changeRequests.controlRollout(rollout, { id: rollout.id, action: 'advance' });
  await until('all have the value', () => fleet.starts.join() === 'good better,,good better');
  expect(fleet.members[1]?.output).toBe('\n');
});

test.concurrent('a process that reads a source directly and through a consumer counts once', async ({ expect, onTestFinished }) => {
  const consumer = await Fleet.open(cluster, onTestFinished);
  const source = await Fleet.open(cluster, onTestFinished, 'broker');
  const paced = { rollout: { paceWrites: true } };
  await source.client.policies.put(source.namespace, { ...paced, sharedWith: [consumer.namespace] });
  await consumer.client.policies.put(consumer.namespace, { ...paced, inherits: [source.namespace] });
  source.run(2, ['-n', consumer.namespace]);
  await consumer.confirmed(2);
  const refused = await source.put('b1', '--min-instances', '4', '--detach');
  expect([refused.code, refused.err]).toEqual([4, expect.stringContaining('2 instances can take part')]);
  expect((await source.put('b1', '--min-instances', '2', '--bake', '1s')).code).toBe(0);
});
