import { paths } from '../shell/paths.ts';
import { consoleTest } from '../testing/console-test.ts';
import { THREE_NODES } from '../testing/faults.ts';
import { expectNo, expectText, find, main, the } from '../testing/page.ts';

const test = consoleTest(THREE_NODES);

test('the audit log names a group that does not respond, instead of a list without its events', async ({ as, api }) => {
  const { cluster } = api;
  cluster.engine('n1').missingGroups.add('lonely');
  await api.client.shards.createGroup({ id: 'lonely' });
  for (const node of ['n2', 'n3']) cluster.partitioned.add(node);
  await as('admin', paths.audit);
  await expectText(main, 'no replica of the group lonely');
  await expectNo('table', 'Audit events');

  cluster.partitioned.clear();
  await find(the('table', 'Audit events'));
});
