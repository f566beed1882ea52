import { readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { COMMANDS, createProgram } from '../program.ts';
import { runBuiltCli } from '../testing/built-cli.ts';
import { captureIo } from '../testing/test-io.ts';
import { commandsByName } from './add-help.ts';
import { unusedOptions } from './global-options.ts';
import { DAILY_COMMANDS } from './sections.ts';
import type { Option } from 'commander';
import type { CommandInfo } from './list-commands.ts';

const page = new URL('../../../docs/reference/cli.md', import.meta.url);
const START = '<!-- Generated from the commands: CONFMAN_REWRITE=1 npx vitest run --project cli reference -->';
const program = createProgram(captureIo('.', {}).io, { exitCode: 0 });
const commands = commandsByName(program);

const escaped = (text: string): string => text.replaceAll('./confman ', 'confman ').replaceAll(/[|<*]/g, '\\$&');

function optionTable(options: readonly Option[]): string {
  const rows = options.map(({ flags, description, argChoices, mandatory }) => {
    const choices = argChoices === undefined ? '' : ` (${argChoices.join(', ')})`;
    return `| \`${flags.replaceAll('|', '\\|')}\` | ${escaped(description)}${choices}${mandatory ? '; required' : ''} |`;
  });
  return rows.length === 0 ? '' : ['| Option | Description |', '|---|---|', ...rows].join('\n');
}

const link = (title: string): string => `[${title}](#${title.toLowerCase().replaceAll(' ', '-')})`;
const optionsOf = (name: string): readonly Option[] => commands.get(name)!.options;
const setOf = (option: Option): string | undefined => option.helpGroupHeading?.slice(0, -1);
const setsOf = (name: string): readonly string[] => [...new Set(optionsOf(name).flatMap((option) => setOf(option) ?? []))];

const ownOptionsOf = (name: string): readonly Option[] => optionsOf(name).filter((option) => setOf(option) === undefined);

/** An option that this many commands have with the same description is described once. */
const COMMON_MIN = 10;
const optionsByRow = groupBy(
  COMMANDS.flatMap(({ name }) => ownOptionsOf(name)),
  (option) => optionTable([option]),
);
const isCommon = (option: Option): boolean => (optionsByRow.get(optionTable([option]))?.length ?? 0) >= COMMON_MIN;
const commonOptions = [...optionsByRow.values()].flatMap((same) => same.slice(0, 1)).filter(isCommon);

function commandText({ name, examples, details = '' }: CommandInfo): readonly string[] {
  const command = commands.get(name)!;
  const usage = `confman ${name} ${command.usage().replace(/\[options\] ?/, '')}`.trim();
  const common = ownOptionsOf(name).flatMap((option) => (isCommon(option) ? `[\`${option.long}\`](#common-options)` : []));
  const shared = [...common, ...setsOf(name).map((title) => link(title.toLowerCase()))];
  return [
    `### ${name}`,
    `\`${usage}\`: ${escaped(command.description())}.`,
    examples.map((line) => `    confman ${line}`).join('\n'),
    optionTable(ownOptionsOf(name).filter((option) => !isCommon(option))),
    details.replaceAll(/^(?=.)/gm, '    '),
    shared.length === 0 ? '' : `Also: ${shared.join(', ')}.`,
  ];
}

/** Returns the anchor of a command, or that of its section if it has subcommands. */
function anchorOf(usage: string): string {
  const [name = ''] = usage.split(' ');
  const heading = COMMANDS.find((command) => command.name.startsWith(`${name} `))?.section ?? name;
  return heading.toLowerCase().replaceAll(' ', '-');
}

function sharedOptionsText(): readonly string[] {
  const names = COMMANDS.map(({ name }) => name);
  return [...new Set(names.flatMap(setsOf))].flatMap((title) => {
    const owners = names.filter((name) => setsOf(name).includes(title));
    const tables = new Set(owners.map((name) => optionTable(optionsOf(name).filter((option) => setOf(option) === title))));
    expect(tables.size, `${title} are the same in every command`).toBe(1);
    return [`### ${title}`, `For ${owners.map(link).join(', ')}.`, ...tables];
  });
}

function unusedOptionsTable(): string {
  const list = (names: readonly string[]): string => names.map((option) => `\`--${option}\``).join(', ');
  const rows = [...new Set(COMMANDS.map(({ kind }) => kind))].flatMap((kind) => {
    const unused = unusedOptions(kind);
    const used = program.options.map((option) => option.name()).filter((option) => option !== 'version' && !unused.includes(option));
    const options = used.length === 0 ? 'all' : used.length < unused.length ? `all except ${list(used)}` : list(unused);
    const names = COMMANDS.filter((row) => row.kind === kind).map(({ name }) => `\`${name}\``);
    return unused.length === 0 ? [] : [`| ${options} | ${names.join(', ')} |`];
  });
  return ['| These options | Have no effect on |', '|---|---|', ...rows].join('\n');
}

async function help(name: string): Promise<string> {
  const { io, ended } = captureIo('.', {});
  return ended(await runBuiltCli(`${name} --help`.trim().split(' '), io)).stdout;
}

test('every command is documented', () => {
  const names = [...commands].filter(([, command]) => command.commands.length === 0).map(([name]) => name);
  expect(COMMANDS.map(({ name }) => name).toSorted()).toEqual(names.toSorted());
});

test('the help begins with the daily commands, and names all others', async () => {
  const text = await help('');
  expect(text.match(/^\w[\w ]*(?=:$)/gm)).toEqual(['Daily commands', 'All commands', 'Global options']);
  const listed = text.split(/All commands:|Global options:/)[1]?.split(/[\s,]+/);
  expect(listed).toEqual(expect.arrayContaining(program.commands.map((command) => command.name())));
  for (const [usage] of DAILY_COMMANDS) expect([...commands.keys()]).toContain(usage.split(' ')[0]);
});

test('only rollout start describes the options of a rollout', async () => {
  expect(await help('rollout start')).toContain('--max-silent');
  expect(await help('promote')).toMatch(/--yes[^]+--propose[^]+\nRollout options .* rollout start --help\n\n[^]*Examples/);
});

test('each command has examples that use its own options', async () => {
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
  const global = ['### Global options', optionTable(program.options), unusedOptionsTable()];
  const common = ['### Common options', 'For the commands that name them.', optionTable(commonOptions)];
  const shared = ['## Shared options', ...global, ...common, ...sharedOptionsText()];
  const generated = [START, ...parts, ...shared].filter((part) => part !== '').join('\n\n');
  const daily = DAILY_COMMANDS.map(([usage, purpose]) => `| [\`${usage}\`](#${anchorOf(usage)}) | ${purpose} |\n`).join('');
  const expected = `${text.split(START)[0]?.replace(/(?<=\| Daily command .*\n.*\n)(?:\|.*\n)*/, daily)}${generated}\n`;
  if (process.env['CONFMAN_REWRITE'] === '1') writeFileSync(page, expected);
  expect(readFileSync(page, 'utf8')).toBe(expected);
});
