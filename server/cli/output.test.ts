import { expect, test } from 'vitest';
import { CliFixture } from './testing/cli-fixture.ts';
import { captureIo } from './testing/test-io.ts';
import { textTable } from './text-table.ts';

const cli = new CliFixture();

const HOSTILE = 'https://evil.example\rhttps://good.example\u001B[K\u009B2J\u202E\u{E0041}';
const SHOWN = 'https://evil.example·https://good.example·[K·2J··';
const onTerminal = { terminal: true, env: { NO_COLOR: '1' } };

test.each([
  ['diff app url'],
  ['diff app url --file value'],
  ['diff app --change 1:4'],
  ['render -n app --check --no-state app.liquid:app.conf'],
  ['ls app --values'],
  ['search evil'],
])('%s makes control characters visible on a terminal', async (line) => {
  for (const value of ['old', HOSTILE]) cli.api.put('app', 'url', value);
  cli.write({ value: 'other', 'app.liquid': '{{ config.url }}' });
  const { stdout, stderr } = await cli.confman(line, onTerminal);
  expect(stdout, stderr).toContain(SHOWN);
  expect(stdout + stderr).not.toMatch(/[^\P{C}\n]/u);
});

test('values and exports are exact even on a terminal, a diff is exact in a pipe, and JSON keeps its meaning', async () => {
  for (const value of ['old', HOSTILE]) cli.api.put('app', 'url', value);
  cli.write({ 'app.liquid': '{{ config.url }}' });
  expect((await cli.confman('get app url', onTerminal)).stdout).toBe(`${HOSTILE}\n`);
  expect((await cli.confman('render -n app --once --no-state app.liquid:-', onTerminal)).stdout).toBe(HOSTILE);
  const exported = 'export -n app --format json';
  expect((await cli.confman(exported, onTerminal)).stdout).toBe((await cli.confman(exported)).stdout);
  expect((await cli.confman('diff app url')).stdout).toContain(`+${HOSTILE}\n`);
  for (const line of ['get app url -o json', 'ls app --values -o json']) {
    const { stdout } = await cli.confman(line, onTerminal);
    expect(stdout).not.toMatch(/[^\P{C}\n]/u);
    expect([JSON.parse(stdout)].flat()).toMatchObject([{ value: HOSTILE }]);
  }
});

test('a diff has the colours of the CLI, and none of a value', async () => {
  for (const value of ['old\n', '\u001B[31mnew\n']) cli.api.put('app', 'url', value);
  expect((await cli.confman('diff app url', { terminal: true })).stdout).toContain(
    '\u001B[31m-old\u001B[39m\n\u001B[32m+·[31mnew\u001B[39m\n',
  );
});

test('a message is made visible in a log too, and ordinary writing stays as it is', async () => {
  const { io, ended } = captureIo('.', {});
  const writing =
    '\u{1F3F4}\u{E0067}\u{E0062}\u{E0073}\u{E0063}\u{E0074}\u{E007F} 🧑‍💻 ❤️‍🔥 می\u200Cخواهم שלום\u200F 決済\u3000障害\ta\u00A0b\n';
  await io.stderr.write(`${HOSTILE} a\u200Db ${writing}`);
  expect(ended(0).stderr).toBe(`${SHOWN} a·b ${writing}`);
});

test('output of either stream removes the status line first', async () => {
  const { io, ended } = captureIo('.', { terminal: true });
  await io.stderr.showStatus('a\nb\u0007');
  await io.stdout.write('row\n');
  await io.stderr.showStatus('');
  expect(ended(0)).toMatchObject({ stdout: 'row\n', stderr: '\r\u001B[Ka b·\r\u001B[K' });
});

test('a table keeps each row on its line, and takes more rows than a call takes arguments', () => {
  expect(textTable(['A', 'B'], [['x\ny\r', 'z\t1']])).toBe('A     B\nx⏎y·  z 1\n');
  const rows = Array.from({ length: 200_000 }, () => ['x']);
  expect(textTable(['A'], rows)).toHaveLength(400_002);
});
