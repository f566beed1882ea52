/**
 * Tests the section about Kubernetes in docs/operating/deployment.md, on processes that are started according to the manifests: `npm run
 * test:release -- kubernetes`.
 */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type NodeClient, createNodeClient } from '../../../lib/client/node/create-node-client.ts';
import { freePorts } from '../../../testing/harness/ports.ts';
import { until } from '../../../testing/harness/until.ts';
import { DEPLOY, documents, podProcess, type PodSpec, processOf, restoreCommands } from '../manifests.ts';

const ROOT = join(import.meta.dirname, '..', '..', '..');
const PODS = ['confman-0', 'confman-1', 'confman-2', 'confman-3'];

let folder = '';
let ca = '';
let key = '';
let ports: readonly number[] = [];
let client: NodeClient;
const running = new Map<string, ChildProcess>();
const outputs = new Map<string, string>();
const url = (pod: string): string => `https://localhost:${ports[PODS.indexOf(pod) * 2]}`;
const healthAddress = (pod: string): string => `127.0.0.1:${ports[PODS.length * 2 + PODS.indexOf(pod)]}`;
const volume = (pod: string): string => join(folder, 'volumes', pod);

/** Replaces DNS names and folders of the container by those of this machine. */
function localised(text: string): string {
  const named = PODS.reduce(
    (before, pod, at) =>
      before
        .replaceAll(`${pod}.confman-nodes:6100`, `localhost:${ports[at * 2]}`)
        .replaceAll(`${pod}.confman-nodes:6101`, `localhost:${ports[at * 2 + 1]}`),
    text.replaceAll(/\$NODES_DOMAIN|confman-nodes\.default\.svc/g, 'confman-nodes'),
  );
  return named.replaceAll('https://confman:6100', url('confman-0')).replaceAll('/etc/confman', join(folder, 'kubernetes', 'secrets'));
}

function startPod(pod: string): void {
  const { command, env } = podProcess(pod);
  const [program = '', ...args] = command.map(localised);
  const at = PODS.indexOf(pod);
  mkdirSync(volume(pod), { recursive: true });
  const listen = { CONFMAN_LISTEN: `127.0.0.1:${ports[at * 2]}`, CONFMAN_PEER_LISTEN: `127.0.0.1:${ports[at * 2 + 1]}` };
  const all = { ...Object.fromEntries(Object.entries(env).map(([name, value]) => [name, localised(value)])), ...listen };
  const child = spawn(program, args, {
    env: {
      PATH: [join(folder, 'bin'), process.env['PATH']].join(delimiter),
      CONFMAN_DATA: volume(pod),
      CONFMAN_WEB: 'false',
      CONFMAN_HEALTH_LISTEN: healthAddress(pod),
      ...all,
    } as unknown as NodeJS.ProcessEnv,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  child.stderr.on('data', (chunk: Buffer) => outputs.set(pod, (outputs.get(pod) ?? '') + chunk.toString()));
  running.set(pod, child);
}

async function stopPod(pod: string, signal: NodeJS.Signals = 'SIGTERM'): Promise<number | null> {
  const child = running.get(pod)!;
  running.delete(pod);
  if (child.exitCode !== null) return child.exitCode;
  const ended = once(child, 'exit') as Promise<[number | null]>;
  child.kill(signal);
  return (await ended)[0];
}

/** Sends the request of the startup probe. */
async function readiness(pod: string): Promise<string> {
  const curl = spawnSync('curl', ['-s', '--max-time', '2', `http://${healthAddress(pod)}/health/ready`], { encoding: 'utf8' });
  return Promise.resolve(curl.stdout);
}
const ready = async (pod: string): Promise<unknown> =>
  until(`${pod} is ready`, async () => (await readiness(pod)).includes('"status":"ready"'));

const confman = (...args: string[]) =>
  spawnSync(
    join(folder, 'bin', 'confman'),
    [...args, '--endpoint', url('confman-0'), '--ca', join(folder, 'kubernetes/secrets/ca.crt'), '--key', key],
    {
      encoding: 'utf8',
    },
  );

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'confman-pods-'));
  ports = await freePorts(PODS.length * 3);
  cpSync(join(DEPLOY, 'kubernetes'), join(folder, 'kubernetes'), { recursive: true, filter: (path) => !path.endsWith('/secrets') });
  const made = spawnSync('sh', [join(folder, 'kubernetes', 'make-secrets.sh')], { encoding: 'utf8' });
  if (made.status !== 0) throw new Error(made.stderr);
  ca = readFileSync(join(folder, 'kubernetes/secrets/ca.crt'), 'utf8');
  key = readFileSync(join(folder, 'kubernetes/secrets/admin-key'), 'utf8').trim();
  mkdirSync(join(folder, 'bin'));
  writeFileSync(join(folder, 'bin', 'confman'), `#!/bin/sh\nexec "${process.execPath}" "${join(ROOT, 'dist', 'cli.mjs')}" "$@"\n`);
  chmodSync(join(folder, 'bin', 'confman'), 0o755);
  for (const pod of PODS.slice(0, 3)) startPod(pod);
  await Promise.all(PODS.slice(0, 3).map(ready));
  client = createNodeClient({ endpoints: PODS.slice(0, 3).map(url), key, ca });
});
afterAll(async () => {
  await client.close();
  await Promise.all([...running.keys()].map(async (pod) => stopPod(pod)));
  rmSync(folder, { recursive: true, force: true });
});

test('a rolling update costs no write', async () => {
  const stop = new AbortController();
  let written = 0;
  const load = (async () => {
    while (!stop.signal.aborted) await client.client.config.put('load', 'counter', { value: String((written += 1)), type: 'number' });
  })();
  for (const pod of ['confman-2', 'confman-1', 'confman-0']) {
    expect(await stopPod(pod)).toBe(0);
    startPod(pod);
    await ready(pod);
  }
  stop.abort();
  await load;
  const { data } = await client.client.config.get('load', 'counter', { consistency: 'linearizable' });
  expect(Number(data.value)).toBe(written);
});

test('the CronJob saves a backup with a backup-only key, and the metric shows it', () => {
  interface Job {
    spec: { jobTemplate: { spec: { template: { spec: { containers: [{ args: string[]; env: { name: string; value: string }[] }] } } } } };
  }
  const [{ args, env }] = (documents('kubernetes-backup/backup.yaml')[1] as Job).spec.jobTemplate.spec.template.spec.containers;
  writeFileSync(localised('/etc/confman/backup-key'), confman('keys', 'create', 'backups', '--backup-only').stdout, { mode: 0o440 });
  const backups = volume('backups');
  mkdirSync(backups);
  const lastBackup = (): number => {
    const curl = ['-s', '--cacert', localised('/etc/confman/ca.crt'), '-H', `X-Api-Key: ${key}`, `${url('confman-0')}/metrics`];
    return Number(/^confman_backup_last_success_timestamp_seconds (\d+)$/m.exec(spawnSync('curl', curl, { encoding: 'utf8' }).stdout)?.[1]);
  };
  expect(lastBackup()).toBe(0);
  const job = spawnSync(
    join(folder, 'bin', 'confman'),
    args.map((arg) => (arg === '/backups' ? backups : arg)),
    {
      env: Object.fromEntries(env.map(({ name, value }) => [name, value === '/tmp' ? folder : localised(value)])) as NodeJS.ProcessEnv,
      encoding: 'utf8',
    },
  );
  expect(job).toMatchObject({ status: 0, stderr: '' });
  expect(readdirSync(backups).map((name) => confman('verify-backup', join(backups, name)).status)).toEqual([0]);
  expect(lastBackup()).toBeGreaterThan(0);
});

test('a pod whose volume is lost says so, and comes back once it is replaced', async () => {
  await stopPod('confman-2', 'SIGKILL');
  rmSync(volume('confman-2'), { recursive: true });
  startPod('confman-2');
  await until('it says that its disk was wiped', () => outputs.get('confman-2')?.includes('wiped-node'));
  await expect.poll(async () => readiness('confman-2')).toContain('wiped-node');
  const replaced = confman('members', 'replace', 'confman-2', '--yes');
  expect(replaced, replaced.stderr).toMatchObject({ status: 0 });
  await ready('confman-2');
});

test('a fourth pod is no member until it is added, and leaves before the set shrinks', async () => {
  startPod('confman-3');
  await until('it says what it waits for', () => outputs.get('confman-3')?.includes('not a member of this cluster yet'));
  const address = (port: number): string => `localhost:${ports[6 + port]}`;
  const added = confman('members', 'add', 'confman-3', '--peer', address(1), '--url', `https://${address(0)}`);
  expect(added, added.stderr).toMatchObject({ status: 0 });
  await ready('confman-3');
  const removed = confman('members', 'rm', 'confman-3', '--yes');
  expect(removed, removed.stderr).toMatchObject({ status: 0 });
  const removedPod = running.get('confman-3')!;
  await until('it ends by itself', () => removedPod.exitCode !== null);
  expect(removedPod.exitCode).toBe(6);
});

test("the manual's steps restore a backup after all volumes are lost", async () => {
  const [file = ''] = readdirSync(volume('backups'));
  expect(confman('put', 'load', 'later', 'lost').status).toBe(0);
  const counter = confman('get', 'load', 'counter').stdout;
  await Promise.all([...running.keys()].map(async (pod) => stopPod(pod)));
  for (const pod of PODS) rmSync(volume(pod), { recursive: true });
  mkdirSync(join(volume('confman-0'), 'lost+found'), { recursive: true });
  const { env } = processOf((documents('kubernetes/restore.yaml')[1] as { spec: PodSpec }).spec.containers[0], 'confman-restore');
  const inPod = Object.fromEntries(Object.entries(env).map(([name, value]) => [name, localised(value)])) as NodeJS.ProcessEnv;
  const paths: Readonly<Record<string, string>> = {
    '/backups/FILE': join(volume('backups'), file),
    '/var/lib/confman': volume('confman-0'),
  };

  /** Does what a command does to processes. `kubernetes-helm.test.ts` runs those of kubectl on an API server. */
  const follow = async (words: readonly string[]): Promise<void> => {
    const args = words.map((word) => paths[word] ?? localised(word.replace('.confman.svc', '.default.svc')));
    const succeeded = { status: 0 };
    if (words[0] === 'confman') expect(confman(...args.slice(1))).toMatchObject(succeeded);
    else if (words.includes('restore-backup'))
      expect(
        spawnSync(join(folder, 'bin', 'confman'), args.slice(args.indexOf('restore-backup')), { env: inPod, encoding: 'utf8' }),
      ).toMatchObject(succeeded);
    else if (words.includes('scale')) for (const pod of PODS.slice(running.size, Number(words.at(-1)))) startPod(pod);
    else if (words.includes('rollout')) await Promise.all([...running.keys()].map(ready));
  };
  for (const words of restoreCommands()) await follow(words);

  await until('the third node votes', () => confman('status').stdout.includes('is healthy; tolerates 1 node failure'));
  await stopPod('confman-1');
  expect(confman('get', 'load', 'counter')).toMatchObject({ status: 0, stdout: counter });
  expect(confman('get', 'load', 'later').status).not.toBe(0);
  await until('two of three nodes accept a write', () => confman('put', 'load', 'later', 'kept').status === 0);
});
