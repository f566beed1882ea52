/** Valid command lines that are probably mistakes, and what a write says about a new namespace. */
import { existsSync } from 'node:fs';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { problem } from '../../lib/client/testing/scripted-server.ts';
import { CliFixture } from './testing/cli-fixture.ts';

const cli = new CliFixture({ runsJobs: true });
const { confman } = cli;
const realTimeout = AbortSignal.timeout.bind(AbortSignal);
const env = { EDITOR: 'echo 1 >' };
const hasWritten = (): boolean => cli.stored().length > 1 || ['shop', '.env', 'out'].some((name) => existsSync(cli.path(name)));
const lists = (): readonly unknown[] => cli.api.server.requests.filter(({ path }) => path.startsWith('/api/v1/namespaces?'));
/** Replaces the time limit of the checks. */
let timeLimit: AbortController;

beforeEach(() => {
  timeLimit = new AbortController();
  const timeout = vi.spyOn(AbortSignal, 'timeout').mockReturnValue(timeLimit.signal);
  onTestFinished(() => timeout.mockRestore());
  cli.api.put('shop/prod', 'A', 'old');
  cli.write({ 'a.env': 'A=1\n', at: '@a.env' });
});

const MISTAKES = [
  ['put shop/prd A 1', 'Did you mean shop/prod?'],
  ['put shpo/prod A 1 --create', 'Did you mean shop/prod?'],
  ['put shop/prd A 1 --when-approved', 'Did you mean shop/prod?'],
  ['set shop/prd A=1', 'Did you mean shop/prod?'],
  ['edit shop/prd A', 'Did you mean shop/prod?'],
  ['import a.env -n shop/prd', 'Did you mean shop/prod?'],
  ['put shop/prod B=hunter2 C=2', 'set NAMESPACE KEY=VALUE'],
  ['set shop A=1', 'only below it: shop/prod'],
  ['put shop A 1', 'only below it: shop/prod'],
  ['put shop/prod B @a.env', 'put shop/prod B --file a.env'],
  ['set shop/prod B @a.env', 'put shop/prod B --file a.env'],
  ['set shop/prod A=1 B=@a.env', 'put shop/prod B --file a.env'],
  ['export .env', 'every namespace'],
  ['export out', 'every namespace'],
  ['export ./shop/prod/', 'every namespace'],
];

test.each(MISTAKES)('%s asks on a terminal before it writes', async (line, hint) => {
  const refused = await confman(line, { terminal: true, typed: ['n'], env });
  expect([refused.code, refused.stderr, hasWritten()]).toEqual([1, expect.stringContaining(hint), false]);
  const accepted = await confman(line, { terminal: true, typed: ['y'], env });
  expect([accepted.code, accepted.stderr.match(/\[y\/N]/g)?.length, hasWritten()]).toEqual([0, 1, true]);
});

test.each([...MISTAKES, ['apply a.env -n shop/prd --yes', 'Did you mean shop/prod?']])('%s only warns a script', async (line, hint) => {
  const { code, stdout, stderr } = await confman(`${line} -o json`, { env });
  expect([code, stderr, hasWritten(), JSON.parse(stdout)]).toEqual([0, expect.stringContaining(hint), true, expect.any(Object)]);
  expect(stderr).not.toMatch(/y\/N|hunter2/);
});

test.each(['put shop/prd A 1 --yes', 'put shop/prd A -', 'put shop/prd A 1 --dry-run'])('%s warns without a question', async (line) => {
  const { code, stderr } = await confman(line, { terminal: true, stdin: '1' });
  expect([code, stderr.includes('warning'), stderr.includes('y/N')]).toEqual([0, true, false]);
});

test.each([
  ['export shop/prod', 'export FOLDER --namespace shop/prod'],
  ['export shop/prod/ --yes --force', 'export FOLDER --namespace shop/prod'],
  ['export shop --documents', 'export FOLDER --prefix shop'],
  ['export shop/prd', 'write ./shop/prd'],
  ['export shop/prod.env', 'export FILE --namespace NAMESPACE'],
])('%s is refused, on a terminal and in a script', async (line, hint) => {
  for (const terminal of [true, false]) {
    const { code, stderr } = await confman(line, { terminal });
    expect([code, stderr, hasWritten()]).toEqual([2, expect.stringContaining(hint), false]);
  }
});

test('what exists or is named explicitly gets no warning, and costs no list', async () => {
  cli.api.put('shop/prd', 'cn=a', '1');
  for (const line of ['put shop/prd cn=a 2', 'put shop/prd B 2 --create', 'set shop/prd C=1'])
    expect(await confman(line, { terminal: true })).toMatchObject({ code: 0, stderr: '' });
  expect(lists()).toEqual([]);
  for (const line of [
    'export shop --prefix shop',
    'export out --yes',
    'export ./shop/all --yes',
    'put shop/prod B @absent',
    'put shop/prod B @.',
    'put shop/prod B --file at',
  ])
    expect((await confman(line)).stderr).toBe('');
});

test.each([
  ['put shop/dev A 1', 'created the namespace shop/dev'],
  ['set shop/dev A=1', 'created the namespace shop/dev'],
  ['edit shop/dev A', 'created the namespace shop/dev'],
  ['import a.env -n shop/dev --yes', 'created the namespace shop/dev'],
  ['apply a.env -n shop/dev --yes', 'created the namespace shop/dev'],
  ['put shop/dev A 1 --when-approved', 'the namespace shop/dev'],
  ['put shop/dev A 1 --propose', 'the namespace shop/dev did not exist'],
])('%s says "%s", and nothing in a namespace that exists', async (line, note) => {
  expect((await confman(line, { env })).stderr).toMatch(new RegExp(`^confman: ${note}.*\n$`));
  expect((await confman(line.replace('dev', 'prod'), { env })).stderr).toBe('');
});

test('a restore and a publication say that the namespace is new', async () => {
  await confman('rm shop/prod --recursive --yes');
  expect((await confman('restore shop/prod A 1')).stderr).toContain('confman: created the namespace shop/prod\n');
  await confman('put shop/dev A 1 --propose');
  expect((await confman('requests publish shop/dev 1')).stderr).toContain('the namespace shop/dev is new');
});

test('a list that fails is not repeated, and does not stop the write', async () => {
  cli.api.intercept = ({ path }) => (path.startsWith('/api/v1/namespaces?') ? problem('read-index-timeout') : null);
  expect(await confman('put shop/prd A 1', { terminal: true })).toMatchObject({
    code: 0,
    stderr: 'confman: created the namespace shop/prd\n',
  });
  expect(lists()).toMatchObject([{ headers: { 'x-confman-consistency': 'linearizable' } }]);
});

test('a list without a response does not stop the write', async () => {
  cli.api.intercept = ({ path }) => (path.startsWith('/api/v1/namespaces?') ? { handle: () => timeLimit.abort() } : null);
  expect([(await confman('put shop/prd A 1')).code, hasWritten(), timeLimit.signal.aborted]).toEqual([0, true, true]);
});

test('the time limit of a check survives a garbage collection', async () => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  let limit: WeakRef<AbortSignal> | undefined;
  const timeout = vi.spyOn(AbortSignal, 'timeout').mockImplementation(() => {
    const signal = realTimeout(3_600_000);
    limit = new WeakRef(signal);
    return signal;
  });
  let isAlive = false;
  cli.api.intercept = ({ path }) => {
    if (!path.startsWith('/api/v1/namespaces?')) return null;
    // The mock remembers what it has returned.
    timeout.mockClear();
    collect();
    isAlive = limit?.deref() !== undefined;
    return null;
  };
  await confman('put shop/prd A 1');
  expect(isAlive).toBe(true);
});

test.each([
  ['shop', true],
  ['shop/prd', false],
])('a key for %s is told only of namespaces that it can read', async (scope, isWarned) => {
  const { secret } = JSON.parse((await confman(`keys create ci --role editor --scope ${scope} -o json`)).stdout) as { secret: string };
  const { code, stderr } = await confman('put shop/prd A 1', { env: { CONFMAN_KEY: secret } });
  expect([code, stderr.includes('shop/prod')]).toEqual([0, isWarned]);
});

test('a value that names a file is stored as it was typed', async () => {
  await confman('put shop/prod A @a.env');
  expect(cli.stored()).toEqual(['shop/prod A=@a.env']);
});
