import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { buildSync } from 'esbuild';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { ValueValidator } from './validator.ts';

const directory = mkdtempSync(join(tmpdir(), 'confman-values-'));
const outfile = join(directory, 'worker.cjs');
const thread = { url: pathToFileURL(outfile) };

beforeAll(() => {
  // A thread of Node.js cannot load TypeScript, so it is built in the same way as the server.
  buildSync({
    entryPoints: [fileURLToPath(new URL('worker.ts', import.meta.url))],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'cjs',
  });
});
afterAll(() => rmSync(directory, { recursive: true }));

const open: ValueValidator[] = [];
const started = (): ValueValidator => {
  const validator = new ValueValidator(thread);
  open.push(validator);
  return validator;
};

afterEach(async () => {
  await Promise.all(open.splice(0).map((validator) => validator.close()));
});

test('validates large values on another thread, in any order of requests', async () => {
  const validator = started();
  const large = `[${'1,'.repeat(50_000)}1]`;
  const errors = await Promise.all([
    validator.validate('json', large),
    validator.validate('json', `${large}]`),
    validator.validate('json', large),
    validator.validate('json', '[1'),
  ]);
  expect(errors.map((error) => error?.offset ?? null)).toEqual([null, large.length, null, 2]);
});

test('completes pending validations when it is closed', async () => {
  const validator = started();
  const large = `[${'1,'.repeat(50_000)}1`;
  const pending = validator.validate('json', large);
  await validator.close();
  expect((await pending)?.offset).toBe(large.length);
  expect((await validator.validate('json', large))?.offset).toBe(large.length);
});

const matchJob = (pattern: string, value: string) =>
  ({ kind: 'match', schemas: [JSON.stringify({ pattern })], values: [{ type: 'text', value, schemas: [0] }] }) as const;

test('stops a pattern that never finishes, and serves other namespaces before the jobs that wait behind it', async () => {
  const validator = started();
  const quick = matchJob('^a', 'a');
  await Promise.all(['slow', 'other'].map(async (namespace) => validator.match(namespace, quick)));
  const order: unknown[] = [];
  const run = async (namespace: string, job: typeof quick) => order.push([namespace, await validator.match(namespace, job)]);
  await Promise.all([run('slow', matchJob('^(a+)+$', `${'a'.repeat(80)}!`)), run('slow', quick), run('other', quick)]);
  expect(order).toEqual([
    ['other', [[]]],
    ['slow', []],
    ['slow', [[]]],
  ]);
});
