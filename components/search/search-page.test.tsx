import { expect } from 'vitest';
import { paths } from '../shell/paths.ts';
import { consoleTest } from '../testing/console-test.ts';
import { expectNo, expectText, main, press, the } from '../testing/page.ts';

const test = consoleTest();
const outOfDate = the('region', 'Age of the data');

test('says when another entry may match, and follows the listed ones', async ({ as, api, namespace }) => {
  await api.fill(namespace, { POOL: 'forty' });
  await as('viewer', paths.search('pool'));
  await expectText(main, 'forty');
  await expectText(the('region', 'Cluster status'), /live$/);
  await api.fill(namespace, { driver: 'pooled' });
  await expectText(outOfDate, 'It shows data as of');
  expect(main()).not.toHaveTextContent('driver');
  await press('Refresh');
  await expectText(main, 'driver');
  await expectNo('region', 'Age of the data');

  await api.fill(namespace, { POOL: 'fifty' });
  await expectText(main, 'fifty');
  await api.fill(namespace, { POOL_MIN: 'seven' });
  await expectText(main, 'seven');
  await api.client.namespaces.delete(namespace, { confirm: namespace });
  await expectText(main, 'No results');
});
