import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

import { afterEach, beforeEach, expect, test, vi } from 'vitest';

const ROOT = fileURLToPath(new URL('..', import.meta.url));

/** A fake Next: it refuses to build beside another one, and does not finish while the file `slow` exists. */
const NEXT = `
  const { existsSync, mkdirSync, readFileSync, writeFileSync } = require('node:fs');
  const isAlive = (pid) => { try { return process.kill(pid, 0); } catch { return false; } };
  if (existsSync('building') && isAlive(Number(readFileSync('building', 'utf8')))) {
    console.error('Another next build process is already running');
    process.exit(1);
  }
  writeFileSync('building', String(process.pid));
  if (existsSync('slow')) setInterval(() => {}, 1000);
  else { mkdirSync('.next/server', { recursive: true }); writeFileSync('.next/BUILD_ID', 'built'); }`;

let checkout = '';
/** Process id of the build that was killed. */
let first = 0;
const path = (name: string): string => join(checkout, name);
beforeEach(() => {
  checkout = mkdtempSync(join(tmpdir(), 'confman-build-'));
  cpSync(join(ROOT, 'scripts'), path('scripts'), { recursive: true });
  for (const folder of ['app', 'node_modules/next/dist/bin']) mkdirSync(path(folder), { recursive: true });
  for (const name of ['esbuild', '@esbuild']) symlinkSync(join(ROOT, 'node_modules', name), path(`node_modules/${name}`));
  writeFileSync(path('package.json'), '{"version":"0.0.0"}');
  writeFileSync(path('app/page.tsx'), 'export default null;');
  writeFileSync(path('node_modules/next/dist/bin/next'), NEXT);
});
afterEach(() => {
  if (isAlive(first)) process.kill(first);
  rmSync(checkout, { recursive: true, force: true });
});

function isAlive(pid: number): boolean {
  try {
    return pid > 0 && process.kill(pid, 0);
  } catch {
    return false;
  }
}

function build(): ChildProcess {
  const program = `import { ensurePart } from ${JSON.stringify(pathToFileURL(path('scripts/build.mjs')).href)}; await ensurePart('web');`;
  return spawn(process.execPath, ['--input-type=module', '-e', program], { cwd: checkout, stdio: 'inherit' });
}

test('a build that was killed ends, and the next one takes its place', async () => {
  writeFileSync(path('slow'), '');
  const killed = build();
  await vi.waitUntil(() => existsSync(path('building')) && readFileSync(path('building'), 'utf8') !== '', { timeout: 60_000 });
  first = Number(readFileSync(path('building'), 'utf8'));
  killed.kill('SIGKILL');
  await once(killed, 'exit');
  rmSync(path('slow'));
  expect(await once(build(), 'exit')).toEqual([0, null]);
  expect(existsSync(path('.next/BUILD_ID'))).toBe(true);
  expect(isAlive(first)).toBe(false);
});
