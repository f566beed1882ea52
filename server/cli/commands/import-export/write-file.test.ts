import { execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { writeWholeFile } from './write-file.ts';

let dir = '';
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'confman-export-'));
});
afterEach(() => {
  rmSync(dir, { recursive: true, force: true });
});

test('a full disk leaves the file of an earlier export as it was, and no part of a new one', () => {
  const [old, created] = [join(dir, 'old'), join(dir, 'new')];
  writeFileSync(old, 'the old one');
  const source = pathToFileURL(join(import.meta.dirname, 'write-file.ts')).href;
  const program = `import(${JSON.stringify(source)}).then(({ writeWholeFile }) => {
    for (const path of ${JSON.stringify([old, created])})
      try { writeWholeFile(path, 'x'.repeat(100_000), { overwrite: true }); } catch (error) { console.log(error.message); }
  })`;
  // The limit is 8 blocks of 512 bytes, so the first write ends after 4 KiB and the next one fails.
  const script = 'ulimit -f 8; exec "$0" --import tsx --input-type=module -e "$1"';
  const env = { ...process.env, TSX_DISABLE_CACHE: '1' };
  const output = execFileSync('sh', ['-c', script, process.execPath, program], { encoding: 'utf8', env, cwd: import.meta.dirname });
  expect(output).toContain(`${old} cannot be written: EFBIG`);
  expect(output).toContain(`${created} cannot be written: EFBIG`);
  expect([readdirSync(dir), readFileSync(old, 'utf8')]).toEqual([['old'], 'the old one']);
});

test('a replaced file keeps its mode, and the link that leads to it', () => {
  const [file, link] = [join(dir, 'file'), join(dir, 'link')];
  writeFileSync(file, 'old');
  chmodSync(file, 0o640);
  symlinkSync('file', link);
  writeWholeFile(link, 'new', { overwrite: true });
  expect([readFileSync(file, 'utf8'), statSync(file).mode & 0o777, readdirSync(dir)]).toEqual(['new', 0o640, ['file', 'link']]);
  expect(() => {
    writeWholeFile(file, 'other', { overwrite: false });
  }).toThrow('EEXIST');
  expect(readFileSync(file, 'utf8')).toBe('new');
});
