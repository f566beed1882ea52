/** Undo and history where rollouts are required, and so take turns. */
import { afterAll, beforeEach, expect, test } from 'vitest';
import type { ConfmanClient } from '../../../../lib/client/create-client.ts';
import type { RequestName } from '../../../../lib/client/resources/change-requests.ts';
import { CHANGE_ID } from '../../../../lib/contract/change-key.ts';
import { phaseOf } from '../../../../lib/contract/life-cycle.ts';
import { Timeline } from '../../../../lib/contract/schemas/timeline.ts';
import { TIMELINE_EXTRAS } from '../../../../lib/contract/timeline.ts';
import { linksFixture } from '../../../features/inheritance/testing/links-fixture.ts';
import { type CliResult, TestWorkspace, type TestProcess } from '../../testing/test-io.ts';

const { fixture, client, createKey } = linksFixture(1, { runsJobs: true });
const workspace = new TestWorkspace();
afterAll(() => workspace.remove());

const LATEST = { consistency: 'linearizable' } as const;
const PATIENT = { timeout: 30_000 };
const CONFIRMS = { terminal: true, typed: ['y'] };
const REQUIRED = { rollout: { required: true, bake: 'manual' } } as const;
let admin: ConfmanClient;
let good: string;

async function cli(line: string, process: TestProcess = {}, key = fixture().apis.adminKey): Promise<CliResult> {
  return workspace.run(line.split(' '), { env: { CONFMAN_ENDPOINT: fixture().urls[0] ?? '', CONFMAN_KEY: key }, ...process });
}

const show = async (request: RequestName) => (await admin.changeRequests.get(request, LATEST)).data;
const phase = async (request: RequestName): Promise<string> => phaseOf(await show(request));
const valueIn = async (namespace: string, key: string): Promise<string> => (await admin.config.get(namespace, key, LATEST)).data.value;

async function schedule(namespace: string, key: string, expected: string, writer = admin.withChange()) {
  const { data, meta } = await writer.changeRequests.create(namespace, { title: 'Tune', operations: [{ op: 'put', key, value: '0' }] });
  await writer.changeRequests.publish(data, { iteration: 1, whenApproved: true, rollout: {} });
  await expect.poll(async () => phase(data), PATIENT).toBe(expected);
  return { ...data, change: meta.change ?? '' };
}

async function connect(namespace: string): Promise<void> {
  await admin.subscribe(namespace, { apply: () => undefined });
  await expect.poll(async () => (await admin.changeRequests.previewRollout(namespace)).data.instances, PATIENT).toBe(1);
}

beforeEach(async () => {
  admin = client();
  for (const namespace of ['shop/dev', 'shop/eu', 'shop/us'])
    good = (await admin.config.put(namespace, 'pool', { value: '20' })).data.version;
  await admin.policies.put('shop/us', { inherits: ['shared'] });
  await admin.policies.put('shared', { sharedWith: ['shop'], ...REQUIRED });
  await admin.policies.put('shop/us', { inherits: ['shared'], ...REQUIRED });
  await connect('shop/us');
});

test('history shows a waiting rollout, and revert cancels it instead of the rollout ahead', async () => {
  const source = await schedule('shared', 'broker', 'running');
  const wrong = await schedule('shop/us', 'pool', 'waiting');
  const history = await cli('history shop/us');
  expect(history.stdout.split('\n')[1]).toContain('(rollout waiting) pool 20 → 0');
  expect(history.stderr).toContain('shop/us #1 is waiting for the rollout of shared #1; to cancel it');
  const { items } = Timeline.parse((await admin.timeline('shop', { include: TIMELINE_EXTRAS }).page()).data);
  const version = items[0]?.version;
  expect((await cli(`diff shop --change ${version}`)).stdout).toContain('\n-20\n+0\n');
  expect(JSON.stringify(await admin.timeline('shop', { include: ['rollouts', 'restores', 'previews'] }).all())).not.toContain('waiting');
  const viewer = client(await createKey({ role: 'viewer', scope: ['shop'] }));
  const [seen] = await viewer.timeline('shop', { include: TIMELINE_EXTRAS }).all();
  expect(seen?.parts[0]?.rollout?.state).toBe('waiting');
  expect(JSON.stringify(seen)).not.toMatch(/pool|Tune|shared/);

  expect((await cli(`revert shared ${source.change} --dry-run`)).stderr).not.toContain('Cancels');
  const { code, stderr } = await cli('revert shop/us -m Typo', CONFIRMS);
  expect(stderr).toMatch(
    /^Cancels the waiting rollout shop\/us #1.*\nThe rollout shared #1 \(broker\) continues[^]*#1 is cancelled and closed/,
  );
  expect([code, await phase(source), await phase(wrong)]).toEqual([0, 'running', 'closed']);
  expect((await show(wrong)).steps.at(-1)).toMatchObject({ kind: 'comment', text: 'Typo' });
  expect((await cli(`revert shop/us ${version} --yes`)).stdout).toContain('Nothing is left to undo');
});

test('a revert names the waiting rollout of another change, and a restore ends all, the waiting ones first', async () => {
  const first = await schedule('shop/us', 'pool', 'running');
  const later = [await schedule('shop/us', 'a', 'waiting'), await schedule('shop/us', 'b', 'waiting')];
  expect((await cli(`revert shop ${first.change} --dry-run`)).stderr).toContain(
    'The waiting rollout shop/us #2 (a) will start in its turn',
  );
  const { code, stderr } = await cli(`restore shop/us --to ${good} --yes`);
  expect(stderr).toContain('#3 is cancelled and closed.\nshop/us #2 is cancelled and closed.\nshop/us #1 is rolled back.\n');
  expect([code, await phase(first)]).toEqual([0, 'rolled-back']);
  for (const request of later) expect((await show(request)).rollout).toBeUndefined();
});

test('a confirmed rollback happens although the rest is refused, and the advice works', async () => {
  const change = admin.withChange();
  for (const namespace of ['shop/dev', 'shop/eu']) await change.config.put(namespace, 'pool', { value: '0' });
  await admin.policies.put('shop/eu', { review: { approvals: 1 } }, { confirm: true });
  const bad = await schedule('shop/us', 'pool', 'running', change);
  expect((await cli('history shop')).stdout).toContain('pool 20 → 0 in us and 2 more');
  const command = `revert shop ${bad.change}`;
  for (const process of [{}, { terminal: true, typed: ['n'] }])
    expect((await cli(command, process)).stderr).toContain('the rollout shop/us #1 was not ended by this command');
  expect(await phase(bad)).toBe('running');

  const { code, stderr } = await cli(`${command} --yes`);
  expect(stderr).toMatch(/shop\/us #1 is rolled back and closed\.\n[^]*review-required[^]*the rest was not undone/);
  expect([code === 0, await phase(bad), await valueIn('shop/dev', 'pool')]).toEqual([false, 'closed', '0']);
  expect((await cli('history shop')).stdout).toContain('partly published) pool 20 → 0 in eu and 1 more');
  expect(await cli(/confman (revert .* --when-approved)\n/.exec(stderr)?.[1] ?? '')).toMatchObject({ code: 0 });
  await expect.poll(async () => valueIn('shop/dev', 'pool'), PATIENT).toBe('20');
});

test('a terminal offers the rollback alone if the rest is refused', async () => {
  const change = admin.withChange();
  await change.config.put('shop/eu', 'pool', { value: '0' });
  await admin.policies.put('shop/eu', { review: { approvals: 1 } }, { confirm: true });
  const bad = await schedule('shop/us', 'pool', 'running', change);
  expect((await cli('revert shop', CONFIRMS)).stderr).toMatch(
    /is rolled back and closed\.\n.*stopped for pipelines: pool.*\n.*the rest was not undone\n$/,
  );
  expect(await phase(bad)).toBe('closed');
});

test('a second run of a restore leaves the rollout of the first', async () => {
  const { version } = (await admin.config.put('shop/eu', 'pool', { value: '21' })).data;
  await admin.config.put('shop/eu', 'pool', { value: '0' });
  await admin.policies.put('shop/eu', REQUIRED);
  await connect('shop/eu');
  const [command, undo] = [`restore shop/eu --to ${version} --yes --when-approved`, { namespace: 'shop/eu', number: 1 }];
  expect(await cli(command)).toMatchObject({ code: 0 });
  await expect.poll(async () => phase(undo), PATIENT).toBe('running');
  expect(await cli(command)).toMatchObject({ code: 4, stderr: expect.stringContaining('already proposed') as string });
  expect(await phase(undo)).toBe('running');
});

test('a restore rolls back the rollout of a secret that the caller may not read', async () => {
  await admin.policies.put('shop/us', { inherits: ['shared'], restricted: ['token'], ...REQUIRED });
  const bad = await schedule('shop/us', 'token', 'running');
  const { code, stderr } = await cli(`restore shop/us --to ${good} --yes`, {}, await createKey({ role: 'editor' }));
  expect([code, await phase(bad)], stderr).toEqual([0, 'rolled-back']);
});

test('the advice of a refused undo keeps its options, and that of a duplicate publishes it', async () => {
  const { change } = (await admin.config.put('shop/eu', 'pool', { value: '0' })).meta;
  await admin.policies.put('shop/eu', { review: { approvals: 1 } }, { confirm: true });
  const command = `revert shop ${change} --allow-unrestricted-key=pool --confirm=shop/eu --message=Typo --yes`;
  expect((await cli(command)).stderr.replaceAll("'", '')).toContain(`confman ${command} --when-approved\n`);
  await cli(`${command} --propose`);
  await cli(/confman (requests publish .*)\n/.exec((await cli(`${command} --when-approved`)).stderr)?.[1] ?? '');
  expect(await phase({ namespace: 'shop/eu', number: 1 })).toBe('scheduled');
});

test('history names the consumers that a published rollout has not tested', async () => {
  await admin.policies.put('shop/eu', { inherits: ['shared'] });
  await admin.policies.put('shop/us', { inherits: ['shared'] }, { confirm: true });
  await admin.policies.put('shared', { sharedWith: ['shop'] }, { confirm: true });
  const { data } = await admin.changeRequests.create('shared', { title: 'Move', operations: [{ op: 'put', key: 'broker', value: 'b' }] });
  await admin.changeRequests.publish(data, { iteration: 1, rollout: { bake: '1s' } });
  await expect.poll(async () => phase(data), PATIENT).toBe('published');
  const { stdout, stderr } = await cli('history shared');
  expect(stdout).toContain('(rollout with gaps) broker');
  expect(stderr).toContain('shared #1 was published with a gap: untested in shop/eu');
});

test('an undo can wait for its publication, and its result has its own change id, or null', async () => {
  const { change } = (await admin.config.put('shop/dev', 'pool', { value: '0' })).meta;
  const changeOf = async (line: string) =>
    (JSON.parse((await cli(`${line} --yes --wait 1m -o json`)).stdout) as { change: unknown }).change;
  const undo = await changeOf(`revert shop ${change}`);
  expect([await valueIn('shop/dev', 'pool'), await changeOf(`revert shop ${change}`)]).toEqual(['20', null]);
  await changeOf(`revert shop ${String(undo)}`);
  expect(await valueIn('shop/dev', 'pool')).toBe('0');
  expect(await changeOf(`restore shop/dev --to ${good}`)).toMatch(CHANGE_ID);
});

test('the title of an undo lacks the number of the reverted request, but keeps a number that its author wrote', async () => {
  const { config, changeRequests } = admin;
  const operations = [{ op: 'put', key: 'pool', value: '0' } as const];
  const { data, meta } = await changeRequests.create('shop/dev', { title: 'Shrink (#77)', operations });
  await changeRequests.publish(data, { iteration: 1 });
  expect(await cli(`revert shop ${meta.change} --yes`)).toMatchObject({ code: 0 });
  const { revision } = (await config.get('shop/dev', 'pool', LATEST)).data;
  expect((await config.getRevision('shop/dev', 'pool', revision)).data.message).toBe('Revert pool of "Shrink (#77)"');
});

test('revert does not promise the start of a rollout that depends on the one it ends', async () => {
  const writer = admin.withChange();
  const source = await schedule('shared', 'broker', 'running', writer);
  const dependsOn = [{ namespace: 'shared', number: source.number, iteration: 1 }];
  const { data } = await writer.changeRequests.create('shop/us', {
    title: 'Inherit',
    operations: [{ op: 'delete', key: 'pool' }],
    dependsOn,
  });
  await admin.changeRequests.publish(data, { iteration: 1, whenApproved: true, rollout: {} });
  const { stderr } = await cli(`revert shared ${source.change} --dry-run`);
  expect(stderr).toContain('shop/us #1 (pool) will start in its turn, but only after the publication of shared #1');
});
