import { expect } from 'vitest';
import { paths } from '../shell/paths.ts';
import { consoleTest } from '../testing/console-test.ts';
import {
  all,
  dialog,
  expectNo,
  expectNoDialog,
  expectText,
  fill,
  find,
  findEnabled,
  isDisabled,
  main,
  press,
  row,
  select,
  the,
  user,
} from '../testing/page.ts';
import { expectOf, first } from '../testing/steps.ts';

const test = consoleTest({ runsJobs: true });

const group = (id: string) => row(id, the('table', 'Raft groups'));
const partition = (number: number) => first(`td[aria-label^="Partition ${number},"]`);
const partitionsOf = (id: string) => () => main().querySelectorAll(`td[aria-label$=": ${id}"]`).length;
const plan = the('region', 'The plan');

test.beforeAll(async ({ api }) => {
  await api.client.shards.createGroup({ id: 'payments' });
});

test('lets a viewer look and nothing else', async ({ as, api }) => {
  await as('viewer', paths.shards());
  await expectText(main, 'Changing groups and routes requires an admin key');
  await expectText(group('default'), /\d+ of 256/);
  expect(all('button', /^(?:Create a group|Rebalance|Move partitions|Add route|Retire)/)).toEqual([]);
  await fill(the('textbox', /^Namespace/), 'web/prod');
  await press('Look up');
  const { data: place } = await api.client.shards.placement('web/prod');
  await expectText(main, `so partition ${place.partition}`);
  expect(partition(place.partition)()).toHaveAccessibleName(new RegExp(`: ${place.group}$`));
});

test('picks partitions by keyboard, moves them, and spreads all of them evenly', async ({ as }) => {
  await as('admin', paths.shards());
  (await find(partition(0))).focus();
  await user.keyboard(' {Shift>}{ArrowRight}{ArrowRight}{ArrowRight}{/Shift}');
  await expectText(main, '4 partitions selected');
  await press('Move partitions');
  await expectOf(the('textbox', /^Partitions/, dialog)).toHaveValue('0–3');
  await user.selectOptions(the('combobox', /^To group/)(), 'payments');
  await press('Show the plan');
  await expectText(plan, '4 partitions: 0–3');
  await press('Move');
  await expect.poll(partitionsOf('payments')).toBe(4);
  await expectNo('list', 'Moves in progress');

  await press('Rebalance', main);
  await expectText(plan, '124 partitions');
  await press('Rebalance', dialog);
  await expect.poll(partitionsOf('payments')).toBe(128);
  await expectNo('list', 'Moves in progress');
  await expectText(group('payments'), 'in use: 128 partitions');
  await press('Rebalance', main);
  await expectText(dialog, 'already evenly distributed');
  expect(the('button', 'Rebalance')()).toHaveAttribute('aria-disabled', 'true');
});

test('retires a group by its typed name', async ({ as, api }) => {
  await api.client.shards.createGroup({ id: 'lonely' });
  await as('admin', paths.shards());
  await press('Retire lonely');
  await expectOf(the('button', 'Retire group')).toSatisfy(isDisabled);
  await fill(/^Type lonely to confirm/, 'lonely');
  await press('Retire group');
  await expectText(main, 'Retired: lonely.');
  expect(the('table', 'Raft groups', main)()).not.toHaveTextContent('lonely');
});

test('shows a move that waits for its target, and cancels it', async ({ as, api, namespace }) => {
  await api.fill(namespace, { limit: 1 });
  // From one group, the route is one move.
  await api.client.shards.putRoute({ prefix: namespace, group: 'payments' });
  await expect.poll(async () => (await api.client.shards.registry({ consistency: 'linearizable' })).data.moves).toEqual([]);
  await api.client.shards.createGroup({ id: 'target' });
  const leader = api.cluster.engine('n1');
  leader.pauseApply(true, 'target');
  await api.client.shards.putRoute({ prefix: namespace, group: 'target' });
  await as('admin', paths.shards());
  const moves = the('list', 'Moves in progress');
  await expectText(moves, `${namespace} and below`);
  await press(/^Cancel move/, moves);
  await press('Cancel move', dialog);
  await expectNoDialog();
  leader.pauseApply(false, 'target');
  await expectNo('list', 'Moves in progress');
  expect((await api.client.shards.placement(namespace, { consistency: 'linearizable' })).data.group).toBe('payments');
  await expectText(group('payments'), /in use: .*1 route/);
});

test('does not replace a route that somebody else has added after the plan', async ({ as, api, namespace }) => {
  const { shards } = api.client;
  const registry = async () => (await shards.registry({ consistency: 'linearizable' })).data;
  await shards.createGroup({ id: 'mine' });
  const tab = await as('admin', paths.shards());
  await press('Add route');
  await fill('Prefix', namespace);
  await select(/^To group/, 'mine');
  await press('Show the plan');
  await find(plan);
  const release = tab.hold(/^PUT .*routes$/);
  await press('Add route', dialog);
  await shards.putRoute({ prefix: namespace, group: 'payments' });
  await expect.poll(async () => (await registry()).moves).toEqual([]);
  release();
  await expectText(dialog, 'The groups or routes have changed meanwhile');
  await expectText(dialog, `${namespace} is now routed to payments`);
  await findEnabled(the('button', 'Add route', dialog));
  expect((await registry()).routes).toContainEqual({ prefix: namespace, group: 'payments' });
  await press('Add route', dialog);
  await expectNoDialog();
  expect((await registry()).routes).toContainEqual({ prefix: namespace, group: 'mine' });
});

test('a change on condition of an epoch is repeated with its idempotency key, and otherwise refused', async ({ api }) => {
  const { shards } = api.client;
  await expect.poll(async () => (await shards.registry({ consistency: 'linearizable' })).data.moves).toEqual([]);
  const ifMatch = String((await shards.createGroup({ id: 'once' }, { dryRun: true })).data.epoch);
  const create = async () => (await shards.createGroup({ id: 'once' }, { ifMatch, idempotencyKey: 'once' })).data;
  expect(await create()).toEqual(await create());
  for (const options of [{ ifMatch }, { ifMatch, dryRun: true }, { ifMatch: '99999' }])
    await expect(shards.createGroup({ id: 'twice' }, options)).rejects.toMatchObject({ code: 'version-conflict' });
});
