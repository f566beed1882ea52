/** Tests that typed and piped values are stored as intended, and that no message repeats them. */
import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { spawnSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { builtPrograms } from './testing/built-cli.ts';
import { CliFixture } from './testing/cli-fixture.ts';
import type { CliResult } from './testing/test-io.ts';

const fixture = new CliFixture();
const confman = fixture.run;

describe('values on the command line', () => {
  test.each([
    '-----BEGIN PRIVATE KEY-----\nMIIE\n-----END PRIVATE KEY-----',
    '---\na: 1\n',
    '- one\n- two',
    '-5',
    '--two words',
    '-old-password',
    '\u{10fffd}x',
  ])('takes %j as it is', async (value) => {
    expect((await confman(['put', 'app', 'k', value, '--type', 'text', '-m', '--- why'])).stderr).toBe(
      'confman: created the namespace app\n',
    );
    expect(fixture.api.entry('app', 'k')).toMatchObject({ value, message: '--- why' });
  });

  test.each([
    ['put', 'app', 'pw', '--hunter2'],
    ['put', 'app', 'pw', '-hunter2'],
    ['put', 'app', 'pw', 'hunter2', 'hunter2'],
    ['put', 'app', 'pw', '--type', 'hunter2'],
    ['put', 'app', 'pw', '--typ=hunter2'],
    ['ls', '--kye=hunter2'],
    ['config', 'check', '--cluster-secert', 'hunter2'],
    ['node', '--cluster-secert', 'hunter2'],
    ['put', 'hunter2'],
  ])('never repeats one: %j', async (...argv) => {
    const ended = await confman(argv);
    expect(ended.code).toBe(2);
    expect(ended.stderr).not.toBe('');
    expect(ended.stderr + ended.stdout).not.toContain('hunter2');
  });

  test('still names a misspelt option', async () => {
    expect((await confman(['ls', '--limt', '3'])).stderr).toContain('--limit');
    expect((await confman(['put', 'app', 'k', 'v', '--tpye', 'json'])).stderr).toContain('--type');
  });

  test.each([
    [['access', 'put', 'a', '--issuer', 'https://x', '--when', 'b = c', '--role', 'viewer', '--namespace', 'app'], 'Did you mean --scope?'],
    [['render', '--scope', 'app', 'a:b'], 'Did you mean --namespace?'],
    [['audit', '--since', '2026-03-01'], 'Did you mean --from?'],
    [['status', '--json'], 'Did you mean --output json?'],
    [['keys', 'create', 'ci', '-n', 'app'], 'Did you mean --scope?'],
    [['put', 'app', 'k', '--value', 'v'], 'The value is an argument: '],
    [['keys', 'list', '--role', 'viewer'], 'keys create, '],
    [['status', '--listen', '127.0.0.1:1'], ' node)'],
    [['node', '--endpoint', 'http://127.0.0.1:1'], 'it is a setting of the commands'],
  ])('suggests the right name of an option, or where it belongs: %j', async (argv, hint) => {
    const ended = await confman(argv);
    expect(ended.code).toBe(2);
    expect(ended.stderr).toContain(hint);
    expect(ended.stderr).not.toMatch(/goes after.*--scope|Did you mean --node\?/s);
  });

  test('never silently confuses the responding node with the nodes of a group', async () => {
    expect((await confman(['groups', 'create', 'g', '--node', 'n1'])).stderr).toContain('--nodes puts the group on chosen ones');
    expect((await confman(['groups', 'create', 'g', '--node', 'n1', '--nodes', 'n1'])).stderr).not.toContain('chosen ones');
  });

  test.each(['cluster-secret: hunter2: x\n', 'cluster-secret: "hunter2\n', '- a\nhunter2: 1\n', 'key: *hunter2\n', 'key: !hunter2 x\n'])(
    'does not show the settings file when it cannot be read: %j',
    async (yaml) => {
      writeFileSync(join(fixture.workspace.cwd, 'node.yaml'), yaml);
      const { stderr, stdout } = await fixture.workspace.run(['config', 'check', '--config', join(fixture.workspace.cwd, 'node.yaml')]);
      expect(stderr + stdout).not.toContain('hunter2');
    },
  );
});

describe('values from files and pipes', () => {
  test('lose the line end that echo adds where the type has none, and only there', async () => {
    expect((await confman(['put', 'app', 'port', '-', '--type', 'number'], { stdin: '10\n' })).code).toBe(0);
    expect((await confman(['put', 'app', 'port', '-'], { stdin: '11\r\n' })).code).toBe(0);
    expect(fixture.api.entry('app', 'port')).toMatchObject({ value: '11', type: 'number' });
    expect((await confman(['put', 'app', 'text', '--file', '-'], { stdin: 'line\n' })).code).toBe(0);
    expect(fixture.api.entry('app', 'text')?.value).toBe('line\n');
    expect((await confman(['put', 'app', 'port', '-'], { stdin: 'x\n' })).code).toBe(1);
  });

  test('lose a byte order mark that the type refuses, and the command says so', async () => {
    const ended = await confman(['put', 'app', 'k', '-', '--type', 'json'], { stdin: '\ufeff{"a":1}' });
    expect(ended.stderr).toContain('byte order mark');
    expect(fixture.api.entry('app', 'k')?.value).toBe('{"a":1}');
  });

  test('are read as UTF-16 only with its byte order mark', async () => {
    const file = join(fixture.workspace.cwd, 'a.env');
    writeFileSync(file, Buffer.from('\ufeffA=1\r\n', 'utf16le'));
    await confman(['put', 'app', 'k', '--file', 'a.env']);
    expect(fixture.api.entry('app', 'k')?.value).toBe('A=1\r\n');
    writeFileSync(file, Buffer.from('A=1\r\n', 'utf16le'));
    const refused = { code: 2, stderr: expect.stringContaining('its encoding is not UTF-8') as string };
    expect(await confman(['put', 'app', 'k', '--file', 'a.env'])).toMatchObject(refused);
    expect(await fixture.workspace.run(['config', 'check', '--config', file])).toMatchObject(refused);
    expect(await confman(['login', 'ann'], { stdin: Buffer.from('gr\xfc\xdfe\n', 'latin1') })).toMatchObject(refused);
  });

  test('can be compared with an entry from standard input', async () => {
    fixture.api.put('app', 'k', 'one\n');
    expect((await confman(['diff', 'app', 'k', '--file', '-'], { stdin: 'two\n' })).stdout).toContain('+two');
  });
});

describe('numbers of settings files', () => {
  test.each(['cluster-secret: 12345678901234567890', 'cluster-secret: 123e4567', 'id: 01', 'id: 1.10'])(
    '%s is to be quoted',
    async (yaml) => {
      writeFileSync(join(fixture.workspace.cwd, 'node.yaml'), `${yaml}\n`);
      const ended = await fixture.workspace.run(['config', 'check', '--config', join(fixture.workspace.cwd, 'node.yaml')]);
      expect(ended).toMatchObject({ code: 2 });
      expect(ended.stderr).toContain('line 1: YAML changes the digits of this number: put it in quotes');
    },
  );

  test('other notations are read as before', async () => {
    writeFileSync(join(fixture.workspace.cwd, 'node.yaml'), 'max-value-bytes: 1e6\nmax-waiters: 0x10\n');
    expect((await fixture.workspace.run(['config', 'check', '--config', join(fixture.workspace.cwd, 'node.yaml')])).stdout).toMatch(
      /max-value-bytes +1000000 /,
    );
  });
});

describe('edit', () => {
  const edited = async (line: string, argv: readonly string[] = []): Promise<CliResult> => {
    const editor = join(fixture.workspace.cwd, 'editor');
    writeFileSync(editor, `#!/bin/sh\n${line}\n`);
    chmodSync(editor, 0o755);
    return confman(['edit', 'app', 'k', ...argv], { env: { EDITOR: editor } });
  };

  test('changes nothing when the editor has only ended the last line', async () => {
    fixture.api.put('app', 'k', 's3cret');
    expect((await edited('echo >> "$1"')).stderr).toContain('nothing was changed');
    fixture.api.put('app', 'k', 'a\r\nb');
    expect((await edited(`printf '\\r\\n' >> "$1"`)).stderr).toContain('nothing was changed');
    expect(fixture.api.entry('app', 'k')?.revision).toBe(2);
  });

  test('stores numbers, and keeps a line end that was there', async () => {
    fixture.api.put('app', 'k', '8080', 'number');
    expect((await edited('echo 8081 > "$1"')).code).toBe(0);
    expect(fixture.api.entry('app', 'k')?.value).toBe('8081');
    fixture.api.put('app', 'k', 'text\n', 'text');
    await edited('echo more > "$1"');
    expect(fixture.api.entry('app', 'k')?.value).toBe('more\n');
  });
});

describe('put', () => {
  test('of an equal value makes no revision, and says so', async () => {
    await confman(['put', 'app', 'k', 'x']);
    const again = await confman(['put', 'app', 'k', 'x', '-m', 'again']);
    expect(again.stdout).toBe('app k: unchanged, still revision 1, version 1:3\n');
    expect(JSON.parse((await confman(['put', 'app', 'k', 'x', '-o', 'json'])).stdout)).toMatchObject({ revision: 1, unchanged: true });
    expect((await confman(['put', 'app', 'k', 'x', '--create'])).code).toBe(4);
    expect((await confman(['put', 'app', 'k', 'x', '--if-match', '9:9'])).code).toBe(4);
    expect((await confman(['put', 'app', 'k', 'x', '--type', 'yaml'])).stdout).toContain('revision 2');
  });

  test('takes versions as they are shown, plain or in the quotes of an ETag', async () => {
    await confman(['put', 'app', 'k', 'a']);
    expect((await confman(['put', 'app', 'k', 'b', '--if-match', '"1:3"'])).code).toBe(0);
    expect((await confman(['put', 'app', 'k', 'c', '--if-match', '1:4'])).code).toBe(0);
    expect((await confman(['get', 'app', 'k', '--min-version', '"1:5"'])).stdout).toBe('c');
    expect((await confman(['rm', 'app', 'k', '--if-match', '"1:5"'])).code).toBe(0);
  });
});

describe('lists', () => {
  test('are whole, or the command says that they are not', async () => {
    for (let number = 0; number < 130; number++) fixture.api.put('app', `key-${number}`, 'needle');
    expect(JSON.parse((await confman(['search', 'needle', '-o', 'json'])).stdout)).toHaveLength(130);
    expect((await confman(['search', 'needle'])).stderr).toBe('');
    for (const argv of [
      ['search', 'needle'],
      ['ls', 'app'],
      ['ls', 'app', '--values'],
    ]) {
      const some = await confman([...argv, '--limit', '129']);
      expect(some.stdout.trimEnd().split('\n')).toHaveLength(130);
      expect(some.stderr).toBe('confman: there are more than these 129; --limit N shows N of them\n');
      expect((await confman([...argv, '--limit', '130'])).stderr).toBe('');
    }
    const shown = await confman(['search', 'needle'], { terminal: true });
    expect(shown.stdout.trimEnd().split('\n')).toHaveLength(101);
    expect(shown.stderr).toContain('more than these 100');
  });
});

describe('the process', () => {
  const run = (output: string, env: Readonly<Record<string, string>> = {}): ReturnType<typeof spawnSync> =>
    spawnSync('/bin/sh', ['-c', `"$0" "$1" completion bash ${output}`, process.execPath, join(builtPrograms, 'cli.mjs')], {
      cwd: fixture.workspace.cwd,
      env: { PATH: process.env['PATH'], HOME: fixture.workspace.cwd, ...env } as unknown as NodeJS.ProcessEnv,
      encoding: 'utf8',
    });

  test('reports a full output device in one line, and nothing for a closed pipe', () => {
    const full = run('> /dev/full');
    expect(full.stderr).toMatch(/^confman: the output cannot be written: [^\n]*\n$/);
    expect(full.status).toBe(1);
    expect(run('| head -n 1')).toMatchObject({ status: 0, stderr: '' });
  });
});

test('the build leaves an id beside the programs, by which nodes tell their builds apart', () => {
  expect(readFileSync(join(builtPrograms, 'build-id'), 'utf8')).toMatch(/^[0-9a-f]{8}$/);
});
