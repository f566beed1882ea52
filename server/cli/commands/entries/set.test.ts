import { beforeEach, expect, test } from 'vitest';
import { CliFixture } from '../../testing/cli-fixture.ts';

const cli = new CliFixture({ runsJobs: true });
const { confman } = cli;

beforeEach(() => cli.api.put('shop', 'pool', '5', 'number'));

test('stores all pairs at one version, and keeps types and values as they are', async () => {
  const { stdout } = await confman("set shop pool=6 'url=a?b=c d' empty= dash=- -m why -o json");
  const { version } = JSON.parse(stdout) as { version: string };
  expect(cli.stored()).toEqual(['shop dash=-', 'shop empty=', 'shop pool=6', 'shop url=a?b=c d']);
  expect(cli.api.entries('shop').map((entry) => entry.version)).toEqual([version, version, version, version]);
  expect(cli.api.entry('shop', 'pool')?.type).toBe('number');
});

test.each([
  ['shop a=1 pool=many', 1, 'invalid-value'],
  ['shop a=1 pool=50', 1, 'schema-mismatch'],
  ['shop a=1 pool=50 --dry-run', 1, 'schema-mismatch'],
  ['shop a=1 pool=6 --dry-run', 0, 'pool: would be stored'],
  ['shop a=hunter2 b=1 a=2', 2, 'pairs 1 and 3 have the same key'],
  ['shop a=1 hunter2', 2, 'pair 2 is not KEY=VALUE'],
  ['shop a hunter2=', 2, 'put shop KEY VALUE'],
  ['shop =hunter2', 2, 'pair 1'],
  ['shop a=1 -hunter2', 2, 'unknown option'],
  ['a=hunter2 b=2', 2, 'name the namespace'],
])('set %s exits with %i, and writes nothing', async (words, exitCode, message) => {
  await confman(`policy set shop 'schemas=[{"keys":"pool","schema":{"maximum":10}}]'`);
  const { code, stdout, stderr } = await confman(`set ${words}`);
  expect([code, stdout + stderr, cli.stored()]).toEqual([exitCode, expect.stringContaining(message), ['shop pool=5']]);
  expect(stderr).not.toContain('hunter2');
});

test('makes no revision if all values are equal', async () => {
  await confman('set shop a=1');
  expect(JSON.parse((await confman('set shop pool=5 a=1 -o json')).stdout)).toMatchObject({ unchanged: true, change: null });
  expect(cli.api.entries('shop').map(({ revision }) => revision)).toEqual([1, 1]);
  expect((await confman('set shop pool=5 a=2')).stdout).toMatch(/pool: stored again, revision 2.*\n.*a: changed, revision 2/);
});

test('finds values equal only in the latest state', async () => {
  await confman('set shop pool=5 --consistency eventual');
  expect(new Set(cli.api.server.requests.map(({ headers }) => headers['x-confman-consistency']))).toEqual(new Set(['linearizable']));
});

test('all pairs hold together, even if an equal value changes before the write', async () => {
  cli.api.intercept = ({ method }) => {
    if (method === 'POST') cli.api.put('shop', 'pool', '9', 'number');
    return null;
  };
  const { code, stdout } = await confman('set shop pool=5 a=1');
  expect([code, stdout, cli.stored()]).toEqual([0, expect.stringContaining('pool: changed'), ['shop a=1', 'shop pool=5']]);
});

test('a change request has the equal pairs too', async () => {
  await confman('set shop pool=5 a=1 --propose');
  expect(JSON.parse((await confman('requests show shop 1 -o json')).stdout)).toMatchObject({ changes: [{ key: 'a' }, { key: 'pool' }] });
});

test.each([
  ['review.approvals=1', '--wait 0', 9],
  ['rollout.required=true', '--propose', 0],
])('with %s and %s, the pairs go into one change request', async (rule, option, code) => {
  await confman(`policy set shop ${rule} --yes`);
  expect((await confman('set shop pool=6 a=1')).stderr).toMatch(/(?:review|rollout)-required/);
  expect(await confman(`set shop pool=6 a=1 ${option}`)).toMatchObject({ code, stdout: expect.stringContaining('shop #1') as string });
  const request: unknown = JSON.parse((await confman('requests show shop 1 -o json')).stdout);
  expect([request, cli.stored()]).toMatchObject([{ changes: [{ key: 'a' }, { key: 'pool' }] }, ['shop pool=5']]);
});

test('overrides an inherited value with its type, and writes a restricted one that the caller cannot read', async () => {
  for (const line of ['put app pin 1', 'policy set shop sharedWith=app --yes', 'policy set app inherits=shop restricted=pin --yes'])
    expect((await confman(line)).code, line).toBe(0);
  const { secret } = JSON.parse((await confman('keys create ci --role editor --scope app -o json')).stdout) as { secret: string };
  const { stdout } = await confman('set app pool=5 pin=2', { env: { CONFMAN_KEY: secret } });
  expect(stdout).toMatch(/pool: created.*overrides the value of shop\n.*pin: changed/);
  expect(cli.api.entry('app', 'pool')?.type).toBe('number');
});
