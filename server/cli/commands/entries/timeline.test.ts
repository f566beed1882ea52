import { afterAll, expect, test } from 'vitest';
import { readUndoPlan, undoesMoreThan } from '../../../../lib/changes/undo.ts';
import { linksFixture } from '../../../features/inheritance/testing/links-fixture.ts';
import { type CliResult, TestWorkspace } from '../../testing/test-io.ts';

const { fixture, client, createKey } = linksFixture(1);
const workspace = new TestWorkspace();
afterAll(() => workspace.remove());

async function cli(line: string, key = fixture().apis.adminKey, terminal = false): Promise<CliResult> {
  return workspace.run(line.split(' '), { env: { CONFMAN_ENDPOINT: fixture().urls[0] ?? '', CONFMAN_KEY: key }, terminal });
}

test('a viewer sees the diff of a change that was overwritten since, without restricted and purged values', async () => {
  const admin = client();
  await admin.policies.put('shop/prod', { restricted: ['pin'] });
  await admin.config.put('shop', 'leak', { value: 'hunter1' });
  const { config } = admin.withChange();
  const { data, meta } = await config.put('shop', 'port', { value: '0' });
  await config.put('shop/prod', 'pin', { value: 'hunter2' });
  await config.put('shop', 'leak', { value: 'clean' });
  await admin.config.put('shop', 'port', { value: '81' });
  expect(await cli('purge shop leak 1 --yes')).toMatchObject({ code: 0 });
  const viewer = await createKey({ role: 'viewer' });

  expect((await cli('history shop', viewer)).stdout).toContain('port 80 → 0 in shop, pin (restricted) in prod, leak (purged) in shop');
  const { stdout } = await cli(`diff shop --change ${data.version}`, viewer);
  for (const text of ['\n-80\n+0\n', '+++ shop/prod pin (restricted)\n', '--- shop leak (purged)\n', '+clean\n'])
    expect(stdout).toContain(text);
  expect(stdout).not.toContain('hunter');
  expect((await cli(`diff shop --change ${meta.change}`)).stdout).toBe(stdout);
  for (const line of ['diff shop', 'diff shop port --change 1:1', 'diff shop --change x']) expect((await cli(line)).code, line).toBe(2);
  expect((await cli('diff shop --change 1:1')).code).toBe(3);
});

test('history names a running rollout and its rollback', async () => {
  const { changeRequests } = client();
  await client().subscribe('shop', { apply: () => undefined });
  await expect.poll(async () => (await changeRequests.previewRollout('shop')).data.instances).toBe(1);
  const { data } = await changeRequests.create('shop', { title: 'Port', operations: [{ op: 'put', key: 'port', value: '0' }] });
  await changeRequests.publish(data, { iteration: 1, rollout: {} });
  const { stdout, stderr } = await cli('history shop');
  expect(stdout).toContain('(rollout running) port 80 → 0');
  expect(stderr).toContain('rollout rollback shop 1');
  const diff = `diff shop --change ${/\d+:\d+/.exec(stdout)?.[0]}`;
  expect((await cli(diff)).stdout).toContain('\n-80\n+0\n');
  expect((await cli(diff, await createKey({ role: 'viewer' }))).stdout).toContain('only editors see');
});

test.each(['nothing', 'a write', 'a request'])('the rollback of a rollout leaves %s of its change', async (rest) => {
  const path = rest.replace(' ', '-');
  const [dev, prod] = [`${path}/dev`, `${path}/prod`];
  for (const namespace of [dev, prod]) await client().config.put(namespace, 'port', { value: '80' });
  await client().subscribe(prod, { apply: () => undefined });
  const { config, changeRequests } = client().withChange();
  await expect.poll(async () => (await changeRequests.previewRollout(prod)).data.instances).toBe(1);
  const proposal = { title: 'Port', operations: [{ op: 'put' as const, key: 'port', value: '0' }] };
  if (rest === 'a write') await config.put(dev, 'port', { value: '0' });
  if (rest === 'a request') await changeRequests.create(dev, proposal);
  const { data, meta } = await changeRequests.create(prod, proposal);
  await changeRequests.publish(data, { iteration: 1, rollout: {} });
  expect((await cli(`rollout rollback ${prod}`)).code).toBe(0);

  const plan = await readUndoPlan(client(), { change: meta.change ?? '', within: [path] }, {});
  expect(undoesMoreThan(plan, [data])).toBe(rest !== 'nothing');
  expect((await cli(`history ${path}`)).stdout).toContain(
    rest === 'a write' ? '(rollout rolled back, partly published)' : '(rollout rolled back)',
  );
});

test('the diff of a change masks its secrets inside other values, also if they are not current', async () => {
  const save = async (password: string, command: string): Promise<string> => {
    const operations = Object.entries({ password, command }).map(([key, value]) => ({ op: 'put' as const, key, value }));
    return (await client().config.batch('jobs', { operations })).data.version;
  };
  const version = await save('hunter-1', 'mysql -phunter-1');
  await save('hunter-2', 'mysql');
  const { stdout } = await cli(`diff jobs --change ${version}`, undefined, true);
  expect(stdout).toContain('jobs command');
  expect(stdout).not.toContain('hunter');
});

test('the diff of a secret that was added or deleted has one masked side', async () => {
  const { config } = client();
  const added = (await config.put('shop', 'password', { value: 'hunter-1' })).meta.change;
  const deleted = (await config.delete('shop', 'password')).meta.change;
  const signs = async (change?: string) => (await cli(`diff shop --change ${change}`, undefined, true)).stdout.match(/[+-](?=\*)/g);
  expect([await signs(added), await signs(deleted)]).toEqual([['+'], ['-']]);
});
