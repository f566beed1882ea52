/** Evaluates every call that makes a hint with sample values, and runs the result. A call with an unknown variable fails. */
import { execFileSync } from 'node:child_process';
import { compileFunction } from 'node:vm';
import type { Command } from 'commander';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { commandFor } from '../../lib/contract/change-requests.ts';
import { type Sentence, cliCommand } from '../../lib/contract/sentence.ts';
import { shellWord } from '../../lib/kernel/shell-word.ts';
import { EXIT, NOT_STARTED } from './exit.ts';
import { escapeValues } from './hidden-values.ts';
import { givenOptions, hint, nodeText, keyedWords, requestHint, withHints } from './hints.ts';
import { COMMANDS, createProgram } from './program.ts';
import { CliFixture } from './testing/cli-fixture.ts';
import { HINT_CALLS, type HintCall } from './testing/hint-calls.ts';
import { KEYS, NAMESPACE, PLACEHOLDERS, samplesFor } from './testing/hint-samples.ts';
import { captureIo } from './testing/test-io.ts';
import { apiKey, TestNode } from './testing/test-node.ts';

const FUNCTIONS = { hint, givenOptions, requestHint, keyedWords, cliCommand, commandFor, shellWord };
/** These start servers, set one up, or never end, so they are only parsed. */
const ONLY_PARSED = /^(?:up|node|init-cluster|log create|log delete|--context staging render)\b/;
const WITHOUT_REQUEST = /^(?:context |config check |restore-backup |--context staging logout)/;
const WRITES_FILE = / (?:backup|export) FILE/;

function linesOf({ path, call }: HintCall): string[] {
  const samples = Object.entries(samplesFor(path)).filter(([name]) => new RegExp(String.raw`\b${name}\b`).test(call));
  const evaluate = compileFunction(`return ${call}`, [...Object.keys(FUNCTIONS), ...samples.map(([name]) => name)]);
  const combinations = samples.reduce<unknown[][]>((all, [, values]) => all.flatMap((one) => values.map((value) => [...one, value])), [[]]);
  return withHints({ commands: COMMANDS, given: () => ({ flags: { context: 'staging' } }) }, () =>
    combinations.map((values) => {
      try {
        const made = Reflect.apply(evaluate, null, [...Object.values(FUNCTIONS), ...values]) as Sentence | string;
        return (typeof made === 'string' ? made : nodeText(made.text, made.commands)).replace(/^\.\/confman /, '');
      } catch (cause) {
        throw new Error(`${path}: ${call} needs sample values in testing/hint-samples.ts`, { cause });
      }
    }),
  );
}

const LINES = [...new Map(HINT_CALLS.flatMap((call) => linesOf(call).map((line) => [line, call.path] as const)))];

const wordsOf = (line: string): string[] =>
  execFileSync('sh', ['-c', String.raw`printf '%s\0' ${line}`], { encoding: 'utf8' })
    .split('\0')
    .slice(0, -1);

const allCommands = (command: Command): Command[] => command.commands.flatMap((one) => [one, ...allCommands(one)]);

test('the calls are found', () => {
  expect(HINT_CALLS.filter(({ path }) => path.startsWith('server/cli/')).length).toBeGreaterThan(100);
  expect(HINT_CALLS.filter(({ path }) => !path.startsWith('server/cli/')).length).toBeGreaterThan(30);
});

test.each(LINES.filter(([line]) => ONLY_PARSED.test(line)))('%s is parsed (%s)', async (line) => {
  const program = createProgram(captureIo('.', {}).io, { exitCode: 0 });
  const started: string[] = [];
  for (const command of allCommands(program)) if (command.commands.length === 0) command.action(() => void started.push(command.name()));
  await program.parseAsync([...escapeValues(wordsOf(line))], { from: 'user' });
  expect(started).toHaveLength(1);
});

describe('with another context in use', () => {
  const cli = new CliFixture();
  let other: TestNode;

  beforeAll(async () => {
    other = await TestNode.start({ clusterId: 'bbbbbbbb' });
  });
  afterAll(async () => other.stop());

  /** Two contexts, entries, an open request and files. @returns the placeholders */
  async function prepare(): Promise<Readonly<Record<string, string>>> {
    for (const key of KEYS) cli.api.put(NAMESPACE, key, '1');
    cli.write({ 'tree/prod/k': '1', 'file.json': '{"k":"1"}' });
    await cli.workspace.run(['login', cli.api.url, '--context', 'staging'], { stdin: apiKey });
    await cli.workspace.run(['login', other.url, '--context', 'prod'], { stdin: apiKey });
    expect(await cli.confman(`set ${NAMESPACE} k=3 --propose`)).toMatchObject({ code: 0 });
    for (const { server } of [cli.api, other]) server.requests.length = 0;
    return { ...PLACEHOLDERS, URL: cli.api.url, LINK: `${cli.api.url}/invite#user=ann&token=t`, DIR: cli.path('data') };
  }

  test.each(LINES.filter(([line]) => !ONLY_PARSED.test(line)))('%s runs (%s)', async (line) => {
    const placeholders = { ...(await prepare()), ...(WRITES_FILE.test(line) && { FILE: 'new' }) };
    const argv = wordsOf(line).map((word) => new Map(Object.entries(placeholders)).get(word) ?? word);
    const { code, stdout, stderr } = await cli.workspace.run(
      argv,
      line.startsWith('login') ? { stdin: apiKey } : { terminal: true, typed: ['y'], env: { EDITOR: 'true' } },
    );
    expect([EXIT.usage, NOT_STARTED], stderr).not.toContain(code);
    expect(stdout + stderr).not.toMatch(/Usage: |has no effect/);
    expect([cli.api.server.requests.length > 0, other.server.requests], stderr).toEqual([!WITHOUT_REQUEST.test(line), []]);
  });
});
