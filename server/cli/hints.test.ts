import { execFileSync } from 'node:child_process';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { problemOf } from '../http/problem-body.ts';
import { noteInstance } from '../features/testing/note-instance.ts';
import { CliFixture } from './testing/cli-fixture.ts';
import type { CliResult } from './testing/test-io.ts';
import { apiKey, TestNode } from './testing/test-node.ts';

const cli = new CliFixture();
let current: TestNode;

/** Runs a line as a shell splits it, without any variables. */
async function shell(line: string, stdin = 'k=3'): Promise<CliResult> {
  const words = execFileSync('sh', ['-c', String.raw`printf '%s\0' ${line}`], { encoding: 'utf8' }).split('\0');
  return cli.workspace.run(words.slice(0, -1), { stdin });
}

/** The arguments of the suggested commands. Each ends with its line, at a double quote, or where the sentence goes on. */
const hintsOf = ({ stdout, stderr }: CliResult): string[] =>
  Array.from(
    `${stdout}${stderr}`.matchAll(/(?<!Usage: |See )\.\/confman (.+?)(?:"| with the same| undoes it| \([a-z-]+\)$|$)/gm),
    ([, line = '']) => line,
  );

beforeEach(async () => {
  current = await TestNode.start({ clusterId: 'bbbbbbbb' });
  onTestFinished(async () => current.stop());
  await shell(`login ${cli.api.url} --context staging`, apiKey);
  await shell(`login ${current.url} --context prod`, apiKey);
  cli.api.put('shop/prod', 'k', '1');
  cli.api.put('shop/prod', 'k', '2');
  current.server.requests.length = 0;
});

const REVIEW = 'policy set shop review.approvals=1 --yes';
const PROPOSE = 'apply - --from env -n shop/prod --yes --propose';

// The last line prints the hint, which matches the pattern and then exits with the code. A wait for approval ends at once.
test.each<[lines: string[], pattern: RegExp, code?: number]>([
  [['revert shop/prod 1:999 --yes'], /history shop\/prod$/],
  [['revert shop/prod --only k'], /revert shop\/prod 1:\d+ --yes$/],
  [['ls shop'], /ls shop\/$/],
  [['rollout start shop/prod'], /rollout status shop\/prod$/],
  [['keys create ci --role viewer', 'keys revoke ci --yes'], /keys revoke key_/],
  [[PROPOSE, 'requests show shop/prod 1'], /requests publish shop\/prod 1$/],
  [[PROPOSE, 'requests edit shop/prod 1 k 4', 'requests show shop/prod 1'], /requests publish shop\/prod 1 --iteration 2$/],
  // The node writes this one.
  [[PROPOSE, 'rollout start shop/prod 1'], /requests publish shop\/prod 1$/],
  [[REVIEW, PROPOSE, 'requests publish shop/prod 1'], /requests publish shop\/prod 1 --when-approved$/, 9],
  [[`put shop/prod "it's \\$HOME" 1`, REVIEW, `revert shop/prod 1:5 --only "it's \\$HOME" --yes`], /--only=.* --when-approved$/, 9],
])('the hint of %j works as printed', async (lines, pattern, code = 0) => {
  // A new namespace would skip the rollout.
  if (lines.includes('rollout start shop/prod 1')) noteInstance(cli.api.apis.cluster, 'shop/prod');
  const results: CliResult[] = [];
  for (const line of lines) results.push(await shell(`${line} --context staging`));
  const line = hintsOf(results.at(-1)!).find((one) => pattern.test(one)) ?? '';
  expect(line, results.map(({ stdout, stderr }) => stdout + stderr).join('')).toMatch(/^--context staging /);
  expect(await shell(code === 0 ? line : `${line} --wait 0`)).toMatchObject({ code });
  expect(current.server.requests).toEqual([]);
});

test('an endpoint and the files of a credential are repeated, but neither a key nor a pipe', async () => {
  cli.write({ 'my key': apiKey });
  const failing = `revert shop/prod 1:999 --yes --endpoint ${cli.api.url}`;
  const [withFile = ''] = hintsOf(await shell(`${failing} --key-file '${cli.path('my key')}'`));
  expect([(await shell(withFile)).code, current.server.requests]).toEqual([0, []]);
  expect(hintsOf(await shell(`${failing} --key ${apiKey}`))).toEqual([`--endpoint ${cli.api.url} --key KEY history shop/prod`]);
  expect(hintsOf(await shell('rollback shop/prod 1:2 --key-file /dev/fd/63'))).toEqual(['--key-file FILE revert shop/prod 1:2']);
});

test('a command that uses no cluster gets no options', async () => {
  expect(hintsOf(await shell('--context staging serve'))).toEqual(['up', 'node']);
  expect(hintsOf(await shell('--context staging contexts'))).toEqual(['context list']);
});

test('a stored command stays as it is', async () => {
  cli.api.put('shop/prod', 'start', 'confman run -- node app.js');
  expect(await shell('get shop/prod start --context staging')).toMatchObject({ stdout: 'confman run -- node app.js', stderr: '' });
});

test('of the text of a node, only the commands that it states are formatted', async () => {
  const detail = '"confman status" and "confman ls shop" are keys: run confman ls shop';
  const printed = async (commands?: string[]): Promise<string> => {
    const body = JSON.stringify(problemOf('request-state', detail, 'id', { commands }));
    cli.api.intercept = () => ({
      handle: (response) => void response.writeHead(409, { 'content-type': 'application/problem+json' }).end(body),
    });
    return (await shell('get shop/prod k --context staging')).stderr;
  };
  expect(await printed(['confman ls shop'])).toContain(
    '"confman status" and "confman ls shop" are keys: run ./confman --context staging ls shop (',
  );
  expect(await printed()).toContain(detail);
});

test('the commands in a warning of a node are formatted', async () => {
  const headers = {
    'x-confman-warning': 'held%2C see confman rollout status shop',
    'x-confman-warning-commands': 'confman rollout status shop',
  };
  cli.api.intercept = (received) => ({
    handle: async (response) => {
      for (const [name, value] of Object.entries(headers)) response.setHeader(name, value);
      await (cli.api.pass(received) as { handle: (one: typeof response) => Promise<void> }).handle(response);
    },
  });
  expect((await shell('put shop/prod k 3 --context staging')).stderr).toContain(
    'held, see ./confman --context staging rollout status shop\n',
  );
});

test('the wait for a request of an API key explains its extra approval', async () => {
  await shell(`${REVIEW} --context staging`);
  const { stdout, stderr } = await shell('set shop/prod k=4 --when-approved --wait 0 --context staging');
  expect(stdout + stderr).toContain('waits for 2 approvals (one extra, because an API key or workload wrote the request).');
});
