/** Runs the example of docs/reference/api.md as printed. The node that serves its read is behind, so it passes only with the token. */
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { until } from '../../../testing/harness/until.ts';
import { startTestApis } from '../../features/testing/test-api.ts';

const docsFile = (path: string): string => readFileSync(new URL(`../../../docs/${path}`, import.meta.url), 'utf8');
const page = docsFile('reference/api.md');

/** Returns the first code block in a language, and a pattern for the output that follows it. `…` stands for any text. */
function exampleIn(language: string): { readonly code: string; readonly output: RegExp } {
  const [, code = '', output = ''] = new RegExp(`^\`{3}${language}\n(.*?)^\`{3}\n\n\`{3}text\n(.*?)\n\`{3}`, 'ms').exec(page) ?? [];
  if (code === '') throw new Error(`the page has no ${language} block with its output`);
  return { code, output: new RegExp(`^${output.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&').replaceAll('…', '.*')}$`) };
}

/** Returns what the code prints. Node n3 applies nothing until a read waits there. */
async function run(program: string, code: string): Promise<string> {
  const apis = startTestApis({ nodes: ['n1', 'n2', 'n3'] });
  const cwd = mkdtempSync(join(tmpdir(), 'confman-api-examples-'));
  onTestFinished(async () => {
    await apis.close();
    rmSync(cwd, { recursive: true });
  });
  mkdirSync(join(cwd, '.confman'));
  writeFileSync(join(cwd, '.confman', 'admin-key'), `${apis.adminKey}\n`);
  const urls = await apis.listen();
  const behind = apis.cluster.engine('n3');
  behind.pauseApply(true);

  const local = code.replaceAll(/http:\/\/127\.0\.0\.1:6(\d)00/g, (_url, node: string) => urls[Number(node) - 1] ?? '');
  const running = promisify(execFile)(program, ['-c', local], { cwd, env: { ...process.env, no_proxy: '*' } });
  const released = until('the read waits, or the example ends', () => behind.waiters() > 0 || running.child.exitCode !== null).then(() =>
    behind.pauseApply(false),
  );
  const [{ stdout }] = await Promise.all([running, released]);
  return stdout.trimEnd();
}

test('the example for curl reads its write at a node that is behind', async () => {
  const { code, output } = exampleIn('sh');
  expect(await run('sh', code)).toMatch(output);
});

test.each(['confman.py', 'confman.go'])('the guide lists docs/examples/%s as it is', (name) => {
  expect(docsFile('guides/read-your-writes.md').split(/^```.*\n/m)).toContain(docsFile(`examples/${name}`));
});
