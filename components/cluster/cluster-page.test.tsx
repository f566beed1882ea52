import { expect, onTestFinished, vi } from 'vitest';
import { paths } from '../shell/paths.ts';
import { consoleTest } from '../testing/console-test.ts';
import { amendStatus, THREE_NODES } from '../testing/faults.ts';
import { all, expectNo, expectText, find, main, press, the } from '../testing/page.ts';
import { follow, strip } from '../testing/steps.ts';

const test = consoleTest(THREE_NODES);

const picture = () => all('img', /^Picture of group/)[0];

for (const role of ['viewer', 'editor'] as const)
  test(`offers the role ${role} no change of the members, and says who may make one`, async ({ as }) => {
    await as(role, paths.cluster);
    await expectText(the('table', 'Nodes'), 'n3');
    await expectText(main, 'Only administrators manage nodes');
    expect(all('button', /^(?:Actions for|Back up|Add a node)/)).toEqual([]);
  });

test('lists the nodes in one table, with terms and the lineage on demand', async ({ as }) => {
  await as('viewer', paths.cluster);
  await find(the('table'));
  expect(all('columnheader', 'Term')).toEqual([]);
  expect(main()).not.toHaveTextContent(', lineage ');
  await press('Details');
  await find(the('columnheader', 'Term'));
  expect(main()).toHaveTextContent(', lineage ');
});

test('says how to turn encryption on', async ({ as }) => {
  await as('viewer', paths.cluster);
  await expectText(main, /Values are stored unencrypted.*confman encryption keygen/);
});

test('says that values need a node with the encryption key, and what to do', async ({ as, api }) => {
  const reasons = [{ code: 'encryption-key-missing', node: 'n1', text: 'Node n1 lacks the encryption key.', help: 'Add the key.' }];
  amendStatus(api, (status) => ({ ...status, cluster: { ...status.cluster, verdict: 'unavailable', canLose: 0, reasons } }));
  await as('viewer', paths.cluster);
  await expectText(the('region', 'Unavailable'), /needs a node that has the encryption key.*n1 lacks the encryption key\.Add the key/);
});

test('says that an upgrade is not finalized, and how to finalize it, although the cluster is healthy', async ({ as, api }) => {
  const reasons = [{ code: 'upgrade-not-finalized', text: 'All nodes can return to 0.7.0.', help: 'Run "confman finalize-upgrade".' }];
  amendStatus(api, (status) => ({ ...status, cluster: { ...status.cluster, reasons } }));
  await as('viewer', paths.cluster);
  await expectText(the('region', 'Healthy'), /can return to 0\.7\.0.*confman finalize-upgrade/);
});

test('shows the lag as a table, and can be paused', async ({ as }) => {
  // The chart appears first, and happy-dom cannot draw.
  const blank = new Proxy({}, { get: () => () => undefined });
  vi.spyOn(HTMLCanvasElement.prototype, 'getContext').mockReturnValue(blank as never);
  vi.stubGlobal('Path2D', new Proxy(Object, { construct: () => blank }));
  await as('viewer', paths.cluster);
  await expectText(strip, 'live');
  await press('Lag over time');
  await press('Show as table');
  await expectText(the('table', 'Log entries behind the leader'), /n1.*n2.*n3/);
  await press('Pause');
  await expectText(main, 'Commit lagpaused');
  await press('Resume');
  await expectText(main, 'Commit lagupdated');
});

test('draws a follower that lags, shows its lag in the bar, and says what a token does about it', async ({ as, api, namespace }) => {
  await as('viewer', paths.cluster);
  await expect.poll(picture).toHaveAccessibleName(/n2 is follower, up to date/);
  const follower = api.cluster.engine('n2');
  amendStatus(api, (status) => ({
    ...status,
    groups: status.groups.map((group) => ({
      ...group,
      members: group.members.map((member) => ({ ...member, lagMs: member.lagEntries === 0 ? 0 : 5000 })),
    })),
  }));
  follower.pauseApply(true);
  onTestFinished(() => follower.pauseApply(false));
  for (const counter of [1, 2, 3, 4, 5]) await api.fill(namespace, { counter });
  // The cluster writes entries of its own meanwhile, such as the use of keys.
  const behind = String.raw`(?:[5-9]|\d\d+) log entries behind`;
  await expect.poll(picture).toHaveAccessibleName(new RegExp(`n2 is follower, ${behind}`));
  await expectText(main, /n2 is .* carry your version token wait for square/);

  follow(paths.home);
  const bar = the('region', 'Replication');
  await expectText(the('status', 'Commit lag', bar), new RegExp(behind));
  await find(the('listitem', new RegExp(`^n2,.*${behind}`), bar));
  follower.pauseApply(false);
  await expectNo('region', 'Replication');
  await expectText(strip, 'Healthy');
  follow(paths.cluster);
  await expect.poll(picture).toHaveAccessibleName(/n2 is follower, up to date/);
});
