/** Commands that read once, without a terminal, when their node is stale or cannot be reached. */
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { BreakableConnection } from '../../lib/client/testing/breakable-connection.ts';
import { startAgent } from './commands/applications/agent/testing/test-agent.ts';
import { CliFixture } from './testing/cli-fixture.ts';
import type { CliResult } from './testing/test-io.ts';
import { apiKey } from './testing/test-node.ts';

const cli = new CliFixture({ nodes: ['n1', 'n2', 'n3'], lab: true });
const read = (name: string): string => (existsSync(cli.path(name)) ? readFileSync(cli.path(name), 'utf8') : '');

/** Each with the file that gets the value, if that is not printed. */
type Command = readonly [line: string, file: string | null];
const JOBS: readonly Command[] = [
  ["run -n shop --once -- /bin/sh -c 'echo $V > ran'", 'ran'],
  ['render -n shop --once t:rendered', 'rendered'],
  ['render -n shop t:-', null],
];
const ONE_NAMESPACE: readonly Command[] = [...JOBS, ['get shop v', null], ['export -n shop --format env', null]];
const ALL: readonly Command[] = [...ONE_NAMESPACE, ['export tree -n shop', 'tree/v'], ['export all --documents', 'all/shop.yaml']];

const outputOf = ([, file]: Command, { stdout }: CliResult): string => (file === null ? stdout : read(file));

/** Expects that each command fails, and that the one in its message gets the old value. They run at once, because retries take seconds. */
async function expectRefusals(commands: readonly Command[], endpoints: string, reason: string): Promise<void> {
  await Promise.all(
    commands.map(async (command) => {
      const [line] = command;
      const refused = await cli.confman(`--endpoint ${endpoints} ${line}`);
      expect([refused.code, outputOf(command, refused), refused.stderr], line).toEqual([
        line.startsWith('run') ? 125 : 5,
        '',
        expect.stringContaining(reason),
      ]);
      const [, hinted = ''] = /: \S*confman (.*--allow-stale.*)\n$/.exec(refused.stderr) ?? [];
      const words = execFileSync('sh', ['-c', String.raw`printf '%s\0' ${hinted}`], { encoding: 'utf8' });
      const allowed = await cli.run(words.split('\0').slice(0, -1));
      expect([allowed.code, outputOf(command, allowed)], refused.stderr).toEqual([0, expect.stringContaining('before')]);
    }),
  );
}

/** Cuts n2 off, and changes the value. @returns its address */
function staleFollower(): string {
  const node = cli.api.apis.cluster.engine('n2');
  node.pauseApply(true);
  node.contactMs = 2000;
  cli.api.put('shop', 'v', 'after');
  cli.api.put('shop', 'added', '1');
  return node.url;
}

async function connection(): Promise<BreakableConnection> {
  const line = new BreakableConnection(() => cli.api.url);
  await line.start();
  onTestFinished(() => line.stop());
  return line;
}

beforeEach(() => {
  cli.api.put('shop', 'v', 'before');
  cli.write({ t: '{{ config.v }}' });
});

test('nothing of a stale node is used while the others are down, unless the command asks for that', async () => {
  const [stale, down] = [staleFollower(), await connection()];
  down.open = false;
  const codeOf = async (line: string): Promise<number> => (await cli.confman(`--endpoint ${stale} ${line}`)).code;
  cli.write({ checked: 'before' });
  const lines = ['get shop added', 'render -n shop --check t:checked', 'get shop v --consistency eventual', 'get shop v --node n2'];
  const [codes] = await Promise.all([Promise.all(lines.map(codeOf)), expectRefusals(ALL, `${stale},${down.url}`, 'n2 is stale')]);
  expect(codes).toEqual([5, 5, 0, 0]);
});

test('a current follower serves them in place of a stale one, and no value is saved', async () => {
  const endpoints = `${staleFollower()},${cli.api.apis.cluster.engine('n3').url}`;
  for (const command of ALL) {
    // The token of the previous command alone would rule out the stale node.
    await cli.confman(`--endpoint ${endpoints} token clear`);
    const result = await cli.confman(`--endpoint ${endpoints} ${command[0]}`);
    expect([result.code, outputOf(command, result)], result.stderr).toEqual([0, expect.stringContaining('after')]);
  }
  expect(readdirSync(cli.path('state/confman'))).toEqual(['tokens.json']);
  expect((await cli.confman('get shop v')).stdout).toBe('after');
  expect(cli.api.server.requests.map(({ headers }) => headers['x-confman-consistency'])).toEqual([undefined]);
});

test('a job does not start from saved values', async () => {
  const line = await connection();
  expect((await cli.confman(`--endpoint ${line.url} run -n shop --once --allow-stale -- /bin/sh -c true`)).code).toBe(0);
  line.open = false;
  cli.api.put('shop', 'v', 'after');
  await expectRefusals(JOBS, line.url, 'cannot be reached');
});

test('an agent serves them only while its values are current', async () => {
  const line = await connection();
  const agent = await startAgent(cli.workspace.cwd, { CONFMAN_ENDPOINT: line.url, CONFMAN_KEY: apiKey }, ['-n', 'shop']);
  onTestFinished(async () => void (await agent.stop()));
  await expect.poll(async () => (await cli.confman(`--endpoint ${agent.url} get shop v`)).stdout).toBe('before');
  line.open = false;
  await expect.poll(agent.log).toContain('receiving no updates');
  cli.api.put('shop', 'v', 'after');
  await expectRefusals(ONE_NAMESPACE, agent.url, `the agent at ${agent.url} is stale`);
});
