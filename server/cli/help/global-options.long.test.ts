/** Runs every command with every global option, and checks that the option either has its effect or is reported. */
import { rmSync } from 'node:fs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { type RecordedRequest, ScriptedServer, problem } from '../../../lib/client/testing/scripted-server.ts';
import { freePorts } from '../../../testing/harness/ports.ts';
import { COMMANDS, createProgram } from '../program.ts';
import { CliFixture } from '../testing/cli-fixture.ts';
import { type CliResult, captureIo } from '../testing/test-io.ts';
import { apiKey } from '../testing/test-node.ts';

const cli = new CliFixture();

/** Replaces the examples that would start a server or a program, or connect to a database. */
const INVOCATIONS: Readonly<Record<string, string>> = {
  up: 'up --nodes 0',
  run: 'run -n shop/prod --once -- /usr/bin/true',
  render: 'render -n shop/prod --once app.liquid:app.conf',
  agent: 'agent -n shop/prod --listen 127.0.0.1:0 --no-state',
  'verify-backup': 'verify-backup saved',
  'members rm': 'members rm n4 --yes',
  'members replace': 'members replace n1 --peer n1:1 --yes',
  'rollout lift': 'rollout lift shop/prod db/pool',
  'context use': 'context use none',
  'log create': 'log create --log invalid',
  'log delete': 'log delete --log invalid',
};

type Effect = (requests: readonly RecordedRequest[], ended: CliResult) => boolean;
const sends =
  (header: string, value: string): Effect =>
  (requests) =>
    requests.length > 0 && requests.every(({ headers }) => String(headers[header]).includes(value));
const reads =
  (header: string, value: string): Effect =>
  (requests, ended) =>
    sends(header, value)(
      requests.filter(({ method, path }) => method === 'GET' || path.endsWith('/backup')),
      ended,
    );

/** For each option, a value and how its effect shows. `--output` comes first, while the examples can still succeed. */
const OPTIONS: Readonly<Record<string, readonly [value: string, effect: Effect]>> = {
  // A watch prints nothing before the first change.
  output: ['json', (requests, { stdout, stderr }) => /^[[{]/m.test(stdout || stderr) || requests[0]?.path.includes('/watch') === true],
  version: ['', () => false],
  config: ['absent.yaml', (_, { stderr }) => stderr.includes('absent.yaml')],
  context: ['No', (_, { stderr }) => stderr.includes('the name of a context')],
  endpoint: ['nowhere', (_, { stderr }) => stderr.includes('endpoint')],
  'endpoint-order': ['nowhere', (_, { stderr }) => stderr.includes('expected one of listed, random')],
  ca: ['absent.pem', (_, { stderr }) => stderr.includes('absent.pem')],
  key: ['other', sends('authorization', 'other')],
  'key-file': ['FILE', sends('authorization', 'from-a-file')],
  'token-file': ['FILE', sends('authorization', 'from-a-file')],
  consistency: ['read-your-writes', reads('x-confman-consistency', 'read-your-writes')],
  'on-timeout': ['forward', reads('x-confman-on-timeout', 'forward')],
  'min-version': ['1:2', sends('x-confman-min-version', '1:')],
  'max-wait': ['7s', sends('x-confman-max-wait', '7000ms')],
  // A command that streams first asks which node its endpoint is.
  node: ['n1', (requests, ended) => sends('x-confman-node', 'n1')(requests, ended) || requests[0]?.path === '/api/v1/session'],
  // A command that ignores the option also fails in the end, but names a limit of seconds.
  timeout: ['1ms', (_, { stderr }) => /deadline|unreachable|no node/.test(stderr) && !/within \d{4}/.test(stderr)],
};

/** Each of these has its own header and lets a command go on, so one run shows the effects of all. */
const TOGETHER = ['consistency', 'on-timeout', 'min-version', 'max-wait'];
/** The options of each run. */
const RUNS = Object.keys(OPTIONS).flatMap((option) => (option === TOGETHER[0] ? [TOGETHER] : TOGETHER.includes(option) ? [] : [[option]]));

test('the table has every global option', () => {
  const { options } = createProgram(captureIo('.', {}).io, { exitCode: 0 });
  expect(Object.keys(OPTIONS).toSorted()).toEqual(options.map((option) => option.name()).toSorted());
});

test.each(COMMANDS.filter(({ kind }) => kind !== 'settings'))(
  '$name obeys or reports each global option',
  async ({ name, kind, examples }) => {
    for (const value of ['10', '20']) cli.api.put('shop/prod', 'db/pool', value, 'number');
    cli.api.put('shop/staging', 'db/pool', '40', 'number');
    cli.write({
      'config/eu/prod.env': 'A=1',
      'app.liquid': 'x',
      'cluster-secret': 'secret',
      credential: 'from-a-file',
      'leaked.txt': 'Hunter-leaked-1',
    });
    if (name === 'rollout lift') await cli.confman('restore shop/prod db/pool 1');
    if (kind === 'file') await cli.confman('backup saved');
    const silent: string[] = [];
    for (const options of RUNS) {
      const [option] = options;
      for (const path of ['state', 'out', 'confman.backup']) rmSync(cli.path(path), { recursive: true, force: true });

      const stop = new AbortController();
      // A port that the system assigns may get requests from parallel tests that have stopped their server.
      const [port] = await freePorts(1);
      // Each run has its own proxy, because requests of a failed command may arrive after it has ended.
      const proxy = await ScriptedServer.start((request) => {
        if (kind === 'watch' || (name === 'agent' && option !== 'timeout')) stop.abort();
        if (option === 'timeout' && kind !== 'download') return { handle: () => undefined };
        return request.headers.authorization === `Bearer ${apiKey}` ? cli.api.pass(request) : problem('unauthenticated');
      }, port);
      onTestFinished(() => proxy.stop());
      // These commands retry until --wait is over.
      const wait = option === 'timeout' && ['run', 'render', 'agent'].includes(name) ? ' --wait 200ms' : '';
      const flags = options.map((each) => `--${each} ${OPTIONS[each]![0].replace('FILE', cli.path('credential'))}`).join(' ');
      const line = `${name}${wait} ${flags}${(INVOCATIONS[name] ?? examples[0]).slice(name.length)}`;
      const env = { CONFMAN_ENDPOINT: proxy.url, EDITOR: 'echo 50 >', ...(option === 'token-file' ? { CONFMAN_KEY: '' } : {}) };
      const ended = await cli.confman(line, {
        env,
        interrupted: stop.signal,
        ...(/login|password/.test(name) ? { stdin: 'current\nnew' } : {}),
      });
      for (const each of options) {
        const reported = ended.stderr.includes(`--${each} has no effect on ${name}`);
        if (!reported && !OPTIONS[each]![1](proxy.requests, ended))
          silent.push(`--${each}: ${ended.stderr}${JSON.stringify(proxy.requests)}`);
      }
    }
    expect(silent).toEqual([]);
  },
);

test.each([
  ['', {}, 0],
  ['--endpoint-order random', {}, 1],
  ['', { CONFMAN_ENDPOINT_ORDER: 'random' }, 1],
])('a command with "%s" and %o uses endpoint %i', async (flag, variables, used) => {
  cli.api.put('a', 'k', '1');
  const proxies = await Promise.all([0, 1].map(async () => ScriptedServer.start((request) => cli.api.pass(request))));
  for (const proxy of proxies) onTestFinished(() => proxy.stop());
  vi.spyOn(Math, 'random').mockReturnValue(0.9);
  await cli.confman(`get a k ${flag}`.trim(), { env: { ...variables, CONFMAN_ENDPOINT: proxies.map(({ url }) => url).join() } });
  expect(proxies[used]?.requests.length).toBeGreaterThan(0);
});

test.each<[string, number, string]>([
  ['put a k 2 --min-version bbbbbbbb.00000001/1:1', 4, 'version-of-another-cluster'],
  ['rm a --recursive --yes --if-match 9:9', 2, '--if-match'],
  ['ls --values', 0, '--values has no effect'],
  ['ls --token-file token', 0, '--token-file has no effect'],
  ['import --from env - -n a --split 1 --prune', 2, '--split'],
  ['apply --from consul - -n a --prefix p --prune', 2, '--prefix'],
  ['import --from consul - --flatten', 2, '--flatten'],
  ['import . --exit-code', 2, '--exit-code'],
  ['plan . --separator _', 2, '--separator'],
  ['export out --plain', 2, '--plain'],
])('%s exits with %i and writes nothing', async (line, code, message) => {
  for (const namespace of ['a', 'b']) cli.api.put(namespace, 'k', '1');
  const ended = await cli.confman(line);
  expect(ended.stderr).toContain(message);
  expect([ended.code, cli.stored()]).toEqual([code, ['a k=1', 'b k=1']]);
});

test.each(['--split 1', '--prefix p'])('import warns that %s has no effect on a document with a namespace', async (option) => {
  const { code, stderr } = await cli.confman(`import --from env - -n a ${option}`, { stdin: 'k=1\n' });
  expect([code, stderr, cli.stored()]).toEqual([0, expect.stringContaining(`${option.split(' ')[0]} has no effect`), ['a k=1']]);
});
