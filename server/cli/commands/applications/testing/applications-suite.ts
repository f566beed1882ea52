/** Tests `run` and `render` as users start them: the built program, a cluster, and programs that know nothing of Confman. */
import { type ChildProcess, spawn } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { BreakableConnection } from '../../../../../lib/client/testing/breakable-connection.ts';
import { entryPath } from '../../../../../lib/contract/api-paths.ts';
import { builtPrograms } from '../../../testing/built-cli.ts';

export interface ApplicationsTarget {
  readonly endpoints: () => readonly string[];
  readonly adminKey: () => string;
}

interface Started {
  readonly child: ChildProcess;
  readonly output: () => string;
  readonly status: Promise<number>;
}

let namespaceCount = 0;

export function runApplicationsSuite(target: ApplicationsTarget): void {
  const folder = mkdtempSync(join(tmpdir(), 'confman-following-'));
  const connection = new BreakableConnection(() => target.endpoints()[0] ?? '');
  const started: Started[] = [];
  let namespace = '';

  beforeAll(async () => {
    await connection.start();
  });
  afterEach(async () => {
    for (const { child } of started) child.kill('SIGTERM');
    await Promise.all(started.map(async ({ status }) => status));
    started.length = 0;
    connection.open = true;
  });
  afterAll(() => {
    connection.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  const path = (name: string): string => join(folder, name);
  const read = (name: string): string => (existsSync(path(name)) ? readFileSync(path(name), 'utf8') : '');

  function start(argv: readonly string[], env: Readonly<Record<string, string>> = {}): Started {
    const all = {
      PATH: process.env['PATH'],
      HOME: folder,
      CONFMAN_ENDPOINT: connection.url,
      CONFMAN_KEY: target.adminKey(),
      FOLDER: folder,
      ...env,
    };
    const child = spawn(process.execPath, [join(builtPrograms, 'cli.mjs'), ...argv], {
      cwd: folder,
      env: all as unknown as NodeJS.ProcessEnv,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    const chunks: Buffer[] = [];
    child.stdout.on('data', (chunk: Buffer) => chunks.push(chunk));
    child.stderr.on('data', (chunk: Buffer) => chunks.push(chunk));
    const status = new Promise<number>((resolve) => {
      child.once('close', (code) => {
        resolve(code ?? -1);
      });
    });
    const run = { child, output: () => Buffer.concat(chunks).toString('utf8'), status };
    started.push(run);
    return run;
  }

  async function send(method: 'PUT' | 'DELETE', key: string, value?: string): Promise<void> {
    const response = await fetch(`${target.endpoints()[0] ?? ''}${entryPath(namespace, key)}`, {
      method,
      headers: { authorization: `Bearer ${target.adminKey()}`, 'content-type': 'application/json' },
      ...(value === undefined ? {} : { body: JSON.stringify({ value }) }),
    });
    expect(response.ok, await response.text()).toBe(true);
  }

  const POLL = { interval: 20 };

  async function createNamespace(values: Readonly<Record<string, string>>): Promise<void> {
    namespace = `following-${process.pid.toString(36)}-${namespaceCount++}`;
    for (const [key, value] of Object.entries(values)) await send('PUT', key, value);
  }

  describe('run', () => {
    test('gives programs in any language their settings, and restarts them when these change', async () => {
      await createNamespace({ greeting: 'hello world' });
      // Each program runs below a shell. The third one holds a port, which the next program needs.
      writeFileSync(path('shell'), 'echo "$GREETING" >> "$FOLDER/sh.out"; while :; do sleep 0.1; done');
      writeFileSync(
        path('python'),
        'import os, time\nopen(os.environ["FOLDER"] + "/py.out", "a").write(os.environ["GREETING"] + "\\n")\ntime.sleep(600)',
      );
      writeFileSync(
        path('node.mjs'),
        `import { createServer } from 'node:http'; import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
         const file = process.env.FOLDER + '/port', port = existsSync(file) ? Number(readFileSync(file, 'utf8')) : 0;
         const server = createServer().listen(port, '127.0.0.1', () => {
           writeFileSync(file, String(server.address().port)); appendFileSync(process.env.FOLDER + '/node.out', process.env.GREETING + '\\n'); });`,
      );
      const runs = [
        ['/bin/sh', path('shell')],
        ['python3', path('python')],
        ['/bin/sh', '-c', `'${process.execPath}' '${path('node.mjs')}'; exit 3`],
      ].map((program) => start(['run', '-n', namespace, '--', ...program]));
      const outputs = ['sh.out', 'py.out', 'node.out'];
      await vi.waitFor(() => {
        expect(outputs.map(read), runs.map(({ output }) => output()).join('')).toEqual(outputs.map(() => 'hello world\n'));
      }, POLL);
      await send('PUT', 'greeting', 'grüße "2"');
      await vi.waitFor(() => {
        expect(outputs.map(read), runs.map(({ output }) => output()).join('')).toEqual(outputs.map(() => 'hello world\ngrüße "2"\n'));
      }, POLL);
    });

    test('starts with the last settings while the cluster is down, and goes on with the new ones', async () => {
      await createNamespace({ mode: 'one' });
      const argv = [
        'run',
        '-n',
        namespace,
        '--min-uptime',
        '0s',
        '--',
        '/bin/sh',
        '-c',
        'trap "exit 0" TERM; echo "$MODE" >> "$FOLDER/lkg.out"; while :; do sleep 0.1; done',
      ];
      const first = start(argv);
      await vi.waitFor(() => {
        expect(read('lkg.out')).toBe('one\n');
      }, POLL);
      first.child.kill('SIGTERM');
      expect(await first.status).toBe(0);
      await send('PUT', 'mode', 'two');
      connection.open = false;
      const second = start(argv);
      await vi.waitFor(() => {
        expect(read('lkg.out'), second.output()).toBe('one\none\n');
      }, POLL);
      expect(second.output()).toContain('using the last known good values of ');
      connection.open = true;
      await vi.waitFor(() => {
        expect(read('lkg.out'), second.output()).toBe('one\none\ntwo\n');
      }, POLL);
      const other = start(['run', '-n', namespace, '-n', 'x', '--wait', '1s', '--', 'true'], { CONFMAN_ENDPOINT: 'http://127.0.0.1:1' });
      expect(await other.status).toBe(125);
    });

    test('ends the whole tree of its program with it, and ends as it does', async () => {
      await createNamespace({ a: '1' });
      const tree = start(['run', '-n', namespace, '--', '/bin/sh', '-c', 'sleep 600 & echo $! > "$FOLDER/pid"; wait']);
      await vi.waitFor(() => {
        expect(read('pid')).toMatch(/\d\n/);
      }, POLL);
      tree.child.kill('SIGTERM');
      expect(await tree.status).toBe(143);
      await vi.waitFor(() => {
        expect(() => process.kill(Number(read('pid')), 0)).toThrow('ESRCH');
      }, POLL);
      writeFileSync(path('no-program'), 'x');
      const statuses: readonly (readonly [number, ...string[]])[] = [
        [7, '-n', namespace, '--', '/bin/sh', '-c', 'exit 7'],
        [137, '-n', namespace, '--', '/bin/sh', '-c', 'kill -9 $$'],
        [126, '-n', namespace, '--', path('no-program')],
        [127, '-n', namespace, '--', 'no-such-program'],
        [125, '-n', `${namespace}-absent`, '--', 'true'],
        [125, '-n', namespace, '--bad-option', '--', 'true'],
        [125, '-n', namespace, '--map', 'X=absent', '--', 'true'],
        [125, '--', 'true'],
      ];
      const runs = statuses.map(([, ...argv]) => start(['run', ...argv]));
      expect(await Promise.all(runs.map(async ({ status }) => status))).toEqual(statuses.map(([status]) => status));
    });

    test('falls back from values that crash, and after a restart from values that it was stopped for', async () => {
      await createNamespace({ v: 'good' });
      const script = 'echo "$V" >> fallback.out; test "$V" != crash && exec sleep 600';
      const check = ['--health-command', 'test "$V" = good', '--min-uptime', '0s', '--state', 'fallback.state'];
      const argv = ['run', '-n', namespace, '--fallback', ...check, '--', '/bin/sh', '-c', script];
      const first = start(argv);
      await vi.waitFor(() => expect(read('fallback.state'), first.output()).toContain('good'), POLL);
      await send('PUT', 'v', 'crash');
      await vi.waitFor(() => expect(read('fallback.out'), first.output()).toBe('good\ncrash\ngood\n'), POLL);
      await send('PUT', 'v', 'sick');
      await vi.waitFor(() => expect(read('fallback.out'), first.output()).toMatch(/sick\n$/), POLL);
      first.child.kill('SIGTERM');
      await first.status;
      const second = start(argv);
      await vi.waitFor(
        () => expect(second.output()).toContain('did not work at the last start (the health command exited with code 1)'),
        POLL,
      );
      await vi.waitFor(() => expect(read('fallback.out')).toBe('good\ncrash\ngood\nsick\ngood\n'), POLL);
      expect(first.output()).toContain('the program exited with code 1');
    });

    test('passes on the selected variables, and nothing else', async () => {
      await createNamespace({ path: '/evil', 'ld/preload': '/evil.so', 'db/url': 'postgres://', user: 'confman', big: 'x' });
      const { status, output } = start(
        ['run', '-n', namespace, '--keep-env', '--env-prefix', '', '--map', 'DATABASE_URL=db/url', '--only', '*', '--', '/usr/bin/env'],
        { USER: 'me' },
      );
      expect(await status).toBe(0);
      expect(output()).toContain('DATABASE_URL=postgres://\n');
      expect(output()).toContain('USER=me\n');
      expect(output()).toContain('left out, because they change how programs are loaded (override with --allow NAME): LD_PRELOAD, PATH');
      expect(output()).not.toMatch(/evil|CONFMAN_KEY|DB_URL/);
    });

    test('renders files for its program, and notifies it by a signal when they change', async () => {
      await createNamespace({ port: '1' });
      writeFileSync(path('run.liquid'), 'port={{ config.port }}');
      const script = `trap 'cat "$FOLDER/run.conf" >> "$FOLDER/hup.out"' HUP; cat "$FOLDER/run.conf" >> "$FOLDER/hup.out"; while :; do sleep 0.05; done`;
      const run = start(['run', '-n', namespace, '--template', 'run.liquid:run.conf', '--signal', 'HUP', '--', '/bin/sh', '-c', script]);
      await vi.waitFor(() => {
        expect(read('hup.out'), run.output()).toBe('port=1');
      }, POLL);
      await send('PUT', 'port', '2');
      await vi.waitFor(() => {
        expect(read('hup.out'), run.output()).toBe('port=1port=2');
      }, POLL);
    });
  });

  describe('render', () => {
    test('keeps a file as its template says, runs a command after each change, and leaves the file when the template is wrong', async () => {
      await createNamespace({ port: '1', name: 'a' });
      mkdirSync(path('etc'));
      writeFileSync(path('etc/real.conf'), 'old');
      chmodSync(path('etc/real.conf'), 0o640);
      symlinkSync('real.conf', path('etc/app.conf'));
      writeFileSync(path('app.liquid'), '{{ config.port }}{% if config.name == "b" %}{{ config.absent }}{% endif %}');
      writeFileSync(path('new.liquid'), '{{ config.port }}');
      // The command fails the first time it is run.
      const command = 'test -e "$FOLDER/tried" || { touch "$FOLDER/tried"; exit 1; }; cat etc/app.conf etc/new.conf >> rendered.out';
      const run = start(['render', '-n', namespace, `app.liquid:etc/app.conf:${command}`, `new.liquid:etc/new.conf:${command}`]);
      await vi.waitFor(() => {
        expect(read('rendered.out'), run.output()).toBe('11');
      }, POLL);
      expect([statSync(path('etc/real.conf')).mode & 0o777, statSync(path('etc/new.conf')).mode & 0o777]).toEqual([0o640, 0o600]);
      await send('PUT', 'name', 'b');
      await vi.waitFor(() => {
        expect(run.output()).toMatch(/undefined variable: .*absent.*line:1/);
      }, POLL);
      expect(read('etc/real.conf')).toBe('1');
      await send('DELETE', 'name');
      await send('PUT', 'port', '2');
      await vi.waitFor(() => {
        expect(read('rendered.out'), run.output()).toBe('1122');
      }, POLL);
      for (const expected of ['112222', '11222222']) {
        rmSync(path('etc/new.conf'));
        run.child.kill('SIGHUP');
        await vi.waitFor(() => expect(read('rendered.out'), run.output()).toBe(expected), POLL);
      }
      await send('PUT', 'port', '3');
      await vi.waitFor(() => expect(read('etc/new.conf'), run.output()).toBe('3'), POLL);
      run.child.kill('SIGTERM');
      expect(await run.status).toBe(0);
    });

    test('restores a removed file after a SIGHUP that comes while its command runs', async () => {
      await createNamespace({ port: '1' });
      writeFileSync(path('held.liquid'), '{{ config.port }}');
      // The first run removes the file and sends the signal. It ends once the template has been read again, which a pipe shows.
      const first = `touch held.ran; rm held.conf held.liquid; mkfifo held.liquid; kill -HUP "$(cat held.pid)"; printf '{{ config.port }}' > held.liquid`;
      writeFileSync(path('held.sh'), `test -e held.ran && exit; until test -s held.pid; do sleep 0.05; done; ${first}`);
      const run = start(['render', '-n', namespace, 'held.liquid:held.conf:sh held.sh']);
      writeFileSync(path('held.pid'), String(run.child.pid));
      await vi.waitFor(() => expect(run.output().match(/wrote .*held\.conf/g), run.output()).toHaveLength(2), POLL);
      expect(read('held.conf')).toBe('1');
    });

    test('restores it as well if a key that no template uses changes before that command ends', async () => {
      await createNamespace({ port: '1' });
      writeFileSync(path('late.liquid'), '{{ config.port }}');
      const [pipe, serve] = ['rm late.liquid; mkfifo late.liquid', `printf '{{ config.port }}' > late.liquid`];
      const first = `touch late.ran; rm late.conf; ${pipe}; kill -HUP "$(cat late.pid)"; ${serve}; ${pipe}; echo yes > late.read; ${serve}`;
      writeFileSync(path('late.sh'), `test -e late.ran && exit; until test -s late.pid; do sleep 0.05; done; ${first}`);
      const run = start(['render', '-n', namespace, 'late.liquid:late.conf:sh late.sh']);
      writeFileSync(path('late.pid'), String(run.child.pid));
      await vi.waitFor(() => expect(read('late.read')).toBe('yes\n'), POLL);
      await send('PUT', 'unused', '1');
      await vi.waitFor(() => expect(run.output().match(/wrote .*late\.conf/g), run.output()).toHaveLength(2), POLL);
    });

    test('shows what it would change, writes once, and reruns a command that did not succeed in the last run', async () => {
      await createNamespace({ port: '1' });
      writeFileSync(path('once.liquid'), 'port {{ config.port }}\n');
      const check = start(['render', '-n', namespace, '--check', 'once.liquid:once.conf']);
      expect(await check.status).toBe(1);
      expect(check.output()).toContain('+port 1');
      expect(existsSync(path('once.conf'))).toBe(false);
      const rendered = 'once.liquid:once.conf:test -e go && echo done >> cut.out';
      expect(await start(['render', '-n', namespace, '--once', rendered]).status).toBe(1);
      expect(read('once.conf')).toBe('port 1\n');
      writeFileSync(path('go'), '');
      expect(await start(['render', '-n', namespace, '--once', rendered]).status).toBe(0);
      expect(await start(['render', '-n', namespace, '--once', rendered]).status).toBe(0);
      expect(read('cut.out')).toBe('done\n');
      expect(await start(['render', '-n', namespace, '--check', 'once.liquid:once.conf']).status).toBe(0);
    });
  });
}
