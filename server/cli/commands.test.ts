import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { eventText, problem } from '../../lib/client/testing/scripted-server.ts';
import { freePorts } from '../../testing/harness/ports.ts';
import { apiKey } from './testing/test-node.ts';
import { CliFixture } from './testing/cli-fixture.ts';
import type { ProblemCode } from '../../lib/contract/problems.ts';

const fixture = new CliFixture();
const confman = fixture.run;

describe('get and put', () => {
  test.each(['plain', '', 'with a line end\n', '\ufeffmark', 'grüße 👍\r\n\0', '{"a": 1}'])(
    'keeps %j to the byte, through a file and through standard input',
    async (value) => {
      writeFileSync(join(fixture.workspace.cwd, 'value'), value);
      expect((await confman(['put', 'app', 'from/file', '--file', 'value'])).code).toBe(0);
      expect((await confman(['put', 'app', 'from/stdin', '-'], { stdin: value })).code).toBe(0);
      expect((await confman(['get', 'app', 'from/file'])).stdoutBytes).toEqual(Buffer.from(value));
      expect((await confman(['get', 'app', 'from/stdin'])).stdoutBytes).toEqual(Buffer.from(value));
    },
  );

  test('adds a line end on a terminal only, and only where there is none', async () => {
    fixture.api.put('app', 'a', 'x');
    fixture.api.put('app', 'b', 'x\n');
    expect((await confman(['get', 'app', 'a'], { terminal: true })).stdout).toBe('x\n');
    expect((await confman(['get', 'app', 'b'], { terminal: true })).stdout).toBe('x\n');
    expect((await confman(['get', 'app', 'a'])).stdout).toBe('x');
  });

  test('refuses what is not text, and says so', async () => {
    const ended = await confman(['put', 'app', 'k', '-'], { stdin: Buffer.from([0xc3, 0x28]) });
    expect(ended.code).toBe(2);
    expect(ended.stderr).toContain('not UTF-8');
    expect(fixture.api.entry('app', 'k')).toBeNull();
  });

  test('prints the whole entry as JSON or YAML, and old revisions', async () => {
    fixture.api.put('app', 'k', 'one');
    fixture.api.put('app', 'k', 'two');
    expect(JSON.parse((await confman(['get', 'app', 'k', '-o', 'json'])).stdout)).toMatchObject({ value: 'two', revision: 2 });
    expect((await confman(['get', 'app', 'k', '--output', 'yaml'])).stdout).toContain('value: two\n');
    fixture.api.put('app', 'off', 'NO');
    expect((await confman(['get', 'app', 'off', '--output', 'yaml'])).stdout).toContain('value: "NO"\n');
    expect((await confman(['get', 'app', 'k', '--revision', '1'])).stdout).toBe('one');
  });

  test('binds a write to a version, or to absence', async () => {
    expect((await confman(['put', 'app', 'k', 'a', '--create'])).stdout).toContain('created, revision 1, version 1:3');
    expect((await confman(['put', 'app', 'k', 'b', '--create'])).code).toBe(4);
    expect((await confman(['put', 'app', 'k', 'b', '--if-match', '9:9'])).code).toBe(4);
    expect((await confman(['put', 'app', 'k', 'b', '--if-match', '1:3'])).code).toBe(0);
    expect((await confman(['put', 'app', 'k', '-m', 'why', '--', '-5'])).code).toBe(0);
    expect(fixture.api.entry('app', 'k')).toMatchObject({ value: '-5', message: 'why' });
  });
});

describe('other commands on entries', () => {
  test('deletes keys, several of them at once, and namespaces only when confirmed', async () => {
    for (const key of ['a', 'b', 'c']) fixture.api.put('app', key, 'x');
    expect((await confman(['rm', 'app', 'a'])).code).toBe(0);
    expect((await confman(['rm', 'app', 'b', 'c', '-m', 'gone'])).code).toBe(0);
    expect(fixture.api.entries('app')).toEqual([]);
    expect((await confman(['rm', 'app'])).code).toBe(2);
    expect((await confman(['rm', 'app', '--recursive'])).stderr).toContain('--yes');
    expect((await confman(['rm', 'app', '--recursive'], { terminal: true, typed: ['n'] })).code).toBe(1);
    expect(fixture.api.namespaces().includes('app')).toBe(true);
    expect((await confman(['rm', 'app', '--recursive'], { terminal: true, typed: ['y'] })).code).toBe(0);
    expect(fixture.api.namespaces().includes('app')).toBe(false);
  });

  test('lists, finds, and shows history and differences', async () => {
    for (let number = 0; number < 70; number++) fixture.api.put('app', `key-${String(number).padStart(2, '0')}`, `value ${number}`);
    fixture.api.put('app', 'key-00', 'value 0\nmore\n');
    expect((await confman(['ls'])).stdout.split('\n')[1]).toMatch(/^app +70 /);
    expect((await confman(['ls', 'app'])).stdout.trimEnd().split('\n')).toHaveLength(71);
    expect(JSON.parse((await confman(['ls', 'app', '--limit', '3', '-o', 'json'])).stdout)).toHaveLength(3);
    expect((await confman(['search', 'VALUE 42'])).stdout).toContain('key-42');
    const history = JSON.parse((await confman(['history', 'app', 'key-00', '-o', 'json'])).stdout) as readonly {
      readonly revision: number;
    }[];
    expect(history.map(({ revision }) => revision)).toEqual([2, 1]);
    expect((await confman(['diff', 'app', 'key-00'])).stdout).toBe(
      '--- revision 1\n+++ revision 2\n@@ -1 +1,2 @@\n-value 0\n\\ No newline at end of file\n+value 0\n+more\n',
    );
  });

  test('compares two namespaces, and promotes only the named keys', async () => {
    fixture.api.put('staging', 'pool', '40');
    fixture.api.put('staging', 'new', 'x');
    fixture.api.put('staging', 'api-token', 'tok-1');
    fixture.api.put('prod', 'pool', '20');
    fixture.api.put('prod', 'old', 'y');
    fixture.api.put('prod', 'api-token', 'tok-2');
    const { stdout, stderr } = await confman(['diff-env', 'staging', 'prod']);
    expect(stderr).toBe('');
    expect(stdout).toContain('  + new (text): "x"\n  - old (text): "y"\n  ~ pool (text): "20" -> "40"\n');
    expect(stdout).not.toContain('tok-');
    expect((await confman(['promote', 'staging', 'prod'])).stderr).toContain('promote staging prod KEY... --yes');
    expect((await confman(['promote', 'staging', 'prod', 'pool', 'new', '--yes'])).stdout).toContain('prod: 2 keys promoted from staging');
    expect(fixture.api.entries('prod').map(({ key, value }) => [key, value])).toEqual(
      expect.arrayContaining([
        ['pool', '40'],
        ['old', 'y'],
        ['api-token', 'tok-2'],
      ]),
    );
    expect((await confman(['diff-env', 'staging', 'prod', 'nonsense'])).code).toBe(3);
  });

  test('prints values without letting the terminal interpret them', async () => {
    fixture.api.put('app', 'k', '\u001b[31mred\u001b[0m\u202e');
    const { stdout } = await confman(['ls', 'app', '--values']);
    expect(stdout).not.toContain('\u001b');
    expect(stdout).not.toContain('\u202e');
  });

  test('prints changes as they come', async () => {
    fixture.api.put('app', 'k', 'one');
    await confman(['put', 'app', 'k', 'line\nbreak', '-m', 'why']);
    const stop = new AbortController();
    const ended = await confman(['watch', 'app', '--since', '1:3', '--values'], { interrupted: stop.signal, onOutput: () => stop.abort() });
    expect(ended.stdout).toBe('1:4  put app k revision 2 = line⏎break  by admin: why\n');
    const body = eventText('compacted', null, { oldest: '1:9', token: '' });
    fixture.api.intercept = () => ({ headers: { 'content-type': 'text/event-stream' }, body });
    const compacted = await confman(['watch', 'app']);
    expect(compacted.code).toBe(4);
    expect(compacted.stderr).toContain('list again');
  });

  test('edits with the version that was read, and keeps the text when somebody was faster', async () => {
    fixture.api.put('app', 'k', 'one');
    const editor = join(fixture.workspace.cwd, 'editor');
    writeFileSync(editor, '#!/bin/sh\nprintf two > "$1"\n');
    chmodSync(editor, 0o755);
    expect((await confman(['edit', 'app', 'k'], { env: { EDITOR: editor } })).code).toBe(0);
    expect(fixture.api.entry('app', 'k')?.value).toBe('two');
    writeFileSync(editor, '#!/bin/sh\nprintf three > "$1"\n');
    fixture.api.intercept = ({ method }) => (method === 'PUT' ? problem('version-conflict') : null);
    const ended = await confman(['edit', 'app', 'k'], { env: { EDITOR: editor } });
    expect(ended.code).toBe(4);
    const savedPath = /your text is kept in (\S+)/.exec(ended.stderr)?.[1] ?? '';
    expect(readFileSync(savedPath, 'utf8')).toBe('three');
    expect((await confman(['edit', 'app', 'k'])).code).toBe(2);
  });
});

describe('how commands end', () => {
  test.each<[ProblemCode, number]>([
    ['entry-not-found', 3],
    ['namespace-not-found', 3],
    ['version-conflict', 4],
    ['version-of-another-cluster', 4],
    ['no-leader', 5],
    ['version-not-reached', 5],
    ['storage-full', 5],
    ['rate-limited', 5],
    ['unauthenticated', 6],
    ['forbidden', 6],
    ['invalid-value', 1],
    ['internal-error', 1],
  ])('on %s exits with %i', async (code, expected) => {
    // The time to wait is longer than any command would, so the request is not repeated.
    fixture.api.intercept = () => problem(code, {}, { 'retry-after': '3600' });
    const ended = await confman(['get', 'app', 'k']);
    expect(ended.code).toBe(expected);
    expect(ended.stdout).toBe('');
    expect(ended.stderr).toContain(code);
  });

  test.each([
    [['get', 'app']],
    [['frobnicate']],
    [['get', 'app', 'k', '--consistency', 'strong']],
    [['get', 'app', 'k', '--min-version', '007:1']],
    [['get', 'app', 'k', '--max-wait', '5']],
    [['get', '-bad-', 'k']],
    [['get', 'app', 'a//b']],
    [['put', 'app', 'k']],
    [['put', 'app', 'k', 'v', '--type', 'xml']],
    [['ls', '--limit', '0']],
    [['get', 'a', 'b', 'c']],
    [['get', 'app', 'k', '--endpoint', 'nowhere']],
    [['history', 'app', 'k', '--limit', 'x']],
    [['token', 'set', '5:42']],
    [['completion', 'tcsh']],
  ])('on %j exits with 2, without sending a request', async (argv) => {
    const ended = await confman(argv);
    expect(ended.code).toBe(2);
    expect(ended.stderr).not.toBe('');
    expect(fixture.api.server.requests).toEqual([]);
  });

  test('names the endpoint that does not respond', async () => {
    const [port] = await freePorts(1);
    const ended = await fixture.workspace.run(['get', 'app', 'k', '--endpoint', `http://127.0.0.1:${port}`]);
    expect(ended.code).toBe(5);
    expect(ended.stderr).toContain(`127.0.0.1:${port} cannot be reached`);
  });

  test('prints the problem itself where JSON was requested', async () => {
    fixture.api.put('app', 'k', 'x');
    const ended = await confman(['get', 'app', 'absent', '-o', 'json']);
    expect(JSON.parse(ended.stderr)).toMatchObject({ code: 'entry-not-found', status: 404 });
  });

  test.each([
    [['--version']],
    [['--help']],
    [['get', '--help']],
    [['node', '--help']],
    [['keys', 'create', '--help']],
    [['completion', 'bash']],
    [['completion', 'zsh']],
    [['completion', 'fish']],
  ])('helps with %j', async (argv) => {
    const ended = await confman(argv);
    expect(ended.code).toBe(0);
    expect(ended.stdout).not.toBe('');
  });

  test('says what a switch does that turns something off', async () => {
    expect((await confman(['up', '--help'])).stdout).toMatch(/--no-web +do not serve the console\n/);
    const { stdout } = await confman(['node', '--help']);
    expect(stdout).toMatch(/--\[no-]auto-finalize\n +Finalize an upgrade.* Default on\. /);
    expect(stdout).toMatch(/--\[no-]insecure\n.* Default off\. /);
    expect(stdout).toMatch(/--\[no-]local-users\n.* is set\. CONFMAN_/);
  });

  test('lists namespaces with the version of their own record for scripts', async () => {
    fixture.api.put('app', 'k', 'x');
    expect((await confman(['ls'])).stdout).toMatch(/^NAMESPACE +ENTRIES +VERSION +CHANGED +DESCRIPTION\napp +1 +\S*\d:\d+ /);
    expect(JSON.parse((await confman(['ls', '-o', 'json'])).stdout)).toMatchObject([{ version: expect.any(String) as string }]);
  });
});

describe('settings of commands', () => {
  test('sends the read options that the flags set', async () => {
    fixture.api.put('app', 'k', 'x');
    await confman([
      'get',
      'app',
      'k',
      '--consistency',
      'linearizable',
      '--min-version',
      '1:3',
      '--max-wait',
      '2s',
      '--on-timeout',
      'forward',
      '--node',
      'n1',
    ]);
    expect(fixture.api.server.requests[0]?.headers).toMatchObject({
      'x-confman-consistency': 'linearizable',
      'x-confman-min-version': '1:3',
      'x-confman-max-wait': '2000ms',
      'x-confman-on-timeout': 'forward',
      'x-confman-node': 'n1',
    });
  });

  test('takes the key from a file, and the local cluster’s own on this machine only', async () => {
    fixture.api.put('app', 'k', 'x');
    writeFileSync(join(fixture.workspace.cwd, 'key'), `${apiKey}\n`);
    expect(
      (await fixture.workspace.run(['get', 'app', 'k', '--endpoint', fixture.api.url, '--key-file', join(fixture.workspace.cwd, 'key')]))
        .code,
    ).toBe(0);
    expect((await fixture.workspace.run(['get', 'app', 'k', '--endpoint', fixture.api.url])).code).toBe(6);
    mkdirSync(join(fixture.workspace.cwd, '.confman'));
    writeFileSync(join(fixture.workspace.cwd, '.confman', 'admin-key'), `${apiKey}\n`, { mode: 0o600 });
    writeFileSync(
      join(fixture.workspace.cwd, '.confman', 'cluster.json'),
      JSON.stringify({ port: 1, nodes: [{ id: 'n1', url: fixture.api.url }] }),
    );
    expect((await fixture.workspace.run(['get', 'app', 'k'])).stdout).toBe('x');
    const requestCount = fixture.api.server.requests.length;
    const away = await fixture.workspace.run(['get', 'app', 'k', '--endpoint', 'http://confman.invalid:6100', '--timeout', '100ms']);
    expect(away.code).toBe(5);
    expect(fixture.api.server.requests).toHaveLength(requestCount);
  });

  test('reads a file that serves nodes and commands alike', async () => {
    fixture.api.put('app', 'k', 'x');
    writeFileSync(
      join(fixture.workspace.cwd, 'c.yaml'),
      `endpoint: ["${fixture.api.url}"]\nkey: ${apiKey}\nlisten: 127.0.0.1:6100\nnodes: 3\n`,
    );
    expect((await fixture.workspace.run(['get', 'app', 'k', '--config', join(fixture.workspace.cwd, 'c.yaml')])).stdout).toBe('x');
  });

  test('prints what is set and a verdict, and the defaults on request', async () => {
    const check = (...args: readonly string[]): ReturnType<typeof fixture.workspace.run> =>
      fixture.workspace.run(['config', 'check', ...args]);
    expect((await check('--id', 'n2', '--admin-key', apiKey)).stdout).toMatch(
      /^SETTING +VALUE +FROM\nid +n2 +flag --id\nadmin-key +\*{8} +flag --admin-key\n\nThe settings are valid\. All others .* --all shows\.\n$/,
    );
    expect((await check('--all')).stdout).toMatch(/\nweb +true +default\n[^]*\nThe settings are valid\.\n$/);
    expect(await check('--tick', 'soon')).toMatchObject({ code: 2, stdout: '' });
  });

  test('prints effective settings with their origins, and masks secrets', async () => {
    const ended = await fixture.workspace.run(['config', 'check', '--id', 'n2', '-o', 'json'], {
      env: { CONFMAN_ADMIN_KEY: apiKey, CONFMAN_TICK: '50ms', CONFMAN_TYCK: '1' },
    });
    const rows = JSON.parse(ended.stdout) as readonly { readonly setting: string; readonly value: string; readonly from: string }[];
    const row = (name: string): unknown => rows.find(({ setting }) => setting === name);
    expect(row('id')).toEqual({ setting: 'id', value: 'n2', from: 'flag --id' });
    expect(row('tick')).toEqual({ setting: 'tick', value: '50ms', from: 'variable CONFMAN_TICK' });
    expect(row('admin-key')).toEqual({ setting: 'admin-key', value: '********', from: 'variable CONFMAN_ADMIN_KEY' });
    expect(row('web')).toEqual({ setting: 'web', value: 'true', from: 'default' });
    expect(ended.stdout).not.toContain(apiKey);
    expect(ended.stderr).toContain('CONFMAN_TYCK');
    expect((await fixture.workspace.run(['config', 'check', '--lisen', 'x'])).code).toBe(2);
    const absent = await fixture.workspace.run(['config', 'check', '--tls-cert', 'absent.pem', '--tls-key', 'absent.key']);
    expect([absent.code, absent.stdout]).toEqual([2, '']);
    expect(absent.stderr).toMatch(/tls-cert: .*absent\.pem.*\n.*tls-key: .*absent\.key/);
    expect((await fixture.workspace.run(['config', 'check', '--client', '--key', apiKey])).stdout).toContain('********');
  });
});
