import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { replaceFile } from './atomic-file.ts';

let dir = '';
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'confman-atomic-'));
});
afterEach(() => {
  rmSync(dir, { recursive: true, force: true });
});

test('keeps the old file when the disk takes only a part of the new one', () => {
  const file = join(dir, 'kept.json');
  replaceFile(file, 'the old one');
  const source = pathToFileURL(join(import.meta.dirname, 'atomic-file.ts')).href;
  const program = `import(${JSON.stringify(source)}).then(({ replaceFile }) => {
    try { replaceFile(${JSON.stringify(file)}, 'x'.repeat(100_000)); console.log('written'); } catch (error) { console.log(error.code); }
  })`;
  // The limit is 8 blocks of 512 bytes, so the first write ends after 4 KiB and the next one fails.
  const script = 'ulimit -f 8; exec "$0" --import tsx --input-type=module -e "$1"';
  const env = { ...process.env, TSX_DISABLE_CACHE: '1' };
  const output = execFileSync('sh', ['-c', script, process.execPath, program], { encoding: 'utf8', env, cwd: import.meta.dirname });
  expect([output.trim(), readFileSync(file, 'utf8'), readdirSync(dir)]).toEqual(['EFBIG', 'the old one', ['kept.json']]);
});
