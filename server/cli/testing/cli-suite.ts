/**
 * Tests the command line from outside against a cluster. The same suite runs against the API in the test's process and against real
 * clusters.
 */
import { spawn } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { ClusterStatus } from '../../../lib/contract/cluster.ts';
import { BackupReader } from '../../libraries/backup/format.ts';
import type { ApiKey, AuditEvent, Entry, Revision } from '../../../lib/contract/model.ts';

export interface CliTarget {
  readonly name: string;
  /** Base URLs of the nodes; at least one. */
  readonly endpoints: () => readonly string[];
  readonly adminKey: () => string;
  /** Path of the built program, or a function that runs it in this process. */
  readonly cli: { readonly path: () => string } | { readonly run: RunInProcess };
  /** Folder tree to import and export in addition to the suite's own one. */
  readonly tree?: (() => string) | undefined;
}

export interface Outcome {
  readonly code: number;
  readonly stdout: string;
  readonly stdoutBytes: Buffer;
  readonly stderr: string;
}

export interface RunOptions {
  readonly cwd: string;
  readonly env: Readonly<Record<string, string>>;
  readonly stdin: string;
  readonly signal: AbortSignal;
  readonly onOutput: (stdout: string) => void;
}
export type RunInProcess = (argv: readonly string[], options: RunOptions) => Promise<Outcome>;

interface SuiteFixture {
  readonly directory: string;
  readonly run: (argv: readonly string[], options?: Partial<RunOptions>) => Promise<Outcome>;
}

/** Declares the suite. It uses random names, so it can run on a cluster that others use as well. */
export function runCliSuite(target: CliTarget): void {
  const directory = mkdtempSync(join(tmpdir(), 'confman-cli-suite-'));
  const fixture: SuiteFixture = {
    directory,
    run: async (argv, options) => {
      const env = {
        HOME: directory,
        XDG_STATE_HOME: join(directory, 'state'),
        PATH: process.env['PATH'] ?? '',
        CONFMAN_ENDPOINT: target.endpoints().join(','),
        CONFMAN_KEY: target.adminKey(),
      };
      const full: RunOptions = {
        cwd: directory,
        stdin: '',
        signal: new AbortController().signal,
        onOutput: () => undefined,
        ...options,
        env: { ...env, ...options?.env },
      };
      return 'run' in target.cli ? target.cli.run(argv, full) : runProgram(target.cli.path(), argv, full);
    },
  };
  describe(`the command line on ${target.name}`, () => {
    afterAll(() => {
      rmSync(directory, { recursive: true, force: true });
    });
    entriesSuite(fixture, target);
    treeSuite(fixture, target);
    operationSuite(fixture, target);
  });
}

async function runProgram(path: string, argv: readonly string[], { cwd, env, stdin, signal, onOutput }: RunOptions): Promise<Outcome> {
  // The path is either a built bundle or the launcher of a checkout.
  const [command, args] = path.endsWith('.mjs') ? [process.execPath, [path, ...argv]] : [path, [...argv]];
  const child = spawn(command, args, { cwd, env: { ...env } as unknown as NodeJS.ProcessEnv, stdio: 'pipe' });
  const [stdout, stderr]: [Buffer[], Buffer[]] = [[], []];
  child.stdout.on('data', (chunk: Buffer) => {
    stdout.push(chunk);
    onOutput(Buffer.concat(stdout).toString('utf8'));
  });
  child.stderr.on('data', (chunk: Buffer) => stderr.push(chunk));
  signal.addEventListener('abort', () => child.kill('SIGINT'));
  child.stdin.on('error', () => undefined);
  child.stdin.end(stdin);
  const code = await new Promise<number>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (status) => {
      resolve(status ?? -1);
    });
  });
  return {
    code,
    stdout: Buffer.concat(stdout).toString('utf8'),
    stdoutBytes: Buffer.concat(stdout),
    stderr: Buffer.concat(stderr).toString('utf8'),
  };
}

let nameCount = 0;
function uniqueName(what: string): string {
  return `cli-${what}-${process.pid.toString(36)}${Math.random().toString(36).slice(2, 8)}${nameCount++}`;
}

async function succeed(fixture: SuiteFixture, argv: readonly string[], options?: Partial<RunOptions>): Promise<string> {
  const { code, stdout, stderr } = await fixture.run(argv, options);
  expect(code, `confman ${argv.join(' ')}: ${stderr}`).toBe(0);
  return stdout;
}

async function json<T>(fixture: SuiteFixture, argv: readonly string[], options?: Partial<RunOptions>): Promise<T> {
  return JSON.parse(await succeed(fixture, [...argv, '-o', 'json'], options)) as T;
}

function entriesSuite(fixture: SuiteFixture, target: CliTarget): void {
  const namespace = uniqueName('entries');

  test('stores values to the byte, and reads them back through every node at once', async () => {
    for (const [at, value] of ['plain', '', 'line\n', '\ufeffgrüße 👍\r\n', '\0'].entries()) {
      await succeed(fixture, ['put', namespace, `exact/${at}`, '-'], { stdin: value });
      for (const endpoint of target.endpoints()) {
        const { stdoutBytes, stderr } = await fixture.run(['get', namespace, `exact/${at}`], { env: { CONFMAN_ENDPOINT: endpoint } });
        expect(stdoutBytes, stderr).toEqual(Buffer.from(value));
      }
    }
  });

  test('stores a JSON file with a byte order mark like a clean one', async () => {
    await succeed(fixture, ['put', namespace, 'marked', '-', '--type', 'json'], { stdin: '\ufeff{}\n' });
    expect(await succeed(fixture, ['get', namespace, 'marked'])).toBe('{}\n');
  });

  test('reads in every mode', async () => {
    await succeed(fixture, ['put', namespace, 'mode', 'x']);
    for (const mode of ['eventual', 'read-your-writes', 'linearizable'])
      expect(await succeed(fixture, ['get', namespace, 'mode', '--consistency', mode])).not.toBe('');
    const { version } = await json<Entry>(fixture, ['get', namespace, 'mode']);
    expect(await succeed(fixture, ['get', namespace, 'mode', '--min-version', version])).toBe('x');
  });

  test('keeps revisions, shows them, and restores them', async () => {
    await succeed(fixture, ['put', namespace, 'h', '{"a":1}', '--type', 'json', '-m', 'first']);
    await succeed(fixture, ['put', namespace, 'h', '{"a":2}']);
    expect((await json<readonly { readonly value: string }[]>(fixture, ['history', namespace, 'h'])).map(({ value }) => value)).toEqual([
      '{"a":2}',
      '{"a":1}',
    ]);
    expect(await succeed(fixture, ['diff', namespace, 'h'])).toContain('-{"a":1}');
    await succeed(fixture, ['rm', namespace, 'h']);
    expect((await fixture.run(['get', namespace, 'h'])).code).toBe(3);
    expect(await json<readonly Revision[]>(fixture, ['deleted', namespace])).toMatchObject([{ key: 'h', revision: 3, deleted: true }]);
    expect(await json<readonly Revision[]>(fixture, ['deleted', namespace, '--prefix', 'x'])).toEqual([]);
    await succeed(fixture, ['restore', namespace, 'h', '1']);
    expect(await json<Entry>(fixture, ['get', namespace, 'h'])).toMatchObject({ value: '{"a":1}', type: 'json', revision: 4 });
    expect(await succeed(fixture, ['get', namespace, 'h', '--revision', '2'])).toBe('{"a":2}');
  });

  test('binds writes to versions', async () => {
    const { version } = await json<{ readonly version: string }>(fixture, ['put', namespace, 'cas', '1', '--create']);
    expect((await fixture.run(['put', namespace, 'cas', '2', '--create'])).code).toBe(4);
    await succeed(fixture, ['put', namespace, 'cas', '2', '--if-match', version]);
    expect((await fixture.run(['put', namespace, 'cas', '3', '--if-match', version])).code).toBe(4);
    expect(await succeed(fixture, ['get', namespace, 'cas'])).toBe('2');
  });

  test('edits with the version that was read', async () => {
    await succeed(fixture, ['put', namespace, 'edited', 'before']);
    const editor = join(fixture.directory, 'editor');
    writeFileSync(editor, '#!/bin/sh\nprintf after > "$1"\n');
    chmodSync(editor, 0o755);
    await succeed(fixture, ['edit', namespace, 'edited'], { env: { EDITOR: editor } });
    expect(await succeed(fixture, ['get', namespace, 'edited'])).toBe('after');
  });

  test('prints changes as they come', async () => {
    const controller = new AbortController();
    let seen = '';
    const watching = fixture.run(['watch', namespace, '--values'], { signal: controller.signal, onOutput: (stdout) => (seen = stdout) });
    // The watch begins at an unknown moment, so changes are made until it has printed one.
    for (let number = 0; !seen.includes('ticking'); number++) await succeed(fixture, ['put', namespace, 'ticking', String(number)]);
    controller.abort();
    expect((await watching).code).toBe(0);
    expect(seen).toMatch(/put \S+ ticking revision \d+ = \d+ {2}by /);
  });

  test('exits with the code of each kind of failure', async () => {
    expect((await fixture.run(['get', namespace, 'absent'])).code).toBe(3);
    expect((await fixture.run(['get', namespace, 'absent'], { env: { CONFMAN_KEY: 'confman_nobodys-key-0123456789' } })).code).toBe(6);
    expect((await fixture.run(['put', namespace, 'k', '{', '--type', 'json'])).code).toBe(1);
    expect((await fixture.run(['get', 'bad namespace', 'k'])).code).toBe(2);
    expect((await fixture.run(['get', namespace, 'mode', '--min-version', '1:999999999', '--max-wait', '50ms'])).code).toBe(5);
    expect((await fixture.run(['get', namespace, 'mode', '--min-version', 'bbbbbbbb.bbbbbbbb/1:1'])).code).toBe(4);
    expect(
      (await fixture.run(['get', namespace, 'mode', '--timeout', '300ms'], { env: { CONFMAN_ENDPOINT: 'http://127.0.0.1:1' } })).code,
    ).toBe(5);
  });
}

/** Returns the content of every file below a folder in base64, by path. The manifest is left out. */
function readTree(root: string): ReadonlyMap<string, string> {
  const found = new Map<string, string>();
  const walk = (directory: string): void => {
    for (const item of readdirSync(directory, { withFileTypes: true })) {
      const path = join(directory, item.name);
      if (item.isDirectory()) walk(path);
      else if (item.name !== '.confman.json') found.set(relative(root, path), readFileSync(path, 'base64'));
    }
  };
  walk(root);
  return found;
}

function treeSuite(fixture: SuiteFixture, target: CliTarget): void {
  const generated = join(fixture.directory, 'made-up');
  const prefix = uniqueName('tree');

  beforeAll(() => {
    for (let number = 0; number < 300; number++) {
      const file = join(
        generated,
        `kind-${number % 40}`,
        number % 3 === 0 ? 'deep/er' : '',
        `Sample ${number}.${['json', 'yaml', 'toml', 'txt'][number % 4]}`,
      );
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, number % 11 === 0 ? `: [broken "${number}\r\n` : `{"number": ${number}, "text": "${'grüße '.repeat(number)}"}\n`);
    }
    mkdirSync(join(generated, 'odd'));
    writeFileSync(join(generated, 'odd', '.hidden'), '\ufeff');
    writeFileSync(join(generated, 'odd', 'empty.json'), '');
    writeFileSync(join(generated, 'odd', '100% a%2Fb'), 'x');
  });

  const trees = [{ what: 'a made-up tree', tree: () => generated, into: prefix, topToo: false }];
  if (target.tree !== undefined) trees.push({ what: 'a tree of real files', tree: target.tree, into: uniqueName('real'), topToo: true });

  test.each(trees)('loads $what, skips what is equal, and gives the same bytes back', async ({ tree, into, topToo }) => {
    // Export takes the files at the top from the prefix itself, so they are imported there.
    const argv = ['import', tree(), '--prefix', into, ...(topToo ? ['--namespace', into] : [])];
    const files = readTree(tree());
    const report = await json<{ readonly added: readonly unknown[]; readonly refused: readonly unknown[] }>(fixture, argv);
    expect([report.added.length, report.refused]).toEqual([files.size, []]);
    expect(await succeed(fixture, argv)).toContain(`0 new, 0 changed, ${files.size} equal`);
    const out = join(fixture.directory, `out-${into}`);
    await succeed(fixture, ['export', out, '--prefix', into]);
    expect(readTree(out)).toEqual(files);
  });

  test('gives every imported entry back equal through every node', async () => {
    for (const [at, endpoint] of target.endpoints().entries()) {
      const out = join(fixture.directory, `out-${prefix}-${at}`);
      await succeed(fixture, ['export', out, '--prefix', prefix], { env: { CONFMAN_ENDPOINT: endpoint } });
      expect(readTree(out)).toEqual(readTree(generated));
    }
  });
}

function operationSuite(fixture: SuiteFixture, target: CliTarget): void {
  test('shows the cluster', async () => {
    const status = await json<ClusterStatus>(fixture, ['status']);
    expect(status.nodes.length).toBeGreaterThanOrEqual(target.endpoints().length);
    expect(await succeed(fixture, ['status'])).toContain(status.cluster.id);
    expect(await succeed(fixture, ['members'])).toContain(status.node);
    expect(await succeed(fixture, ['groups'])).toContain('default');
  });

  test('writes a backup to standard output, and no file of that name', async () => {
    const { code, stdoutBytes } = await fixture.run(['backup', '-']);
    const reader = new BackupReader();
    reader.write(stdoutBytes);
    expect([code, reader.end().groups.length > 0, existsSync(join(fixture.directory, '-'))]).toEqual([0, true, false]);
  });

  test('says which entries a path stands for, and where a new one would go', async () => {
    const top = uniqueName('where');
    expect(await succeed(fixture, ['where', '--path', `${top}/b/c`])).toBe(
      `Nothing has the path ${top}/b/c. It would be written to ${top} as b/c.\n`,
    );
    await succeed(fixture, ['put', top, 'b/c', 'x']);
    await succeed(fixture, ['put', `${top}/b`, 'other', 'x']);
    expect(await succeed(fixture, ['where', '--path', `/${top}/b/c`])).toBe(`${top}/b/c is b/c in ${top}.\n`);
    await succeed(fixture, ['put', `${top}/b`, 'c', 'x']);
    expect(await json(fixture, ['where', '--path', `${top}/b/c`])).toEqual({
      path: `${top}/b/c`,
      entries: [
        { namespace: `${top}/b`, key: 'c' },
        { namespace: top, key: 'b/c' },
      ],
      target: { namespace: `${top}/b`, key: 'c' },
    });
    expect(await succeed(fixture, ['where', '--path', `${top}/b/new`])).toContain(`written to ${top}/b as new`);
    for (const argv of [['where'], ['where', top, '--path', 'a/b'], ['where', '--path', 'folder/']])
      expect((await fixture.run(argv)).code).toBe(2);
  });

  test('makes, lists and revokes keys that may do what their role and scope say', async () => {
    const namespace = uniqueName('scoped');
    const name = uniqueName('key');
    const created = await json<ApiKey & { readonly secret: string }>(fixture, [
      'keys',
      'create',
      name,
      '--role',
      'viewer',
      '--scope',
      namespace,
    ]);
    await succeed(fixture, ['put', namespace, 'k', 'x']);
    const env = { CONFMAN_KEY: created.secret };
    expect(await succeed(fixture, ['get', namespace, 'k'], { env })).toBe('x');
    expect((await fixture.run(['put', namespace, 'k', 'y'], { env })).code).toBe(6);
    expect((await json<readonly ApiKey[]>(fixture, ['keys', 'list'])).map((key) => key.name)).toContain(name);
    const byName = await fixture.run(['keys', 'revoke', name, '--yes']);
    expect([byName.code, byName.stderr]).toEqual([3, expect.stringContaining(`confman keys revoke ${created.id}`)]);
    await succeed(fixture, ['keys', 'revoke', created.id, '--yes']);
    expect((await fixture.run(['get', namespace, 'k', '--consistency', 'linearizable'], { env })).code).toBe(6);
  });

  test('prints a new key as YAML, with its secret', async () => {
    expect(await succeed(fixture, ['keys', 'create', uniqueName('yaml'), '--role', 'viewer', '-o', 'yaml'])).toMatch(/^secret: confman_/m);
  });

  test('finds entries, and who changed them', async () => {
    const namespace = uniqueName('found');
    await succeed(fixture, ['put', namespace, 'needle', `hay-${namespace}`, '-m', 'why']);
    expect(await json<readonly Entry[]>(fixture, ['search', `HAY-${namespace}`])).toMatchObject([{ namespace, key: 'needle' }]);
    const events = await json<readonly AuditEvent[]>(fixture, ['audit', namespace]);
    expect(events.map(({ action }) => action)).toContain('config.created');
    expect(events.find(({ action }) => action === 'config.created')).toMatchObject({ key: 'needle', message: 'why' });
    expect(await json<readonly AuditEvent[]>(fixture, ['audit', namespace, '--search', 'NEEDLE'])).toMatchObject([{ key: 'needle' }]);
    expect(await json<readonly AuditEvent[]>(fixture, ['audit', namespace, '--search', 'no such thing'])).toEqual([]);
    await succeed(fixture, ['rm', namespace, '--recursive', '--yes']);
    expect(await json<readonly AuditEvent[]>(fixture, ['audit', namespace, '--action', 'namespace.deleted'])).toHaveLength(1);
  });
}
