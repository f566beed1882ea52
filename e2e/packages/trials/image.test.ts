/**
 * Builds the container image, and runs it without a daemon: `npm run test:release -- image`. This needs root, and `buildah` and
 * `debootstrap` from Debian. `CONFMAN_IMAGES=DIR` keeps the images in a folder, so that the next run builds only what has changed.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { chownSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { freePorts } from '../../../testing/harness/ports.ts';
import { rawRequest } from '../../cluster/http.ts';
import { until } from '../../../testing/harness/until.ts';
import { Console } from '../console.ts';
import { makeBase, must } from './base-image.ts';

const ROOT = join(import.meta.dirname, '..', '..', '..');
const DOCKERFILE = join(ROOT, 'deploy', 'Dockerfile');
const IMAGE = 'confman';
const NODES = ['n1', 'n2', 'n3'];
/** Id of the user in the image. */
const USER = 10_001;

const folder = mkdtempSync(join(tmpdir(), 'confman-image-'));
const imageCache = process.env['CONFMAN_IMAGES'];
const images = ['--root', join(imageCache ?? folder, 'images'), '--runroot', join(folder, 'run'), '--storage-driver', 'vfs'];
const key = `confman_${randomBytes(24).toString('hex')}`;
const secret = randomBytes(24).toString('hex');
const running: ChildProcess[] = [];
let ports: readonly number[] = [];
const url = (node: string): string => `http://127.0.0.1:${ports[NODES.indexOf(node) * 2]}`;

function buildah(...args: string[]): string {
  return must('buildah', [...images, ...args]);
}

interface Config {
  readonly User: string;
  readonly Entrypoint: readonly string[];
  readonly Cmd: readonly string[];
  readonly Healthcheck: { readonly Test: readonly string[] };
}
const config = (): Config => (JSON.parse(buildah('inspect', '--type', 'image', IMAGE)) as { Docker: { config: Config } }).Docker.config;

function settings(node: string): Record<string, string> {
  const at = NODES.indexOf(node) * 2;
  return {
    CONFMAN_ID: node,
    CONFMAN_LISTEN: `127.0.0.1:${ports[at]}`,
    CONFMAN_PEER_LISTEN: `127.0.0.1:${ports[at + 1]}`,
    CONFMAN_INITIAL_CLUSTER: NODES.map((id, index) => `${id}=127.0.0.1:${ports[index * 2 + 1]}`).join(','),
    CONFMAN_CLUSTER_SECRET: secret,
    CONFMAN_ADMIN_KEY: key,
  };
}

/**
 * Returns arguments that run a command in the container of a node in the same way as `docker run --read-only --tmpfs /tmp`. Only the node's
 * data is writable.
 */
function inContainer(node: string, command: readonly string[]): readonly string[] {
  const root = buildah('mount', node).trim();
  const mounts = ['usr', 'opt', 'etc', 'var'].flatMap((part) => ['--volume', `${join(root, part)}:/${part}:ro`]);
  const variables = Object.entries(settings(node)).flatMap(([name, value]) => ['--env', `${name}=${value}`]);
  const data = join(folder, 'volumes', node);
  return [
    ...images,
    'run',
    '--isolation',
    'chroot',
    ...mounts,
    '--volume',
    `${data}:/var/lib/confman`,
    ...variables,
    node,
    '--',
    ...command,
  ];
}

/** Returns the processes that a process has started, directly or indirectly. */
function startedBy(pid: number): readonly number[] {
  const threads = existsSync(`/proc/${pid}/task`) ? readdirSync(`/proc/${pid}/task`) : [];
  const children = threads.flatMap((thread) => readFileSync(`/proc/${pid}/task/${thread}/children`, 'utf8').trim().split(' '));
  return children.filter((child) => child !== '').flatMap((child) => [Number(child), ...startedBy(Number(child))]);
}

/** Ends a container like `docker stop`. `buildah` itself would only kill the first process, and the node would continue to run. */
async function end(container: ChildProcess): Promise<void> {
  if (container.exitCode !== null || container.pid === undefined) return;
  const ended = once(container, 'exit');
  const first = startedBy(container.pid).find((pid) => readFileSync(`/proc/${pid}/cmdline`, 'utf8').startsWith('/usr/bin/tini\0'));
  if (first === undefined) container.kill();
  else process.kill(first, 'SIGTERM');
  await ended;
}

beforeAll(async () => {
  const base = /^FROM (\S+)$/m.exec(readFileSync(DOCKERFILE, 'utf8'))?.[1] ?? '';
  if (!buildah('images', '--format', '{{.Name}}:{{.Tag}}').includes(base)) await makeBase(base, buildah, join(folder, 'base'));
  buildah('bud', '--layers', '--isolation', 'chroot', '--format', 'docker', '--pull-never', '--file', DOCKERFILE, '--tag', IMAGE, ROOT);
  ports = await freePorts(NODES.length * 2);
  for (const node of NODES) {
    buildah('from', '--pull-never', '--name', node, IMAGE);
    mkdirSync(join(folder, 'volumes', node), { recursive: true });
    chownSync(join(folder, 'volumes', node), USER, USER);
    const { Entrypoint, Cmd } = config();
    running.push(spawn('buildah', inContainer(node, [...Entrypoint, ...Cmd]), { stdio: ['ignore', 'inherit', 'inherit'] }));
  }
  await Promise.all(
    NODES.map(async (node) => until(`${node} is ready`, async () => (await rawRequest(`${url(node)}/health/ready`)).status === 200)),
  );
});
afterAll(async () => {
  await Promise.all(running.map(end));
  buildah('rm', '--all');
  rmSync(folder, { recursive: true, force: true });
});

test('is a node and the command line in one, with a numeric user id', () => {
  expect(config()).toMatchObject({ User: String(USER), Entrypoint: ['tini', '--', 'confman'], Cmd: ['node'] });
  expect(must('buildah', inContainer('n1', ['tini', '--', 'confman', '--version']))).toMatch(/^\d+\.\d+\.\d+/);
  expect(must('buildah', inContainer('n1', ['id', '-u']))).toBe(`${USER}\n`);
});

test('three of them form a cluster, on a root that cannot be written: a write on one is read on another', async () => {
  const path = '/api/v1/namespaces/shop/config/greeting';
  const written = await rawRequest(`${url('n1')}${path}`, { method: 'PUT', headers: { 'x-api-key': key }, body: { value: 'hello' } });
  expect(written.status).toBe(201);
  const read = await rawRequest(`${url('n3')}${path}`, { headers: { 'x-api-key': key, 'x-confman-min-version': written.token } });
  expect(read.json).toMatchObject({ value: 'hello' });
  expect(() => must('buildah', inContainer('n1', ['touch', '/opt/confman/package.json']))).toThrow(/Read-only|denied/);
});

test('shows every page of the console', async () => {
  const root = buildah('mount', 'n2').trim();
  const pages = await (await Console.signIn(url('n2'), key)).openAll(join(root, 'opt', 'confman'));
  expect(Object.entries(pages).filter(([, fault]) => fault !== '')).toEqual([]);
});

test('works under another user id as a node, as an agent and with run', async () => {
  buildah('from', '--pull-never', '--name', 'other', IMAGE);
  const [api, peer, agent] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  const variables = [`CONFMAN_ENDPOINT=http://${api}`, `CONFMAN_KEY=${key}`, `CONFMAN_ADMIN_KEY=${key}`].flatMap((one) => ['--env', one]);
  const asOther = [...images, 'run', '--isolation', 'chroot', '--user', '1000:1000', ...variables, 'other', '--'];
  const confman = (line: string): readonly string[] => [...asOther, ...config().Entrypoint, ...line.split(' ')];
  const start = async (line: string, address: string): Promise<void> => {
    running.push(spawn('buildah', confman(`${line} --listen ${address}`), { stdio: ['ignore', 'inherit', 'inherit'] }));
    await until(`${line} is ready`, async () => (await rawRequest(`http://${address}/health/ready`)).status === 200);
  };
  await start(`node --peer-listen ${peer}`, api!);
  must('buildah', confman('put shop greeting hello'));
  expect(must('buildah', confman('run -n shop -- printenv GREETING'))).toBe('hello\n');
  expect(must('buildah', [...asOther, 'ls', '/var/lib/confman-cli/confman'])).toContain('tokens.json');
  await start('agent -n shop --health-command true', agent!);
  must('buildah', [...asOther, ...config().Healthcheck.Test.slice(1), String(running.at(-1)!.pid)]);
});

test('reports by its health check whether the process responds', async () => {
  // These containers share the machine's process ids, so their main process is not the first.
  const check = [...config().Healthcheck.Test.slice(1), String(running[2]!.pid)];
  expect(must('buildah', inContainer('n3', check))).toBe('');
  await end(running[2]!);
  expect(() => must('buildah', inContainer('n3', check))).toThrow('ended with 1');
});
