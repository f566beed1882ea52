/** Changes of a policy that a script may not make unawares. */
import { beforeEach, describe, expect, test } from 'vitest';
import type { PolicyAnswer } from '../../../../lib/contract/schemas/policies.ts';
import { CliFixture } from '../../testing/cli-fixture.ts';
import { apiKey } from '../../testing/test-node.ts';

const cli = new CliFixture();
const { confman } = cli;
const own = async (path: string = 'shop/prod'): Promise<PolicyAnswer['own']> =>
  (JSON.parse((await confman(`policy get ${path} -o json`)).stdout) as PolicyAnswer).own;
/** Runs the command that a message suggests after a text. */
const follow = async (message: string, text: string): Promise<number> =>
  (await confman(new RegExp(`${text}: \\S+ (.*)`).exec(message)?.[1] ?? 'none')).code;

beforeEach(() => {
  cli.api.put('shop/prod', 'db/password', 'hunter2');
  cli.api.put('shop/prod', 'SMTP_PASSWORD', 'hunter3');
});

test.each(['restricted', 'secret', 'own', 'required'])(
  'a script that replaces the list %s gets the command that adds to it',
  async (field) => {
    await confman(`policy set shop/prod ${field}=db/password`);
    const { code, stderr } = await confman(`policy set shop/prod ${field}=api/token label=live -m 'New token'`);
    expect([code, (await own())?.policy]).toEqual([1, { [field]: ['db/password'] }]);
    expect(await follow(stderr, 'instead of replacing it')).toBe(0);
    expect(await own()).toMatchObject({ policy: { [field]: ['db/password', 'api/token'], label: 'live' }, message: 'New token' });
  },
);

test.each([
  ['set shop/prod restricted=', { protected: true }],
  ['set shop/prod protected=false', { protected: false, restricted: ['db/password'] }],
  ['set shop/prod sharedWith=*/prod', { protected: true, restricted: ['db/password'], sharedWith: ['*/prod'] }],
  ['set shop/prod --file policy.yaml', { label: 'live' }],
  ['rm shop/prod', undefined],
])('a script is refused "policy %s", and gets the command that goes on', async (line, policy) => {
  cli.write({ 'policy.yaml': 'label: live' });
  await confman('policy set shop/prod protected=true restricted=db/password');
  const { code, stderr } = await confman(`policy ${line}`);
  expect([code, (await own())?.revision]).toEqual([1, 1]);
  expect(stderr).not.toContain('instead of replacing');
  expect(await follow(stderr, 'to (?:save it anyway|delete it)')).toBe(0);
  expect((await own())?.policy).toEqual(policy);
});

describe('a restriction that misses nested keys', () => {
  test.each(['restricted=pin,*password*', 'restricted=pin,* --yes', 'restricted=pin,pass*', '--file policy.yaml'])(
    'is refused in "%s", with a command that covers them',
    async (words) => {
      cli.write({ 'policy.yaml': 'restricted: [pin, "*word"]' });
      const { code, stderr } = await confman(`policy set shop/prod ${words}`);
      expect([code, await own()]).toEqual([2, null]);
      expect(await follow(stderr, 'run')).toBe(0);
      expect((await own())?.policy?.restricted).toContain('pin');
      const key = (await confman('keys create app --role viewer')).stdout.trim();
      expect((await confman('get shop/prod db/password', { env: { CONFMAN_KEY: key } })).code).toBe(6);
    },
  );

  describe('that is stored', () => {
    beforeEach(async () => {
      await fetch(`${cli.api.url}/api/v1/namespaces/shop%2Fprod/policy`, {
        method: 'PUT',
        headers: { authorization: `Bearer ${apiKey}`, 'content-type': 'application/json' },
        body: JSON.stringify({ restricted: ['*password*'] }),
      });
    });

    test('may stay, and be copied', async () => {
      expect((await confman('policy set shop/prod restricted=*password*,pin')).code).toBe(0);
      expect((await confman('policy set shop/dev --file -', { stdin: (await confman('policy get shop/prod')).stdout })).code).toBe(0);
      expect((await own('shop/dev'))?.policy).toEqual({ restricted: ['*password*', 'pin'] });
    });

    test.each(['list', 'get shop/prod', 'set shop/prod label=live'])('is reported by "policy %s" while it misses a key', async (line) => {
      const output = async (): Promise<string> => Object.values(await confman(`policy ${line}`)).join('\n');
      expect(await output()).toContain('misses nested keys, which every viewer can read: shop/prod db/password; use **password**');
      await confman('policy set shop restricted=db/password');
      expect(await output()).not.toContain('nested');
    });

    test('is not reported to viewers', async () => {
      const key = (await confman('keys create app --role viewer')).stdout.trim();
      expect(await confman('policy list', { env: { CONFMAN_KEY: key } })).toMatchObject({ code: 0, stderr: '' });
    });

    test('is not weakened by its nested form', async () => {
      expect(await confman('policy set shop/prod restricted=**password**')).toMatchObject({ code: 0, stderr: '' });
      expect(await own()).toMatchObject({ revision: 2 });
    });
  });
});

test('a policy that some group does not enforce yet is no success', async () => {
  const saved = JSON.parse((await cli.confman('policy set shop restricted=pin -o json')).stdout) as object;
  const body = JSON.stringify({ ...saved, pending: ['eu'] });
  cli.api.intercept = ({ method }) => (method === 'PUT' ? { headers: { 'content-type': 'application/json' }, body } : null);
  const { code, stderr } = await cli.confman('policy set shop restricted=pin --yes');
  expect([code, stderr]).toEqual([5, expect.stringContaining('not yet in force in eu')]);
});
