import { expect } from 'vitest';
import { serviceOf } from '../../../lib/contract/stages.ts';
import { paths } from '../../shell/paths.ts';
import { runInstances } from '../../testing/actors.ts';
import { consoleTest } from '../../testing/console-test.ts';
import { all, dialog, expectNoDialog, expectText, fill, find, press, select, the, user } from '../../testing/page.ts';
import { expectOf, first, strip } from '../../testing/steps.ts';

const test = consoleTest();

const SERVICES = Array.from({ length: 45 }, (_, at) => `teams/svc${at * 5}`);
const LAST = 'teams/svc220';

test.beforeAll(async ({ api }) => {
  for (const service of SERVICES) for (const name of ['dev', 'prod']) await api.client.namespaces.put(`${service}/${name}`);
});

test('a folder has pages in natural order, and a filter', async ({ as }) => {
  await as('viewer', paths.service('teams'));
  const rows = () =>
    [...the('list', 'Services')().querySelectorAll('a')].map(({ textContent }) => textContent).filter((text) => text.startsWith('teams/'));
  for (const count of [12, 24]) {
    await expect.poll(rows).toEqual(SERVICES.slice(0, count));
    await press('Show more services');
  }
  await expect.poll(rows).toEqual(SERVICES);
  await expectOf(the('button', 'End of the list', the('main'))).toHaveFocus();
  await fill('Filter services', 'SVC220');
  await expect.poll(rows).toEqual([LAST]);
});

test('the home page leads with the recent services, and reads the latest changes only on demand', async ({ as, api }) => {
  const tab = await as('viewer', paths.service(LAST));
  await expectText(strip, 'live');
  await tab.visit(paths.home);
  await expectText(first('a', the('list', 'Recent services')), LAST);
  await expectText(strip, 'live');
  const before = tab.sent(/\/api\/v1\/audit/).length;
  await api.fill('teams/svc200/dev', { pool: 5 });
  await expectOf(the('button', 'Show newer changes')).not.toHaveClass('invisible');
  expect(tab.sent(/\/api\/v1\/audit/)).toHaveLength(before);
  await press('Show newer changes');
  await find(the('link', /^teams\/svc200\/dev.*pool.*→ 5/));
  const reads = tab.sent(/\/api\/v1\/audit/).length;
  await api.client.policies.put('teams/svc200/dev', { restricted: ['pool'] }, { confirm: true });
  await expectOf(the('link', /^teams\/svc200\/dev.*pool/)).not.toHaveTextContent('→');
  expect(tab.sent(/\/api\/v1\/audit/)).toHaveLength(reads);
});

test('a row follows the last change, the instances and the open requests of its service', async ({ as, api }) => {
  const tab = await as('editor', paths.home);
  const row = first('li', the('list', 'Services'));
  await expectText(strip, 'live');
  await expectText(row, 'No instances');

  await api.client.config.put('teams/svc0/dev', 'pool', { value: '5' });
  const { changedAt } = (await api.client.namespaces.get('teams/svc0/dev')).data;
  await expectOf(first('time', row)).toHaveAttribute('datetime', changedAt);
  await api.fill('teams/svc0/prod', { pool: 1 });
  await runInstances(api, 'teams/svc0/prod', ['web-1', 'web-2']);
  await expectText(row, 'devNo instancesprod2 healthy');
  await api.client.changeRequests.create('teams/svc0/prod', { title: 'Pool', operations: [{ op: 'put', key: 'pool', value: '5' }] });
  await expectText(row, '1 open request');
  expect(tab.sent(/\/api\/v1\/readers\?namespace/)).toEqual([]);
});

test('Enter in the palette waits for the service that was typed', async ({ as }) => {
  const tab = await as('viewer', paths.audit);
  await expectText(strip, 'live');
  const release = tab.hold(/\/api\/v1\/namespaces\?.*svc215/);
  await user.keyboard('{Control>}k{/Control}');
  await expect.poll(() => all('option', undefined, dialog)).not.toEqual([]);
  await fill(the('combobox', /^Search, or type a command/), 'teams/svc215');
  await user.keyboard('{Enter}');
  release();
  await expect.poll(() => tab.address).toBe(paths.service('teams/svc215'));
});

test('the palette and the filters put whole segments first, then recent services, among more matches than they read', async ({
  as,
  api,
}) => {
  for (let at = 0; at < 101; at += 1) await api.client.namespaces.put(`x/api-products${at}/prod`);
  for (const team of ['y', 'z']) await api.client.namespaces.put(`${team}/api/prod`);
  const tab = await as('viewer', paths.home);
  await expectText(strip, 'live');
  await fill('Filter services', 'api prod');
  await expectText(first('a', the('list', 'Services')), 'y/api/prod');
  await fill('Filter namespaces', 'api prod');
  await expectText(first('a', the('navigation', 'Namespaces')), 'y/api/prod');

  const open = async (text: string, namespace: string): Promise<void> => {
    await user.keyboard('{Control>}k{/Control}');
    await expect.poll(() => all('option', undefined, dialog)).not.toEqual([]);
    await fill(the('combobox', /^Search, or type a command/), text);
    await user.keyboard('{Enter}');
    await expect.poll(() => tab.address).toBe(paths.namespace(namespace));
    await expectNoDialog();
    await expect.poll(() => Object.values(localStorage).join()).toContain(serviceOf(namespace));
  };
  await open('api prod', 'y/api/prod');
  await open('z/api/prod', 'z/api/prod');
  await tab.visit(paths.audit);
  await expectText(strip, 'live');
  await open('/prod', 'z/api/prod');
});

test('a comparison finds a namespace of another service', async ({ as }) => {
  const tab = await as('viewer', paths.compare(`${LAST}/dev`));
  await fill('Find other namespaces', 'teams/svc95');
  await select(/^To/, 'teams/svc95/dev');
  await expect.poll(() => decodeURIComponent(tab.address)).toContain('to=teams/svc95/dev');
});
