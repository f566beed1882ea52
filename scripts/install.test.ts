import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

test.each([
  [9, true],
  [10, false],
])('compiles SQLite only for a Node.js that would load the result: Node-API %i', (napi, compiles) => {
  // In this checkout no driver loads, and npm is not on the PATH.
  const root = mkdtempSync(join(tmpdir(), 'confman-install-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const file of ['install.mjs', 'lock.mjs']) cpSync(join(import.meta.dirname, file), join(root, 'scripts', file));
  mkdirSync(join(root, 'node_modules'));
  for (const file of ['package-lock.json', 'node_modules/.package-lock.json']) writeFileSync(join(root, file), '{"packages":{}}');
  const script = `Object.defineProperty(process.versions, 'napi', { value: '${napi}' });
    import('./scripts/install.mjs').then((install) => install.ensureInstalled());`;
  const env = { ...process.env, PATH: root, NODE_PATH: '' };
  const { status, stderr } = spawnSync(process.execPath, ['--eval', script], { cwd: root, env, encoding: 'utf8' });
  expect([stderr.includes('compiling SQLite'), status], stderr).toEqual([compiles, compiles ? 1 : 0]);
});
