import { strToU8, zipSync } from 'fflate';
import { expect, test } from 'vitest';
import type { Entry } from '../../lib/contract/model.ts';
import { fileEntries, planFiles, readTextFile } from './file-entries.ts';

test('files become entries of the type that their content has', async () => {
  expect(
    await fileEntries([
      { path: 'a/b.json', text: '{"a": 1}' },
      { path: 'a/c.json', text: '// comment\n{}' },
      { path: 'd.yml', text: 'a: 1\n' },
      { path: 'e.toml', text: 'a = 1' },
      readTextFile('f.png', new Uint8Array([0x89, 0x50, 0x4e, 0x47, 0xff]).buffer),
      readTextFile('g.env', new Uint8Array([0xff, 0xfe, 0x41, 0x00]).buffer),
      { path: 'h.json', text: '\ufeff{}' },
      { path: 'a/.git/config', text: '' },
    ]),
  ).toMatchObject([
    { key: 'a/b.json', value: '{"a": 1}', type: 'json' },
    { key: 'a/c.json', value: '// comment\n{}', type: 'text' },
    { key: 'd.yml', value: 'a: 1\n', type: 'yaml' },
    { key: 'e.toml', value: 'a = 1', type: 'text' },
    { key: 'f.png', value: '', type: 'text', fault: 'its encoding is not UTF-8: save it as UTF-8. A binary value needs base64' },
    { key: 'g.env', value: 'A', type: 'text' },
    { key: 'h.json', value: '{}', type: 'json' },
  ]);
});

test('a folder that the command line has exported comes back with its keys and types', async () => {
  const text = '{"format": "confman-export-1", "files": {"db%2Furl": {"key": "db/url"}, "sub/pool": {"type": "number"}}}';
  expect(
    await fileEntries([
      { path: '.confman.json', text },
      { path: 'db%2Furl', text: 'postgres://db' },
      readTextFile('sub/pool', new Uint8Array([0x35]).buffer),
    ]),
  ).toMatchObject([
    { key: 'db/url', value: 'postgres://db', type: 'text' },
    { key: 'sub/pool', value: '5', type: 'number' },
  ]);
});

test('a pointer is refused, and an encrypted file is left to the review', async () => {
  const [vault, pointer] = ['$ANSIBLE_VAULT;1.1;AES256\n', 'version https://git-lfs.github.com/spec/v1\n'];
  const entry = (key: string, value: string): Entry => ({ key, value, type: 'text' }) as Entry;
  const files = Object.entries({ own: vault, inherited: pointer, sealed: `${vault}2`, new: vault }).map(([path, text]) => ({ path, text }));
  const plan = await planFiles(await fileEntries(files), [entry('own', 'a'), entry('sealed', `${vault}1`)], [entry('inherited', 'b')]);
  expect(plan).toMatchObject([
    { kind: 'changed' },
    { kind: 'refused', reason: expect.stringContaining('Git LFS') as string },
    { kind: 'changed' },
    { kind: 'added' },
  ]);
});

test('archives of other systems come apart into their settings', async () => {
  const apollo = zipSync({ 'ann/shop/PROD/shop+default+application.properties': strToU8('timeout=5') });
  const nacos = zipSync({ 'G/limits.json': strToU8('{}'), '.meta.yml': strToU8('') });
  const read = (bytes: Uint8Array) => readTextFile('export.zip', new Uint8Array(bytes).buffer);
  const notes: string[] = [];
  expect(await fileEntries([read(apollo), read(nacos)], ({ text }) => void notes.push(text))).toMatchObject([
    { key: 'shop/PROD/timeout', value: '5', type: 'text' },
    { key: 'G/limits.json', value: '{}', type: 'json' },
  ]);
  expect(notes).toEqual([expect.stringMatching(/^Apollo: .*not released/), expect.stringMatching(/^Nacos: /)]);
  expect(await fileEntries([read(strToU8('PK'))])).toMatchObject([{ fault: 'export.zip is not a zip archive, or is damaged' }]);
});
