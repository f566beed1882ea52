/** What `policy set` and `policy rm` say about the effect of a change, and when they say it. */
import { beforeEach, describe, expect, test } from 'vitest';
import type { PolicyChange } from '../../../../lib/contract/schemas/policies.ts';
import { CliFixture } from '../../testing/cli-fixture.ts';

const cli = new CliFixture({ runsJobs: true });
const { confman, stored } = cli;
const change = async (line: string): Promise<PolicyChange> => JSON.parse((await confman(`${line} -o json`)).stdout) as PolicyChange;
const policyOf = async (path: string): Promise<string> => (await confman(`policy get ${path}`)).stdout;

beforeEach(() => {
  cli.api.put('shop/prod', 'db/password', 'hunter2');
  cli.api.put('shop/prod', 'pool', '500', 'number');
  cli.api.put('shop', 'prod/smtp/password', 'hunter3');
  cli.api.put('shop/dev', 'pool', '5', 'number');
});

describe.each(['', '--dry-run'])('policy set %s', (flag) => {
  test('lists the keys of a pattern, and who loses access to them', async () => {
    await confman('keys create app --role viewer');
    const { stdout } = await confman(`policy set shop/prod restricted=**password** ${flag}`);
    expect(stdout).toContain('restricted **password** matches 2 entries: shop/prod db/password, shop prod/smtp/password');
    expect(stdout).toMatch(/lose access to \*\*password\*\*: API key app/);
  });

  test('warns of a pattern that matches nothing, and claims no lost access', async () => {
    await confman('keys create app --role viewer');
    const { warnings } = await change(`policy set shop/prod 'restricted=["password","db/password, pool"]' ${flag}`);
    expect(warnings).toEqual([
      expect.stringMatching(/^restricted password matches no entry.*\*\*\/password would match db\/password/),
      expect.stringMatching(/^restricted db\/password, pool matches no entry.*comma/),
      expect.stringMatching(/cannot read keys that match later: API key app/),
    ]);
    expect(String(warnings)).not.toContain('lose access');
  });

  test('counts the entries of every kind of pattern', async () => {
    const schemas = '[{"keys":"pool","schema":true},{"keys":"poll","schema":true}]';
    const { matches, warnings } = await change(
      `policy set shop own=pool,x secret=!db/*,y except=shop/dev,shop/deev 'schemas=${schemas}' ${flag} --yes`,
    );
    expect(matches?.patterns.map(({ field, pattern, count }) => `${field} ${pattern} ${count}`)).toEqual([
      'schemas pool 1',
      'schemas poll 0',
      'secret !db/* 1',
      'secret y 0',
      'own pool 2',
      'own x 0',
      'except shop/dev 1',
      'except shop/deev 0',
    ]);
    expect(warnings).toHaveLength(4);
  });

  test('gives the number of stored entries that violate a schema', async () => {
    const { stdout } = await confman(`policy set shop 'schemas=[{"keys":"pool","schema":{"maximum":100}}]' ${flag}`);
    expect(stdout).toContain('1 stored entry does not match');
    expect(stdout).toContain('shop/prod pool - must be at most 100');
  });
});

test('an administrator of a path learns no keys of the namespace above', async () => {
  const key = (await confman('keys create lead --role admin --scope shop/prod')).stdout.trim();
  const { stdout } = await confman('policy set shop/prod secret=**password', { env: { CONFMAN_KEY: key } });
  expect(stdout).toContain('matches 1 entry');
  expect(stdout).not.toContain('smtp');
});

describe.each(['policy set shop/prod restricted=tls/key', 'policy rm shop/prod'])('%s', (line) => {
  test('names the values that it exposes, and asks first on a terminal', async () => {
    await confman('policy set shop/prod restricted=**password**');
    await confman('policy set shop restricted=smtp/*');
    const declined = await confman(line, { terminal: true, typed: ['n'] });
    expect(declined.stderr).toMatch(/no longer restricted[^\n]*\nwarnings:\n/);
    expect(declined.stderr).toMatch(/no longer restricted[^]*1 entry becomes readable[^\n]*shop\/prod db\/password\n[^]*\[y\/N\]/);
    expect([declined.code, await policyOf('shop/prod')]).toEqual([1, expect.stringContaining('**password**')]);
    expect((await confman(line, { terminal: true, typed: ['y'] })).code).toBe(0);
    expect(await policyOf('shop/prod')).not.toContain('**password**');
  });
});

describe('under review, with a schema', () => {
  beforeEach(async () => {
    await confman(`policy set shop review.approvals=1 protected=true 'schemas=[{"keys":"pool","schema":{"maximum":1000}}]' --yes`);
  });

  test('except names each rule that it drops', async () => {
    const { weaker } = await change('policy set shop except=shop/dev --dry-run');
    expect(weaker).toEqual([expect.stringMatching(/^shop\/dev is exempt from review, schemas and .*deletions.*review\.except/)]);
  });

  test('review.except drops review alone', async () => {
    expect((await change('policy set shop review.except=shop/dev --yes')).weaker).toEqual(['changes in shop/dev no longer need review']);
    expect((await confman('put shop/dev pool 6')).code).toBe(0);
    expect((await confman('put shop dev/size 6')).code).toBe(0);
    expect((await confman('put shop/dev pool 6000')).stderr).toContain('must be at most 1000');
    expect((await confman('put shop/prod pool 6')).stderr).toContain('requires review');
    expect((await confman('policy set shop review.except=billing')).stderr).toContain('billing is not below shop');
  });

  test.each(['set shop except=shop/dev', 'set shop review.except=shop/dev', 'set shop review=', 'rm shop'])(
    'policy %s publishes no request that lacks approvals',
    async (line) => {
      const isAutomatic = async (): Promise<boolean> =>
        (JSON.parse((await confman('requests show shop/dev 1 -o json')).stdout) as { whenApproved: unknown }).whenApproved !== null;
      await confman('put shop/dev pool 99 --when-approved -m Grow');
      const named: unknown = expect.stringMatching(/automatic publication .*turned off.*: shop\/dev #1$/);
      expect((await change(`policy ${line} --dry-run`)).warnings).toContainEqual(named);
      expect(await isAutomatic()).toBe(true);
      expect((await change(`policy ${line} --yes`)).warnings).toContainEqual(named);
      expect([await isAutomatic(), stored()]).toEqual([false, expect.arrayContaining(['shop/dev pool=5'])]);
    },
  );

  test('a request that still needs its approvals stays automatic', async () => {
    await confman('put shop/prod pool 99 --when-approved -m Grow');
    expect((await change('policy set shop except=shop/dev --yes')).warnings?.join()).not.toContain('automatic');
    expect(JSON.parse((await confman('requests show shop/prod 1 -o json')).stdout)).toMatchObject({
      whenApproved: { name: expect.any(String) as string },
    });
  });
});

test('lifting a restriction warns of history, also if only deleted keys match', async () => {
  await confman('policy set shop/prod restricted=gone');
  const { stderr } = await confman('policy set shop/prod restricted=');
  expect(stderr).toMatch(/earlier revisions and deleted keys that match gone become readable[^\n]*rotate[^\n]*purge/);
});

test('a script has to consent to replacing a stricter plan, and may repeat or tighten a plan from a file', async () => {
  const fromFile = async (path: string, rollout: object) => confman(`policy set ${path} --file -`, { stdin: JSON.stringify({ rollout }) });
  await confman('policy set shop/prod rollout.bake=5m');
  expect(await fromFile('shop', { bake: '30s' })).toMatchObject({ code: 0 });
  expect(await fromFile('shop/dev', { bake: '1s' })).toMatchObject({ code: 0 });
  const required = await confman('policy set shop rollout.required=true');
  expect(required).toMatchObject({ code: 1, stderr: expect.stringContaining('bake 30s instead of 5m') as unknown });
  await confman('policy set shop rollout.required=true --yes');
  expect(await fromFile('shop', { bake: '30s', required: true })).toMatchObject({ code: 0 });
  await confman('policy rm shop --yes');
  expect(await fromFile('shop', { bake: '9m', required: true })).toMatchObject({ code: 0 });
});
