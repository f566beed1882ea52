import { readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { COMMANDS, createProgram } from '../program.ts';
import { runBuiltCli } from '../testing/built-cli.ts';
import { captureIo } from '../testing/test-io.ts';
import { commandsByName } from './add-help.ts';
import { unusedOptions } from './global-options.ts';
import type { Command } from 'commander';
import type { CommandInfo } from './list-commands.ts';

const page = new URL('../../../docs/reference/cli.md', import.meta.url);
const START = '<!-- Generated from the commands: CONFMAN_REWRITE=1 npx vitest run --project cli reference -->';
const program = createProgram(captureIo('.', {}).io, { exitCode: 0 });
const commands = commandsByName(program);

const escaped = (text: string): string => text.replaceAll('./confman ', 'confman ').replaceAll(/[|<*]/g, '\\$&');

function optionTable({ options }: Command): string {
  const rows = options
    .filter(({ hidden }) => !hidden)
    .map(({ flags, description, argChoices, mandatory }) => {
      const choices = argChoices === undefined ? '' : ` (${argChoices.join(', ')})`;
      return `| \`${flags.replaceAll('|', '\\|')}\` | ${escaped(description)}${choices}${mandatory ? '; required' : ''} |`;
    });
  return rows.length === 0 ? '' : ['| Option | Description |', '|---|---|', ...rows].join('\n');
}

function commandText({ name, kind, examples }: CommandInfo): readonly string[] {
  const command = commands.get(name)!;
  const unused = unusedOptions(kind);
  const used = program.options.map((option) => option.name()).filter((option) => option !== 'version' && !unused.includes(option));
  const list = (names: readonly string[]): string => names.map((option) => `\`--${option}\``).join(', ');
  const globals = used.length === 0 ? 'none' : used.length < unused.length ? `only ${list(used)}` : `all except ${list(unused)}`;
  const usage = `confman ${name} ${command.usage().replace(/\[options\] ?/, '')}`.trim();
  return [
    `### ${name}`,
    `\`${usage}\`: ${escaped(command.description())}.${unused.length === 0 ? '' : ` Global options: ${globals}.`}`,
    examples.map((line) => `    confman ${line}`).join('\n'),
    optionTable(command),
  ];
}

async function help(name: string): Promise<string> {
  const { io, ended } = captureIo('.', {});
  return ended(await runBuiltCli(`${name} --help`.trim().split(' '), io)).stdout;
}

test('every command is documented', () => {
  const names = [...commands].filter(([, command]) => command.commands.length === 0).map(([name]) => name);
  expect(COMMANDS.map(({ name }) => name).toSorted()).toEqual(names.toSorted());
});

test('the help is grouped, and each command has examples that use its own options', async () => {
  expect((await help('')).match(/^\w[\w ]*(?=:$)/gm)).toEqual(['Options', ...new Set(COMMANDS.map(({ section }) => section))]);
  for (const { name, kind, examples } of COMMANDS) {
    const [options, shown] = (await help(name)).split('\nExamples:\n');
    for (const example of examples) expect(shown).toContain(example);
    expect(examples.filter((example) => !`${example} `.startsWith(`${name} `))).toEqual([]);
    const flags = kind === 'settings' ? [] : (examples.join(' ').match(/--[a-z-]+/g) ?? []);
    for (const flag of flags.filter((each) => !program.options.some(({ long }) => long === each))) expect(options).toContain(flag);
  }
});

test('the help of a command ends with one line for the global options, which the main help lists in the same style', async () => {
  for (const name of ['put', 'keys', 'keys create']) {
    const text = await help(name);
    expect(text).toMatch(/\nExamples:\n[^]+\n\nGlobal options \(--endpoint.*: see \S+ --help\n$/);
    expect(text).not.toContain('--max-wait');
  }
  expect(await help('')).toContain('--max-wait');
  const texts = [program, ...commands.values()].flatMap(({ options }) => options.map(({ description }) => description));
  expect(texts.filter((text) => /^[A-Z][a-z]+ |\.$/.test(text))).toEqual([]);
});

test('docs/reference/cli.md shows every command and option', () => {
  const parts = COMMANDS.flatMap((row, at) => [row.section === COMMANDS[at - 1]?.section ? '' : `## ${row.section}`, ...commandText(row)]);
  const text = readFileSync(page, 'utf8');
  const generated = [START, '## Global options', optionTable(program), ...parts].filter((part) => part !== '').join('\n\n');
  const expected = `${text.split(START)[0]}${generated}\n`;
  if (process.env['CONFMAN_REWRITE'] === '1') writeFileSync(page, expected);
  expect(readFileSync(page, 'utf8')).toBe(expected);
});
