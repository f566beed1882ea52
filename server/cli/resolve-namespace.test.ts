/** What commands make of a namespace argument that names no namespace. */
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { problem } from '../../lib/client/testing/scripted-server.ts';
import { CliFixture } from './testing/cli-fixture.ts';

const cli = new CliFixture({ runsJobs: true });
const { confman } = cli;
const asKey = async (options: string) => {
  const { secret } = JSON.parse((await confman(`keys create ci ${options} -o json`)).stdout) as { secret: string };
  return { env: { CONFMAN_KEY: secret } };
};

beforeEach(() => {
  // The checks have no time limit here.
  const timeout = vi.spyOn(AbortSignal, 'timeout').mockImplementation(() => new AbortController().signal);
  onTestFinished(() => timeout.mockRestore());
  for (const namespace of ['web/prod', 'web/staging', 'webshop']) cli.api.put(namespace, 'db/pool', namespace);
});

describe('a read', () => {
  test.each([
    'get web/stagin db/pool',
    'get web/stagin db/pool --revision 1',
    'history web/stagin db/pool',
    'rm web/stagin db/pool',
    'ls web/stagin',
    'diff web/stagin db/pool',
    'diff web/stagin web/prod',
    'diff web/prod web/stagin',
    'diff-env web/prod web/stagin',
    'promote web/stagin web/prod --yes',
    'promote web/stagin web/qa --create --yes',
  ])('%s names the namespace that is missing', async (line) => {
    const { code, stdout, stderr } = await confman(line);
    expect([code, stdout, stderr.match(/there is no namespace web\/stagin\b/g)?.length]).toEqual([3, '', 1]);
    expect(stderr).toContain('Did you mean web/staging?');
  });

  test('keeps its problem in JSON, and blames no namespace that exists', async () => {
    expect(JSON.parse((await confman('get web/stagin k -o json')).stderr)).toMatchObject({ code: 'entry-not-found' });
    for (const line of ['get web/prod k', 'diff web/prod db/pol', 'diff web/prod k'])
      expect((await confman(line)).stderr, line).toMatch(/^confman: there is no entry .*\n$/);
    expect((await confman('get web k')).stderr).toContain('only below it: web/prod, web/staging');
  });
});

describe('policy set', () => {
  const policies = async (): Promise<unknown> => JSON.parse((await confman('policy -o json')).stdout);
  const covered = async (line: string, process = {}) => /^covers: (.*)$/m.exec((await confman(`policy set ${line}`, process)).stdout)?.[1];

  test.each([
    ['web/prod protected=true', '1 namespace (web/prod)'],
    ['web protected=true --dry-run', '2 namespaces (web/prod, web/staging)'],
    ['/ protected=true', '3 namespaces (web/prod, web/staging, webshop)'],
    ['web protected=true except=web/staging', '2 namespaces (web/prod, web/staging), with exceptions in 1'],
    ['web/qa protected=true', 'no namespace yet'],
    ['web/prod/db protected=true', 'the keys db/** in web/prod'],
    ['web/prod/d protected=true', 'no namespace yet'],
  ])('%s covers %s', async (line, text) => {
    expect(await covered(line)).toBe(text);
  });

  test('counts keys above its path, and says so if the caller cannot see them', async () => {
    cli.api.put('web', 'prod/a', '1');
    cli.api.put('consul-root', 'web/prod/b', '1');
    expect(await covered('web/prod label=a')).toBe('1 namespace (web/prod), and the keys prod/** in web, web/prod/** in consul-root');
    const scoped = await asKey('--role admin --scope */prod');
    expect(await covered('web/prod label=b', scoped)).toBe('1 namespace that you can read (web/prod)');
    expect(await covered('cart/prod label=b', scoped)).toBe('no namespace that you can read');
  });

  test('counts the namespace that a link creates', async () => {
    await confman('policy set webshop sharedWith=web --yes');
    expect(await covered('web/qa inherits=webshop')).toBe('1 namespace (web/qa)');
  });

  test('saves, and claims no number, if the list fails', async () => {
    cli.api.intercept = ({ path }) => (path.startsWith('/api/v1/namespaces?') ? problem('read-index-timeout') : null);
    expect(await covered('web protected=true')).toMatch(/^unknown/);
    expect(await policies()).toHaveLength(1);
  });

  test('questions a mistyped path on a terminal, and warns a script', async () => {
    const line = 'policy set web/prdo protected=true';
    const warning = expect.stringContaining('Did you mean web/prod?') as string;
    expect(await confman(line, { terminal: true, typed: ['n'] })).toMatchObject({ code: 1, stderr: warning });
    expect(await policies()).toEqual([]);
    expect(await confman(line, { terminal: true, typed: ['y'] })).toMatchObject({ code: 0, stderr: warning });
    const script = await confman(`${line} -o json`);
    expect([script.code, script.stderr, script.stdout.includes('covers')]).toEqual([0, warning, false]);
  });

  test('does not question a path that covers something, or is like no other', async () => {
    cli.api.put('web', 'prdo/a', '1');
    for (const path of ['web/prdo', 'web', 'web/qa'])
      expect(await confman(`policy set ${path} protected=true`, { terminal: true }), path).toMatchObject({ code: 0, stderr: '' });
  });
});

describe('promote to a namespace that does not exist', () => {
  const copies = (): readonly string[] => cli.stored().filter((line) => /^web\/(?:qa|prd) /.test(line));

  test('creates it with the keys that the user selects', async () => {
    cli.api.put('web/staging', 'password', 'Hunter-2');
    expect([(await confman('promote web/staging web/qa', { terminal: true, typed: ['y', 'n', 'n'] })).code, copies()]).toEqual([1, []]);
    const { code, stderr } = await confman('promote web/staging web/qa', { terminal: true, typed: ['y', 'n', 'y'] });
    expect([code, copies()]).toEqual([0, ['web/qa db/pool=web/staging']]);
    expect(stderr).toMatch(/Promote password\?[^]*Create the namespace web\/qa[^]*created the namespace web\/qa/);
  });

  test('warns of a similar name before it asks', async () => {
    const { stderr } = await confman('promote web/staging web/prd', { terminal: true, typed: ['n'] });
    expect([stderr, copies()]).toEqual([expect.stringMatching(/Did you mean web\/prod\?[^]*y\/N/), []]);
  });

  test.each(['--yes', '--dry-run', '--yes --propose'])('fails in a script with %s, unless it has --create', async (options) => {
    const line = `promote web/staging web/qa ${options}`;
    expect([await confman(line), copies()]).toMatchObject([{ code: 3, stderr: expect.stringContaining('--create') as string }, []]);
    expect(JSON.parse((await confman(`${line} -o json`)).stderr)).toMatchObject({ code: 'namespace-not-found' });
    expect([(await confman(`${line} --create`)).code, copies().length]).toEqual([0, options === '--yes' ? 1 : 0]);
  });

  test('--yes alone does not create it on a terminal either, and --create still warns', async () => {
    const hinted = { stderr: expect.stringContaining('Did you mean web/prod?') as string };
    expect(await confman('promote web/staging web/prd --yes', { terminal: true })).toMatchObject({ code: 3, ...hinted });
    const editor = await asKey('--role editor --scope web');
    expect(await confman('promote web/staging web/prd --yes --create', editor)).toMatchObject({ code: 0, ...hinted });
  });
});

test('a suggestion corrects every segment', async () => {
  expect((await confman('policy set Web/Prod protected=true')).stderr).toContain('Did you mean web/prod?');
  expect((await confman('policy set Web/qa protected=true')).stderr).toContain('Did you mean web/qa?');
});

test('a list of namespaces has the column VERSION only in a pipe', async () => {
  expect((await confman('ls web/')).stdout).toMatch(/^NAMESPACE +ENTRIES +VERSION +CHANGED.*\nweb\/prod +1 +\S*\d:\d+ /);
  expect((await confman('ls web/', { terminal: true })).stdout).toMatch(/ENTRIES +CHANGED/);
});
