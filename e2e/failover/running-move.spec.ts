import { ShardsPage } from '../pages/shards-page.ts';
import { expectDialogFits } from '../support/dialog-fit.ts';
import { expect, expectAccessible } from '../support/fixtures.ts';
import { NODE_DOWN_ERRORS, testOnProcesses } from '../support/processes.ts';

const test = testOnProcesses({ nodes: 3 });
test.use({ tolerated: NODE_DOWN_ERRORS });

test('shows a move that waits for its target, and cancels it', async ({ as, api, processes, namespace }) => {
  await api.fill(namespace, { pool: 5 });
  await api.client.shards.createGroup({ id: 'lonely', members: ['n3'] });
  const page = await as('admin');
  const shards = new ShardsPage(page);
  await shards.open();
  await expect(shards.group('lonely')).toContainText(/n3\s*n3/);
  await processes.node('n3').kill();
  await api.client.shards.putRoute({ prefix: namespace, group: 'lonely' });
  await expect(shards.moves).toContainText(`${namespace} and below`);
  await expectAccessible(page);
  await shards.moves.getByRole('button', { name: /^Cancel/ }).click();
  await expectDialogFits(page);
  await shards.confirm('Cancel move');
  await expect(shards.dialog).toHaveCount(0);
  processes.node('n3').start();
  await expect(shards.moves).toHaveCount(0, { timeout: 60_000 });
  expect((await api.client.shards.placement(namespace, { consistency: 'linearizable' })).data.group).toBe('default');

  await api.client.shards.putRoute({ prefix: 'other', group: 'default' });
  await shards.button('Remove the route of other').click();
  await expectDialogFits(page);
});
