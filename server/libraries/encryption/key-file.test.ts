import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { parseKeyFile, readKeyFile } from './key-file.ts';

const line = (fill: number) => Buffer.alloc(32, fill).toString('base64');

test('reads keys in their order, however an editor has saved them', () => {
  const keys = fc.uniqueArray(
    fc.uint8Array({ minLength: 32, maxLength: 32 }).map((key) => Buffer.from(key).toString('base64')),
    { minLength: 1, maxLength: 8 },
  );
  fc.assert(
    fc.property(
      keys,
      fc.constantFrom('', '\uFEFF', '\uFEFF# keys\n'),
      fc.constantFrom('\n', '\r\n', '\r', ' \n\n\t', '\n# old\n'),
      (all, start, between) => {
        expect(parseKeyFile(start + [...all, all[0]].join(between)).map((key) => key.toString('base64'))).toEqual(all);
      },
    ),
    { seed: 1 },
  );
});

test.each([
  ['# none\n', /^it has no key/],
  [`${line(1)}\n${line(2).slice(1)}`, /^line 2 is not a key, [\w ,:"-]+FILE"$/],
  ['ab'.repeat(32), /^line 1 is not a key/],
  [Array.from({ length: 9 }, (_, at) => line(at)).join('\n'), /at most 8/],
])('refuses an invalid file (%#)', (text, message) => {
  expect(() => parseKeyFile(text)).toThrow(message);
});

test('refuses a file inside the data directory, also through a link, and one that is no small regular file', () => {
  const dir = mkdtempSync(join(tmpdir(), 'confman-keys-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const read = (name: string) => () => readKeyFile(join(dir, name), join(dir, 'data'));
  mkdirSync(join(dir, 'data'));
  for (const name of ['data/keys', 'data-keys']) writeFileSync(join(dir, name), line(1));
  writeFileSync(join(dir, 'large'), line(1).padEnd(70_000));
  symlinkSync(join(dir, 'data/keys'), join(dir, 'link'));
  expect(read('data-keys')()).toHaveLength(1);
  for (const name of ['data/keys', 'link']) expect(read(name)).toThrow('inside the data directory');
  for (const name of ['data', 'large']) expect(read(name)).toThrow('not a regular file of at most');
  expect(read('none')).toThrow('no such file');
});
