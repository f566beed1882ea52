/** Tests `run` and `render` against the real API when nodes lag, connections fail and values are bad. */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { type ConfmanClient, createClient } from '../../../../lib/client/create-client.ts';
import { BreakableConnection } from '../../../../lib/client/testing/breakable-connection.ts';
import { formatBareToken, parseToken } from '../../../../lib/contract/token.ts';
import { shardsFixture } from '../../../features/shards/testing/shards-fixture.ts';
import { runBuiltCli } from '../../testing/built-cli.ts';
import { type CliResult, TestWorkspace, captureIo } from '../../testing/test-io.ts';

const nodes = shardsFixture();
const running: Promise<CliResult>[] = [];
/** Keeps a shell running until its test ends. */
const idle = 'until test -e stop; do sleep 0.1; done';
let workspace: TestWorkspace;
let line: BreakableConnection;
let client: ConfmanClient;

beforeEach(async () => {
  workspace = new TestWorkspace();
  line = new BreakableConnection(() => nodes().urls[2]!);
  await line.start();
  client = createClient({ endpoints: nodes().urls, key: nodes().apis.adminKey });
  await put('v', '1');
  write('t', '{{ config.v }}');
});
afterEach(async () => {
  write('stop', '');
  await Promise.all(running.splice(0));
  line.stop();
  workspace.remove();
});

const write = (name: string, text: string): void => writeFileSync(join(workspace.cwd, name), text);
const read = (name: string): string | null =>
  existsSync(join(workspace.cwd, name)) ? readFileSync(join(workspace.cwd, name), 'utf8') : null;
const put = async (key: string, value: string): Promise<string> => (await client.config.put('a', key, { value })).meta.token!;
const POLL = { interval: 30 };
const readers = async (key: string): Promise<unknown> =>
  Object.fromEntries((await client.readers.list('a', { key })).data.readers.map(({ name, revision }) => [name, revision]));

/** Starts a command at n3. */
function start(words: string, ...more: readonly string[]): { readonly ended: Promise<CliResult>; readonly log: () => string } {
  const env = { PATH: process.env['PATH']!, XDG_STATE_HOME: workspace.cwd, CONFMAN_ENDPOINT: line.url, CONFMAN_KEY: nodes().apis.adminKey };
  const { io, ended } = captureIo(workspace.cwd, { env });
  running.push(runBuiltCli([...words.split(' '), ...more], io).then(ended));
  return { ended: running.at(-1)!, log: () => ended(0).stderr };
}
const cli = async (words: string, ...more: readonly string[]): Promise<CliResult> => start(words, ...more).ended;

test('the first read obeys the read options, and saved values do not stand in for it', async () => {
  expect((await cli('render -n a --allow-stale t:-')).stdout).toBe('1');
  nodes().apis.cluster.engine('n3').pauseApply(true);
  const token = await put('v', '2');
  for (const demand of [`--min-version ${token}`, '--consistency linearizable']) {
    expect((await cli(`run -n a ${demand} --max-wait 20ms -- true`)).code).toBe(125);
    expect(await cli(`render -n a --allow-stale ${demand} --max-wait 20ms t:-`)).toMatchObject({ code: 5, stdout: '' });
  }
  expect((await cli('render -n a --node n1 t:-')).stdout).toBe('2');
  expect((await cli(`run -n a --min-version ${token} --max-wait 500ms --on-timeout forward sh -c`, 'exit $V')).code).toBe(2);
});

test('an offline start uses the last values that worked for this program, with their true age', async () => {
  const script = 'echo $V > out; test $V = 1';
  await cli('run -n a -- sh -c', script);
  await put('v', 'crash');
  expect((await cli('run -n a --name crashed -- sh -c', script)).code).toBe(1);
  expect(await readers('v')).not.toMatchObject({ crashed: 2 });
  await cli('render -n a --once --allow-stale t:f');
  line.open = false;
  const offline = async (): Promise<string | undefined> =>
    /values of (\S+)/.exec((await cli('run -n a --wait 50ms -- sh -c', script)).stderr)?.[1];
  const time = await offline();
  expect([read('out'), time, await offline()]).toEqual(['1\n', expect.stringMatching(/^\d{4}-/), time]);
  for (const options of ['--check --timeout 50ms', '--once --wait 50ms --state-max-age 1ms', '--once --wait 50ms --no-state'])
    expect((await cli(`render -n a --allow-stale ${options} t:f`)).code, options).toBe(5);
});

test('logs outages, and follows a namespace that is deleted and created again', async () => {
  await cli('run -n a -- true');
  await client.namespaces.delete('a');
  line.open = false;
  const { log } = start('run -n a --wait 50ms -- sh -c', `echo "$V,$W,$X" >> out; ${idle}`);
  await vi.waitFor(() => expect(read('out')).toBe('1,,\n'), POLL);
  line.open = true;
  await vi.waitFor(() => expect(log()).toContain('a does not exist any more'), POLL);
  await put('w', '2');
  await vi.waitFor(() => expect(read('out')).toBe('1,,\n,2,\n'), POLL);
  await client.namespaces.delete('a');
  await put('x', '3');
  await vi.waitFor(() => expect(read('out')).toBe('1,,\n,2,\n,,3\n'), POLL);
  line.open = false;
  await vi.waitFor(() => expect(log()).toContain('receiving no updates'), POLL);
  line.open = true;
  await vi.waitFor(() => expect(log()).toMatch(/receiving no updates.*\n.*receiving updates again\n$/), POLL);
});

test('--signal spares workers, and readers confirm only what they use', async () => {
  await put('w', '1');
  write('worker', `trap 'touch hit' HUP; touch ready; ${idle}`);
  const signalled = start(
    'run -n a --name signalled --min-uptime 0s --template t:f --signal HUP -- sh -c',
    `trap 'cat f > out' HUP; sh worker & ${idle}; wait`,
  );
  start('run -n a --name only --min-uptime 0s --only v -- sh -c', idle);
  await vi.waitFor(async () => expect([read('ready'), await readers('v')]).toEqual(['', { only: 1, signalled: 1 }]), POLL);
  await put('w', '2');
  await put('v', '2');
  await vi.waitFor(async () => expect([read('out'), await readers('v')]).toEqual(['2', { only: 2, signalled: 2 }]), POLL);
  expect(await readers('w')).toEqual({ signalled: 1 });
  write('stop', '');
  await signalled.ended;
  expect(read('hit')).toBeNull();
});

test('a document is reloaded, counts every key as used, and survives a bad value and an outage', async () => {
  const words = 'run -n a --name web --min-uptime 0s --only v --document a.toml --unflatten --signal HUP -- sh -c';
  const script = `trap 'cat a.toml > out' HUP; touch ready; ${idle}`;
  const { log, ended } = start(words, script);
  await vi.waitFor(async () => expect([read('ready'), await readers('v')]).toEqual(['', { web: 1 }]), POLL);
  await put('db/host', 'h');
  const good = 'v = "1"\n\n[db]\nhost = "h"\n';
  await vi.waitFor(async () => expect([read('out'), await readers('db/host')]).toEqual([good, { web: 1 }]), POLL);
  await client.config.put('a', 'none', { value: 'null', type: 'json' });
  await vi.waitFor(() => expect(log()).toMatch(/keeps its current values: .*none: TOML cannot hold null/), POLL);
  expect(read('a.toml')).toBe(good);
  write('stop', '');
  await ended;
  write('a.toml', '');
  line.open = false;
  expect([(await cli(words.replace('run', 'run --wait 50ms'), script)).code, read('a.toml')]).toEqual([0, good]);
});

test('clients shows which values an instance has rejected and why, until it takes others', async () => {
  await client.config.put('b', 'x', { value: '1' });
  const statusIn = async (words: string): Promise<unknown> => /^web +(.*?) {2}/m.exec((await cli(`clients ${words}`)).stdout)?.[1];
  const validate = 'cat {} >&2; ! grep -q hunter2 {}';
  start(
    'run -n a -n b --name web --min-uptime 0s --template t:f --signal HUP --validate',
    validate,
    '--',
    'sh',
    '-c',
    `trap : HUP; ${idle}`,
  );
  await expect.poll(async () => statusIn('a'), POLL).toBe('up to date');
  const bad = formatBareToken(parseToken(await put('v', 'hunter2')));
  await expect.poll(async () => statusIn('a'), POLL).toBe(`rejected ${bad}: the validation exited with code 1`);
  expect(await statusIn('b')).toBe('up to date');
  const later = formatBareToken(parseToken(await put('w', 'good')));
  await expect.poll(async () => statusIn('a'), POLL).toBe(`rejected ${bad} to ${later}: the validation exited with code 1`);
  expect((await cli('clients a -o json')).stdout).not.toContain('hunter2');
  await put('v', '2');
  await expect.poll(async () => statusIn('a v'), POLL).toBe('up to date');
  expect(await statusIn('a')).not.toContain('rejected');
});

test('an environment that is too large leaves the program running', async () => {
  // The prefix makes the environment larger than any stack size allows, without large writes.
  const { log, ended } = start(`run -n a --env-prefix ${'P'.repeat(100_000)} -- sh -c`, `echo started >> out; ${idle}`);
  await vi.waitFor(() => expect(read('out')).toBe('started\n'), POLL);
  await client.config.batch('a', { operations: Array.from({ length: 70 }, (_, at) => ({ op: 'put', key: `k${at}`, value: 'x' })) });
  await vi.waitFor(() => expect(log()).toContain('more than this system allows'), POLL);
  write('stop', '');
  expect([(await ended).code, read('out')]).toEqual([0, 'started\n']);
});

test('a pending command survives other readers, and gets no API key', async () => {
  const target = 't:f:test -e go && echo "key=$CONFMAN_KEY" >> out';
  expect((await cli('render -n a --once', target)).code).toBe(1);
  await cli('run -n a -- true');
  await cli('render -n a --once t:g');
  write('go', '');
  await cli('render -n a --once', target);
  await cli('render -n a --once', target);
  expect(read('out')).toBe('key=\n');
});

test('migrates a state file of format 1, with its time and its pending commands', async () => {
  const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');
  const settings = [{ namespace: 'a', token: null, entries: [{ key: 'v', type: 'text', value: 'old' }] }];
  const content = JSON.stringify({ savedAt: '2020-01-02T03:04:05.000Z', settings, pending: ['cat f >> out'] });
  const scope = sha256(JSON.stringify([[line.url], nodes().apis.adminKey, ['a']]));
  write('saved', JSON.stringify({ format: 1, scope, sha256: sha256(content), content }));
  write('f', 'old');
  line.open = false;
  for (let runs = 0; runs < 2; runs++)
    expect((await cli('render -n a --once --allow-stale --wait 50ms --state saved', 't:f:cat f >> out')).stderr).toContain(
      '2020-01-02T03:04:05.000Z',
    );
  expect(read('out')).toBe('old');
});

test('--validate keeps all old files if one is invalid, and --no-state saves nothing', async () => {
  const render = async (): Promise<CliResult> => cli('render -n a --once --allow-stale --no-state t:f t:g --validate', 'g:grep -q 1 {}');
  expect((await render()).code).toBe(0);
  await put('v', '2');
  expect([(await render()).code, read('f'), read('g')]).toEqual([1, '1', '1']);
  expect((await cli('run -n a --template t:f --validate', 'grep -q 1 {}', 'true')).stderr).toContain('validation of');
  expect(readdirSync(workspace.cwd, { recursive: true }).filter((name) => /\.confman-|settings/.test(String(name)))).toEqual([]);
});

test('render --once waits for its health check, and fails if that does', async () => {
  const render = async (options: string, check: string): Promise<number> =>
    (await cli(`render -n a --once --min-uptime 0s --health-interval 100ms ${options} t:f --health-command`, check)).code;
  expect(await render('--allow-stale', 'test -e asked || { touch asked; false; }')).toBe(0);
  await put('v', 'bad');
  expect([await render('--startup-timeout 0s', 'grep -q 1 f'), read('f')]).toEqual([1, 'bad']);
  expect([await render('--startup-timeout 0s --allow-stale --fallback', 'grep -q 1 f'), read('f')]).toEqual([0, '1']);
});

test.for([
  ['--stop-signal KILL', '--stop-signal is one of HUP, INT, QUIT, TERM, USR1, USR2, WINCH'],
  ['--template t:f --signal usr1 --stop-signal SIGUSR1', 'they have to differ'],
  ['--health-command true --drain 5s', '--drain needs --liveness'],
  ['--health-command true --liveness 127.0.0.1:0 --drain 2h', '--drain is at most 1h'],
] as const)('run refuses %s', async ([options, message]) => {
  expect(await cli(`run -n a ${options} -- true`)).toMatchObject({ code: 125, stderr: expect.stringContaining(message) as unknown });
});

test('render fails at the start if a template is missing or malformed', async () => {
  write('malformed', '{% if %}');
  for (const name of ['absent', 'malformed'])
    expect(await cli(`render -n a ${name}:f`)).toMatchObject({ code: 1, stderr: expect.stringContaining(name) as unknown });
});
