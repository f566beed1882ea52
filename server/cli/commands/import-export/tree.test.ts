import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { dirname, join, relative } from 'node:path';
import { describe, expect, test } from 'vitest';
import { problem } from '../../../../lib/client/testing/scripted-server.ts';
import { CliFixture } from '../../testing/cli-fixture.ts';
import { TreeWriter } from './write-tree.ts';
import type { BatchRequest } from '../../../../lib/contract/schemas/entries.ts';

const fixture = new CliFixture();
const confman = fixture.run;

function writeTree(files: Readonly<Record<string, string | Uint8Array>>, root = 'tree'): void {
  for (const [path, content] of Object.entries(files)) {
    const file = join(fixture.workspace.cwd, root, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, content);
  }
}

/** Returns the content of every file below a folder by its path, without the manifest. */
function readTree(root: string): Record<string, string> {
  const found: Record<string, string> = {};
  const walk = (directory: string): void => {
    for (const item of readdirSync(directory, { withFileTypes: true })) {
      const path = join(directory, item.name);
      if (item.isDirectory()) walk(path);
      else if (item.name !== '.confman.json') found[relative(join(fixture.workspace.cwd, root), path)] = readFileSync(path, 'base64');
    }
  };
  walk(join(fixture.workspace.cwd, root));
  return found;
}

const batches = (): readonly BatchRequest[] =>
  fixture.api.server.requests.filter(({ path }) => path.endsWith('/batch')).map(({ body }) => JSON.parse(body) as BatchRequest);

describe('import', () => {
  test('makes folders namespaces and files keys, with types by extension if the content is valid for them', async () => {
    writeTree({
      'app/a.json': '{"a":1}',
      'app/b.yaml': 'a: 1\n',
      'app/c.yml': 'a: [',
      'app/d.json': '// no',
      'app/sub/e.toml': 'x=1',
      'app/f g.txt': '',
      'app/h.yaml': 'a: 1\na: 2\n',
    });
    const ended = await confman(['import', 'tree']);
    expect(ended.code).toBe(0);
    expect(fixture.api.entries('app').map(({ key, type }) => `${key} ${type}`)).toEqual([
      'a.json json',
      'b.yaml yaml',
      'c.yml text',
      'd.json text',
      'f g.txt text',
      'h.yaml text',
    ]);
    expect(fixture.api.entries('app/sub')).toMatchObject([{ key: 'e.toml', value: 'x=1' }]);
    expect(ended.stdout).toContain('note     app/d.json: not valid json');
    expect(ended.stdout).toContain('7 new, 0 changed, 0 equal (imported), 0 refused');
  });

  test('lists what breaks rules with the rule, stores everything else, and ends with 1', async () => {
    writeTree({
      'README.md': '# top',
      'app/fine': 'x',
      'app/binary': new Uint8Array([0xff, 0x00]),
      'app/huge': 'x'.repeat(8 * 1024 * 1024 + 1),
      '-bad/k': 'x',
      'app/.hidden/k': 'x',
      'a b/k': 'x',
      'app/e\u0301': 'x',
    });
    symlinkSync('fine', join(fixture.workspace.cwd, 'tree', 'app', 'link'));
    const socket = createServer();
    await new Promise<void>((resolve) => {
      socket.listen(join(fixture.workspace.cwd, 'tree', 'app', 'pipe'), resolve);
    });
    writeFileSync(Buffer.concat([Buffer.from(`${join(fixture.workspace.cwd, 'tree', 'app')}/`), Buffer.from([0x66, 0xff])]), 'x');
    const ended = await confman(['import', 'tree', '-o', 'json']);
    socket.close();
    expect(ended.code).toBe(1);
    const { refused } = JSON.parse(ended.stdout) as { readonly refused: readonly { readonly path: string; readonly reason: string }[] };
    const reasons = Object.fromEntries(refused.map(({ path, reason }) => [path, reason]));
    expect(reasons['README.md']).toContain('--namespace');
    expect(reasons['app/binary']).toContain('binary value needs base64');
    expect(reasons['-bad/k']).toContain('starts with a letter or digit');
    expect(reasons['app/.hidden/k']).toContain('starts with a letter or digit');
    expect(reasons['a b/k']).toContain('cannot contain spaces');
    expect(reasons['app/e\u0301']).toContain('NFC');
    expect(reasons['app/link']).toContain('symbolic link');
    expect(reasons['app/pipe']).toContain('neither a file nor a folder');
    expect(reasons['app/f\ufffd']).toContain('its name is not UTF-8');
    expect(reasons['app/huge']).toContain('no value may have more than 8388608');
    expect(refused).toHaveLength(10);
    expect(fixture.api.entries('app').map(({ key }) => key)).toEqual(['fine']);
  });

  test('puts files at the top where --namespace says, and folders below --prefix', async () => {
    writeTree({ 'README.md': '# top', 'app/k': 'x' });
    expect((await confman(['import', 'tree', '--namespace', 'docs', '--prefix', 'teams/a'])).code).toBe(0);
    expect(fixture.api.namespaces().toSorted()).toEqual(['docs', 'teams/a/app']);
  });

  test('goes below --namespace as a whole, and asks before it changes what is there', async () => {
    writeTree({ 'application.yml': 'a: 1', 'orders/application.yml': 'a: 2', '.git/config': 'x', 'orders/.DS_Store': 'x' });
    writeTree({ '.github/workflows/ci.yml': 'x', '.vscode/settings.json': '{}', 'orders/.gitkeep': '', 'orders/._application.yml': '\0' });
    fixture.api.put('orders', 'application.yml', 'not mine');
    const first = await confman(['import', 'tree', '--namespace', 'shop/x']);
    expect(first.stdout).toContain('2 new, 0 changed');
    expect(first.code).toBe(0);
    expect(first.stdout).toContain('note     .git: left out: it is not configuration');
    expect(fixture.api.namespaces().toSorted()).toEqual(['orders', 'shop/x', 'shop/x/orders']);
    expect(fixture.api.entries('orders')).toMatchObject([{ value: 'not mine' }]);

    writeTree({ 'orders/application.yml': 'a: 3' });
    const refused = await confman(['import', 'tree', '--namespace', 'shop/x']);
    expect(refused.code).toBe(2);
    expect(refused.stderr).toContain('change  shop/x/orders  application.yml  yaml');
    expect(refused.stderr).toContain('this needs --yes; nothing was imported');
    expect(fixture.api.entries('shop/x/orders')).toMatchObject([{ value: 'a: 2' }]);
    expect((await confman(['import', 'tree', '--namespace', 'shop/x', '--yes'])).code).toBe(0);
    expect(fixture.api.entries('shop/x/orders')).toMatchObject([{ value: 'a: 3' }]);
  });

  test('deletes with --prune what the tree has no file for, after a preview, and only where it has files', async () => {
    writeTree({ 'app/a': '1' });
    for (const key of ['a', 'b', 'c']) fixture.api.put('app', key, '1');
    fixture.api.put('other', 'z', '1');
    expect((await confman(['import', 'tree', '--prune', '--dry-run'])).stdout).toContain('delete  app  b\ndelete  app  c\n');
    expect((await confman(['import', 'tree', '--prune'])).code).toBe(2);
    expect(fixture.api.entries('app')).toHaveLength(3);
    const ended = await confman(['import', 'tree', '--prune', '--yes']);
    expect(ended.stdout).toContain('0 new, 0 changed, 1 equal, 2 deleted (imported), 0 refused');
    expect([...fixture.api.entries('app'), ...fixture.api.entries('other')].map(({ key }) => key)).toEqual(['a', 'z']);
    writeTree({ 'app/odd': new Uint8Array([0x61, 0xf6, 0x0a]) });
    expect((await confman(['import', 'tree', '--prune', '--yes'])).stderr).toContain('--prune needs a source without errors');
  });

  test('adds notes about the files of other tools and of exports', async () => {
    writeTree({
      'app/bom.json': '\ufeff{"a": 1}\r\n',
      'app/db%2Furl': 'x',
      'app/path%~a0af9f865bf637e6': 'x',
      'app/all.json': '{\n  "confman": 1,\n  "namespace": "shop",\n  "entries": []\n}',
    });
    const { stdout } = await confman(['import', 'tree']);
    expect(fixture.api.entry('app', 'bom.json')).toMatchObject({ type: 'json', value: '{"a": 1}\r\n' });
    expect(stdout).toContain('note     app/bom.json: stored without its byte order mark');
    for (const path of ['app/db%2Furl', 'app/path%~a0af9f865bf637e6'])
      expect(stdout).toContain(`note     ${path}: it looks like a file of confman export, whose .confman.json is missing here`);
    expect(stdout).toContain('note     app/all.json: becomes one entry; for one per key, use ./confman import FILE --from json');
    expect((await confman(['import', 'tree'])).stdout).toContain('0 new, 0 changed, 4 equal');
  });

  test('skips what is equal, and changes only what differs', async () => {
    writeTree({ 'app/a': '1', 'app/b': '2', 'app/c': '3' });
    fixture.api.put('app', 'a', '1');
    fixture.api.put('app', 'b', 'old');
    expect((await confman(['import', 'tree', '-y'])).stdout).toContain('1 new, 1 changed, 1 equal');
    expect(fixture.api.entry('app', 'a')?.revision).toBe(1);
    fixture.api.server.requests.length = 0;
    expect((await confman(['import', 'tree'])).stdout).toContain('0 new, 0 changed, 3 equal');
    expect(batches()).toEqual([]);
  });

  test('only shows what it would do with --dry-run', async () => {
    writeTree({ 'app/a': '1', 'app/b.json': '{' });
    const ended = await confman(['import', 'tree', '--dry-run']);
    expect(ended.stdout).toContain('add     app  a  text\n');
    expect(ended.stdout).toContain('2 new, 0 changed, 0 equal (would be imported), 0 refused');
    expect(fixture.api.namespaces()).toHaveLength(0);
  });

  test('prompts on a terminal, and stops when the user declines', async () => {
    writeTree({ 'app/a': '1' });
    const refused = await confman(['import', 'tree'], { terminal: true, typed: ['no'] });
    expect(refused).toMatchObject({ code: 1 });
    expect(refused.stderr).toContain('add     app  a  text');
    expect(fixture.api.namespaces()).toHaveLength(0);
    expect((await confman(['import', 'tree'], { terminal: true, typed: ['yes'] })).code).toBe(0);
    expect((await confman(['import', 'tree', '--yes'], { terminal: true })).code).toBe(0);
  });

  test('keeps every batch within the bounds of the API, whatever the values', async () => {
    // A quote takes two bytes in JSON.
    writeTree(Object.fromEntries(Array.from({ length: 300 }, (_, number) => [`app/${number}`, '"'.repeat(number < 20 ? 500_000 : 1000)])));
    expect((await confman(['import', 'tree'])).code).toBe(0);
    expect(fixture.api.entries('app')).toHaveLength(300);
    expect(batches().length).toBeGreaterThan(1);
    expect(fixture.api.server.requests.every(({ body }) => Buffer.byteLength(body) <= 8 * 1024 * 1024)).toBe(true);
  });

  test('takes what the node refuses out of its batch, and stores the rest', async () => {
    writeTree({ 'app/a': 'x', 'app/big': 'y'.repeat(1_100_000), 'app/raced': '1', 'app/z': 'x' });
    fixture.api.intercept = ({ path }) => {
      if (path.endsWith('/batch')) fixture.api.put('app', 'raced', '2');
      return null;
    };
    const ended = await confman(['import', 'tree']);
    expect(ended.code).toBe(1);
    expect(ended.stdout).toContain('refused  app/big: the value of big has 1100000 bytes');
    expect(ended.stdout).toContain('refused  app/raced: somebody has changed this entry');
    expect(fixture.api.entries('app').map(({ key, value }) => `${key} ${value}`)).toEqual(['a x', 'raced 2', 'z x']);
  });

  test('finds the refused operation even if the node does not name it', async () => {
    writeTree(Object.fromEntries(Array.from({ length: 9 }, (_, number) => [`app/${number}`, number === 6 ? 'poison' : 'x'])));
    fixture.api.intercept = ({ body, path }) =>
      path.endsWith('/batch') && body.includes('poison') ? problem('value-too-large', { detail: 'not this' }) : null;
    const ended = await confman(['import', 'tree']);
    expect(ended.stdout).toContain('refused  app/6: not this (value-too-large)');
    expect(fixture.api.entries('app')).toHaveLength(8);
  });

  test('resumes an import that an outage has interrupted', async () => {
    writeTree(Object.fromEntries(Array.from({ length: 12 }, (_, number) => [`ns${number}/k`, 'x'])));
    let down = true;
    fixture.api.intercept = ({ path }) => (down && path.includes('ns7/batch') ? problem('storage-full') : null);
    expect((await confman(['import', 'tree'])).code).toBe(5);
    down = false;
    expect((await confman(['import', 'tree'])).code).toBe(0);
    expect(fixture.api.namespaces()).toHaveLength(12);
    expect(fixture.api.namespaces().every((namespace) => fixture.api.entry(namespace, 'k')?.revision === 1)).toBe(true);
  });

  test('refuses a path that is not a folder', async () => {
    expect((await confman(['import', 'absent'])).code).toBe(2);
  });
});

describe('import --from', () => {
  test('stores what another system has exported, all of it or nothing', async () => {
    const kvs = [
      { key: Buffer.from('/shop/limits.json').toString('base64'), value: Buffer.from('{"max": 1}').toString('base64') },
      { key: Buffer.from('/shop/raw').toString('base64'), value: Buffer.from([0xff, 0x01]).toString('base64') },
    ];
    writeTree({ 'etcd.json': JSON.stringify({ header: {}, kvs, count: 2 }), '.env': 'A=1\n' });
    const refused = await confman(['import', '--from', 'etcd', 'tree/etcd.json']);
    expect(refused.code).toBe(1);
    expect(refused.stderr).toContain('1 refused, so nothing was imported');
    expect(fixture.api.namespaces()).toHaveLength(0);
    await confman(['import', '--from', 'etcd', 'tree/etcd.json', '--skip-refused']);
    expect(fixture.api.entries('shop')).toMatchObject([{ key: 'limits.json', type: 'json', value: '{"max": 1}' }]);
    expect((await confman(['import', 'tree/.env'])).stderr).toContain('--namespace');
    expect((await confman(['import', '--from', 'env', 'tree/.env', '--namespace', 'app'])).code).toBe(0);
    expect(fixture.api.entries('app')).toMatchObject([{ key: 'A', value: '1' }]);
  });

  test('maps a Vault secret to the same entry, whether its file or the whole folder is imported', async () => {
    writeTree({ 'shop/db.json': '{"request_id":"r","data":{"data":{"user":"u"},"metadata":{}}}', 'notes.txt': 'x' }, 'secret');
    expect((await confman(['import', '--from', 'vault', 'secret/', '--allow-unrestricted'])).stdout).toContain('1 new');
    expect(fixture.api.entries('secret')).toMatchObject([{ key: 'shop/db/user', value: 'u' }]);
    expect((await confman(['import', '--from', 'vault', 'secret/shop/db.json'])).stdout).toContain('0 new, 0 changed, 1 equal');
  });
});

describe('export', () => {
  test('is the inverse of import to the byte', async () => {
    writeTree({
      'a/x.json': '{"a":1}',
      'a/b/y.yaml': 'a: 1\n',
      'a/bad.json': '{',
      'c-1.0/IETF sample 1.json': ' 1 ',
      'c-1.0/100%.txt': 'p',
      'c-1.0/a%2Fb': 'q',
      'd/.dot': '\ufeff\r\n',
      'd/empty': '',
      'd/ü 👍': 'ß\0',
    });
    expect((await confman(['import', 'tree'])).code).toBe(0);
    const ended = await confman(['export', 'out']);
    expect(ended).toMatchObject({ code: 0 });
    expect(readTree('out')).toEqual(readTree('tree'));
  });

  test('brings keys and types back that file names cannot hold', async () => {
    const keys = ['db/url', 'a%2Fb', '%', 'x'.repeat(256), `deep/${'ü'.repeat(200)}.json`, '.confman.json', 'CON', 'trailing.'];
    for (const key of keys) {
      fixture.api.put('app', key, `value of ${key}`);
      fixture.api.put('top', key, `{"of":${JSON.stringify(key)}}`, 'json');
    }
    const before = { app: fixture.api.entries('app'), top: fixture.api.entries('top') };
    expect((await confman(['export', 'out'])).code).toBe(0);
    expect((await confman(['export', 'top-out', '--namespace', 'top'])).code).toBe(0);
    fixture.api.clear();
    expect((await confman(['import', 'out', '--yes'])).code).toBe(0);
    const strip = (entries: typeof before.app): unknown => entries.map(({ key, value, type }) => [key, value, type]);
    expect(strip(fixture.api.entries('app'))).toEqual(strip(before.app));
    expect(strip(fixture.api.entries('top'))).toEqual(strip(before.top));
    fixture.api.clear();
    expect((await confman(['import', 'top-out', '--namespace', 'top'])).code).toBe(0);
    expect(strip(fixture.api.entries('top'))).toEqual(strip(before.top));
  });

  test('is complete when two entries map to one path, also on file systems that ignore case', async () => {
    for (const [namespace, key] of [
      ['case', 'Key'],
      ['case', 'key'],
      ['app', 'k'],
      ['App', 'other'],
      ['a', 'b'],
      ['a/b', 'c'],
      ['a', 'B'],
    ] as const)
      fixture.api.put(namespace, key, `${namespace} ${key}`);
    const before = fixture.api
      .namespaces()
      .flatMap((namespace) => fixture.api.entries(namespace).map(({ key, value }) => `${namespace} ${key} ${value}`));
    expect((await confman(['export', 'out'])).code).toBe(0);
    const paths = Object.keys(readTree('out'));
    expect(new Set(paths.map((path) => path.toLowerCase())).size).toBe(7);
    expect(paths).toContain('a/b/c');
    fixture.api.clear();
    expect((await confman(['import', 'out'])).code).toBe(0);
    const after = fixture.api
      .namespaces()
      .flatMap((namespace) => fixture.api.entries(namespace).map(({ key, value }) => `${namespace} ${key} ${value}`));
    expect(after.toSorted()).toEqual(before.toSorted());
  });

  test('into the same folder removes the files of deleted entries, and nothing else', async () => {
    for (const key of ['a', 'b', 'sub/x']) fixture.api.put('app', key, '1');
    fixture.api.put('app/sub', 'y', '1');
    expect((await confman(['export', 'out'])).code).toBe(0);
    writeTree({ 'app/mine': 'm' }, 'out');
    fixture.api.clear();
    fixture.api.put('app', 'a', '2');
    fixture.api.put('app/b', 'now-a-folder', '3');
    const ended = await confman(['export', 'out', '--force']);
    expect(ended.stdout).toContain('removed  app/sub/y: its entry no longer exists');
    expect(Object.keys(readTree('out')).toSorted()).toEqual(['app/a', 'app/b/now-a-folder', 'app/mine']);
    expect(existsSync(join(fixture.workspace.cwd, 'out', 'app', 'sub'))).toBe(false);
    // An export of another part of the cluster does not remove the earlier one.
    expect((await confman(['export', 'out', '--namespace', 'app/b', '--force'])).code).toBe(0);
    expect(Object.keys(readTree('out')).toSorted()).toEqual(['app/a', 'app/b/now-a-folder', 'app/mine', 'now-a-folder']);
  });

  test('takes a part of the tree when asked', async () => {
    fixture.api.put('teams/a', 'k', '1');
    fixture.api.put('teams/a/prod', 'k', '2');
    fixture.api.put('teams/ab', 'k', '3');
    expect((await confman(['export', 'part', '--prefix', 'teams/a'])).code).toBe(0);
    expect(Object.keys(readTree('part')).toSorted()).toEqual(['k', 'prod/k']);
    expect((await confman(['export', 'one', '--namespace', 'teams/a'])).code).toBe(0);
    expect(Object.keys(readTree('one'))).toEqual(['k']);
    expect((await confman(['import', 'part', '--prefix', 'copy'])).code).toBe(0);
    expect([...fixture.api.entries('copy'), ...fixture.api.entries('copy/prod')].map(({ value }) => value)).toEqual(['1', '2']);
  });

  test('writes into an empty folder only, unless forced', async () => {
    fixture.api.put('app', 'k', 'new');
    writeTree({ 'app/k': 'old' }, 'out');
    expect((await confman(['export', 'out'])).code).toBe(2);
    expect((await confman(['export', 'out', '--force'])).code).toBe(0);
    expect(readFileSync(join(fixture.workspace.cwd, 'out', 'app', 'k'), 'utf8')).toBe('new');
  });

  test('writes nothing outside its folder, whatever a server sends', () => {
    const root = join(fixture.workspace.cwd, 'out');
    const writer = new TreeWriter(root, { overwrite: false, scope: 'all', folders: ['../cluster/up'] });
    const entry = {
      namespace: 'x',
      key: 'k',
      value: 'v',
      type: 'text' as const,
      revision: 1,
      version: '1:1',
      createdAt: '',
      updatedAt: '',
      updatedBy: '',
      message: '',
    };
    writer.write({ ...entry, key: '../../evil' }, 'app');
    writer.write({ ...entry, key: '..' }, 'app');
    writer.write(entry, '../cluster/up');
    expect(writer.written).toBe(0);
    expect(writer.refused).toHaveLength(3);
    expect(existsSync(join(fixture.workspace.cwd, 'up'))).toBe(false);
  });
});
