import { expect, test } from 'vitest';
import { CliFixture } from '../../testing/cli-fixture.ts';

const cli = new CliFixture();
const { confman, write, stored } = cli;
const keys = Array.from({ length: 12 }, (_, at) => `k${at}`);

test.each([
  'rm s/prod --recursive --yes',
  `rm s/prod ${keys.join(' ')}`,
  'import tree -n s/prod --prune --yes',
  'apply tree -n s/prod --prune --yes',
  `promote s/dev s/prod ${keys.join(' ')} --yes`,
])('a protected namespace needs --confirm: %s', async (line) => {
  for (const key of keys) cli.api.put('s/prod', key, '1');
  cli.api.put('s/dev', 'new', '1');
  write({ 'tree/new': '1' });
  await confman('policy set s protected=true');
  const refused = await confman(`${line} --confirm s/dev`);
  expect(refused.stderr).toContain('--confirm s/prod');
  expect([refused.code, stored().length]).toEqual([4, 13]);
  expect((await confman(`${line} --confirm s/prod`)).code).toBe(0);
  expect(cli.api.entry('s/prod', 'k0')).toBeNull();
});

test.each(['shop', '/'])('the policy of %s can be changed by field, replaced and deleted', async (path) => {
  const policies = async (): Promise<unknown> =>
    (JSON.parse((await confman('policy -o json')).stdout) as readonly { readonly policy: unknown }[]).map(({ policy }) => policy);
  write({ 'own.yaml': '- url\n' });
  await confman(`policy set ${path} protected=true label=2026 colour=red`);
  await confman(`policy set ${path} secret=a,b own=@own.yaml colour=`);
  const expected = [{ protected: true, label: '2026', secret: ['a', 'b'], own: ['url'] }];
  expect((await confman(`policy set ${path} protected=false --dry-run`)).stdout).toContain('weaker:');
  const replaced = await confman(`policy set ${path} --file -`, { stdin: 'secret: [a, "!c"]' });
  expect(replaced.stderr).toMatch(/no confirmation any more.*b is no longer masked.*c is no longer masked.*nothing was saved/s);
  expect((await confman(`policy set ${path} protcted=true`)).stderr).toContain('protcted');
  expect(await policies()).toEqual(expected);
  const { stdout } = await confman(`policy get ${path}`);
  await confman(`policy rm ${path} --yes`);
  expect(await policies()).toEqual([]);
  await confman(`policy set ${path} --file -`, { stdin: stdout });
  expect(await policies()).toEqual(expected);
});

test('promote previews its changes, and names the secrets that it leaves out', async () => {
  for (const key of ['pool', 'password']) for (const namespace of ['dev', 'prod']) cli.api.put(namespace, key, namespace);
  expect((await confman('diff-env dev prod --exit-code')).code).toBe(8);
  const preview = await confman('promote dev prod --dry-run');
  expect(preview.stdout).toMatch(/^pool +different +dev +prod/m);
  expect(preview.stderr).toContain('skipped: password');
  expect(cli.api.entry('prod', 'pool')?.value).toBe('prod');
  await confman('promote dev prod --yes');
  expect(stored().slice(2)).toEqual(['prod password=prod', 'prod pool=dev']);
  expect((await confman('diff-env dev prod pool --exit-code')).code).toBe(0);
});
