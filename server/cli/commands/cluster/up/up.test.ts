import { type ChildProcess, spawn } from 'node:child_process';
import {
  closeSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { freeClusterPort } from '../../../../../testing/harness/ports.ts';
import { until } from '../../../../../testing/harness/until.ts';
import { builtPrograms } from '../../../testing/built-cli.ts';
import { nodeProgram } from './testing/fake-node.ts';
import { type CliResult, TestWorkspace } from '../../../testing/test-io.ts';
import { Child } from './child.ts';
import { resolveShape } from './cluster-file.ts';

let workspace: TestWorkspace;
let port = 0;
beforeEach(async () => {
  workspace = new TestWorkspace();
  writeFileSync(join(workspace.programs, 'node.mjs'), nodeProgram);
  port = await freeClusterPort();
});
afterEach(() => {
  workspace.remove();
});

interface Ready {
  readonly ready: boolean;
  readonly adminKey: string;
  readonly nodes: readonly {
    readonly id: string;
    readonly url: string;
    readonly peer: string;
    readonly pid: number;
    readonly data: string;
  }[];
}

const log = (id: string): string => readFileSync(join(workspace.cwd, 'data', id, 'node.log'), 'utf8');

interface Started {
  /** Output of `up` when every node was ready. */
  readonly ready: Promise<string>;
  readonly ended: Promise<CliResult>;
  readonly interrupt: () => void;
}

function up(argv: readonly string[], env: Readonly<Record<string, string>> = {}): Started {
  const controller = new AbortController();
  let onOutput: (stdout: string) => void = () => undefined;
  const ready = new Promise<string>((resolve) => {
    onOutput = resolve;
  });
  const ended = workspace.run(['up', '--data', 'data', '--port', String(port), ...argv], { env, interrupted: controller.signal, onOutput });
  return {
    ready,
    ended,
    interrupt: () => {
      controller.abort();
    },
  };
}

async function startAndStop(argv: readonly string[], env: Readonly<Record<string, string>> = {}): Promise<CliResult> {
  const { ready, ended, interrupt } = up(argv, env);
  await Promise.race([ready, ended]);
  interrupt();
  return ended;
}

function alive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}

describe('up', () => {
  test('lets only the node of a new cluster skip the wait for members', async () => {
    for (let start = 0; start < 2; start += 1) expect((await startAndStop(['--nodes', '1'])).code).toBe(0);
    expect([log('n1').split('--initial-cluster').length - 1, log('n1').split('--form-alone-after 0s').length - 1]).toEqual([2, 1]);
  });

  test('starts nodes as processes of their own, says so in one line, and stops them all', async () => {
    const { code, stdout } = await startAndStop(['--json']);
    expect(code).toBe(0);
    expect(stdout.trimEnd().split('\n')).toHaveLength(1);
    const { adminKey, nodes, ready } = JSON.parse(stdout) as Ready;
    expect(ready).toBe(true);
    expect(adminKey).toMatch(/^confman_[A-Za-z0-9_-]{43}$/);
    expect(nodes.map(({ id, url, peer, data }) => [id, url, peer, data])).toEqual([
      ['n1', `http://127.0.0.1:${port}`, `127.0.0.1:${port + 1}`, join(workspace.cwd, 'data', 'n1')],
      ['n2', `http://127.0.0.1:${port + 100}`, `127.0.0.1:${port + 101}`, join(workspace.cwd, 'data', 'n2')],
      ['n3', `http://127.0.0.1:${port + 200}`, `127.0.0.1:${port + 201}`, join(workspace.cwd, 'data', 'n3')],
    ]);
    expect(new Set(nodes.map(({ pid }) => pid)).size).toBe(3);
    for (const { id, pid } of nodes) {
      expect(alive(pid)).toBe(false);
      expect(log(id)).toContain('stop signal');
      expect(log(id)).toContain(`--initial-cluster n1=127.0.0.1:${port + 1},n2=127.0.0.1:${port + 101},n3=127.0.0.1:${port + 201}`);
    }
    expect(statSync(join(workspace.cwd, 'data', 'admin-key')).mode & 0o777).toBe(0o600);
    expect(statSync(join(workspace.cwd, 'data', 'cluster-secret')).mode & 0o777).toBe(0o600);
    expect(log('n1')).toContain(readFileSync(join(workspace.cwd, 'data', 'cluster-secret'), 'utf8').trim());
  });

  test.each(['variable', 'settings file'])('gives each node a health port of its own and the password file, from a %s', async (source) => {
    const [password, settings] = [join(workspace.cwd, 'password'), join(workspace.cwd, 'settings.json')];
    const health = `127.0.0.1:${port + 2}`;
    writeFileSync(password, 'secret');
    writeFileSync(settings, JSON.stringify({ healthListen: health, logPasswordFile: password }));
    const variables = { CONFMAN_HEALTH_LISTEN: health, CONFMAN_LOG_PASSWORD_FILE: password };
    await startAndStop(['--nodes', '2'], source === 'variable' ? variables : { CONFMAN_CONFIG: settings });
    expect.soft(log('n1')).toContain(`--health-listen ${health}`);
    expect.soft(log('n2')).toContain(`--health-listen 127.0.0.1:${port + 102}`);
    expect.soft(log('n2')).toContain(`--log-password-file ${password}`);
  });

  test('does not pass on a password file that is one of its own descriptors', async () => {
    writeFileSync(join(workspace.cwd, 'password'), 'secret');
    const descriptor = openSync(join(workspace.cwd, 'password'), 'r');
    const { code } = await startAndStop(['--nodes', '1'], { CONFMAN_LOG_PASSWORD_FILE: `/dev/fd/${descriptor}` });
    closeSync(descriptor);
    expect(code).toBe(0);
    expect(log('n1')).not.toContain('--log-password-file');
  });

  test('keeps its key, and prints it with the addresses at every start', async () => {
    const first = await startAndStop(['--nodes', '1']);
    const second = await startAndStop([]);
    const key = readFileSync(join(workspace.cwd, 'data', 'admin-key'), 'utf8').trim();
    for (const { stdout } of [first, second]) {
      expect(stdout).toContain(key);
      expect(stdout).toContain('/sign-in#link=once');
      expect(stdout).toContain(`n1  http://127.0.0.1:${port}`);
      expect(stdout).not.toContain('n2  http');
    }
    const other = await startAndStop([], { CONFMAN_ADMIN_KEY: 'confman_another-key-0123456789' });
    expect(other.stdout).toContain(key);
    expect(other.stderr).toContain('the one given now is not used');
  });

  test('names the port that is taken', async () => {
    const holder = createServer();
    await new Promise<void>((resolve) => {
      holder.listen(port + 101, '127.0.0.1', resolve);
    });
    const ended = await up([]).ended;
    expect(ended.code).toBe(1);
    expect(ended.stderr).toContain(`port ${port + 101} is taken`);
    expect(existsSync(join(workspace.cwd, 'data'))).toBe(false);
    await new Promise((resolve) => holder.close(resolve));
  });

  test('passes its settings file on to the nodes', async () => {
    const file = join(workspace.cwd, 'up.yaml');
    writeFileSync(file, 'nodes: 1\nmax-value-bytes: 2MiB\n');
    expect((await startAndStop(['--config', file], { CONFMAN_CONFIG: 'other.yaml' })).stdout).toContain('1 node,');
    expect(log('n1')).toContain(`settings ${file}`);
  });

  test('leaves the data of a node alone that was started by itself', async () => {
    mkdirSync(join(workspace.cwd, 'data', 'n1'), { recursive: true });
    writeFileSync(join(workspace.cwd, 'data', 'n1', 'identity.json'), '{}');
    const ended = await up([]).ended;
    expect(ended.code).toBe(2);
    expect(ended.stderr).toContain('n1 is the data of a node that');
    expect(readdirSync(join(workspace.cwd, 'data'))).toEqual(['n1']);
  });

  test('says which node could not start, with the end of its log, and stops the others', async () => {
    const ended = await up(['--json'], { TEST_DIE: 'n2' }).ended;
    expect(ended.code).toBe(1);
    expect(ended.stdout).toBe('');
    expect(ended.stderr).toContain('n2 ended with status 3 before it was ready');
    expect(ended.stderr).toContain('cannot start: n2');
  });

  test('reports a node that dies, leaves it dead, and ends when none is left', async () => {
    const { ready, ended: ending } = up(['--nodes', '2', '--json']);
    for (const { pid } of (JSON.parse(await ready) as Ready).nodes) process.kill(pid, 'SIGKILL');
    const ended = await ending;
    expect(ended.code).toBe(1);
    expect(ended.stderr).toContain('was ended by SIGKILL; 1 of 2 nodes are running. It is not restarted');
    expect(ended.stderr).toContain('no node is running any more');
  });

  test('never leaves a node behind, even when it is killed itself', async () => {
    const program = join(workspace.programs, 'cli.mjs');
    // The shipped program is copied beside the node of this test, because it looks for nodes in its own directory.
    copyFileSync(join(builtPrograms, 'cli.mjs'), program);
    for (const chunk of readdirSync(builtPrograms).filter((name) => /^chunk-.*\.mjs$/.test(name)))
      symlinkSync(join(builtPrograms, chunk), join(workspace.programs, chunk));
    const parent = spawn(process.execPath, [program, 'up', '--data', join(workspace.cwd, 'data'), '--port', String(port), '--json'], {
      cwd: workspace.cwd,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const { nodes } = JSON.parse(await firstLine(parent)) as Ready;
    expect(nodes.map(({ pid }) => alive(pid))).toEqual([true, true, true]);
    parent.kill('SIGKILL');
    await until('the nodes have ended', () => nodes.every(({ pid }) => !alive(pid)), { timeoutMs: Infinity, intervalMs: 10 });
    expect(nodes.map(({ id }) => log(id).includes('stop input'))).toEqual([true, true, true]);
  });

  test('forces a node that does not stop', async () => {
    const node = { id: 'n1', port, peerPort: port + 1, url: `http://127.0.0.1:${port}`, peer: '', data: join(workspace.cwd, 'n1') };
    const child = Child.start({
      node,
      program: join(workspace.programs, 'node.mjs'),
      args: ['--id', 'n1', '--listen', `127.0.0.1:${port}`],
      env: { ...process.env, TEST_STUBBORN: 'n1' },
      cwd: workspace.cwd,
    });
    await until('the node has logged its start', () => child.logTail().includes('up '), { timeoutMs: Infinity, intervalMs: 10 });
    expect(await child.stop(50)).toBe(true);
    expect(child.exit).toEqual({ code: null, signal: 'SIGKILL' });
    expect(await child.stop(50)).toBe(false);
  });
});

describe('the shape of an existing cluster', () => {
  test('does not change by a flag', () => {
    const nothing = { nodes: null, port: null, log: [] };
    const directory = join(workspace.cwd, 'kept');
    mkdirSync(directory);
    writeFileSync(join(directory, 'cluster.json'), JSON.stringify({ port: 7100, nodes: [{ id: 'n1', url: 'http://127.0.0.1:7100' }] }));
    expect(resolveShape(directory, nothing)).toEqual({ nodes: 1, port: 7100, log: [], exists: true });
    expect(() => resolveShape(directory, { ...nothing, nodes: 3 })).toThrow('holds a cluster of 1');
    expect(() => resolveShape(directory, { ...nothing, port: 6100 })).toThrow('on port 7100');
    writeFileSync(join(directory, 'cluster.json'), JSON.stringify({ format: 2, port: 7100, nodes: [] }));
    expect(() => resolveShape(directory, nothing)).toThrow(/has format 2, .* knows 1: start the version that wrote it$/);
    expect(resolveShape(join(workspace.cwd, 'absent'), nothing)).toEqual({ nodes: 3, port: 6100, log: [], exists: false });
  });
});

async function firstLine(child: ChildProcess): Promise<string> {
  let text = '';
  for await (const chunk of child.stdout ?? []) {
    text += String(chunk);
    if (text.includes('\n')) return text.slice(0, text.indexOf('\n'));
  }
  throw new Error(`the process ended after ${JSON.stringify(text)}`);
}
