import { getByText } from '@testing-library/dom';
import { expect } from 'vitest';
import { paths } from '../shell/paths.ts';
import { consoleTest } from '../testing/console-test.ts';
import { all, click, eventually, expectText, fill, find, main, press, the } from '../testing/page.ts';

const test = consoleTest();

const POLICIES = /\/api\/v1\/policies/;
const FILTER = /\b(?:paths|namespaces)=/;

test('shows no value while its policies fail, and recovers', async ({ as, api, namespace }) => {
  await api.fill(namespace, { door: 'sesame', colour: 'crimson' });
  await api.client.policies.put(namespace, { secret: ['door'] });
  const tab = await as('editor');
  const heal = tab.intercept(POLICIES, () => {
    throw new TypeError('Failed to fetch');
  });
  await tab.visit(paths.text(namespace));
  await expectText(main, 'Settings could not be loaded');
  expect(main()).not.toHaveTextContent(/sesame|crimson/);
  heal();
  await expectText(main, 'crimson');
  expect(main()).not.toHaveTextContent(/sesame|could not be loaded/);
});

test('the page of a source loads its consumers only on demand, and reaches each of them', async ({ as, api, namespace }) => {
  const shared = `${namespace}/shared`;
  await api.fill(shared, { broker: 'amqp://broker' });
  await api.client.policies.put(shared, { sharedWith: [namespace] });
  for (let at = 1; at <= 22; at += 1) {
    await api.client.namespaces.put(`${namespace}/svc${at}`);
    await api.client.policies.put(`${namespace}/svc${at}`, { inherits: [shared], own: ['consumer-marker'] });
  }
  const tab = await as('viewer', paths.namespace(shared));
  const summary = await find(() => getByText(main(), /Inherited by 22 namespaces/));
  expect(tab.serverData).toContain('amqp://broker');
  expect(tab.serverData).not.toContain('consumer-marker');
  // The response to what the page has asked so far names no consumer.
  const { address: reach, ...request } = tab.sent(/\/reach/)[0]!;
  expect(await (await fetch(reach, request)).json()).toMatchObject({ consumers: [] });

  await click(summary);
  const rows = (): string[] => all('listitem', undefined, the('list', 'Consumers')).map(({ textContent }) => textContent);
  await eventually(() => expect(rows()).toHaveLength(20));
  await press('Show 2 more of 22');
  await eventually(() => expect(rows().at(-1)).toContain('/svc22'));
  await fill('Filter consumers', '/svc21');
  await eventually(() => expect(rows()).toEqual([expect.stringContaining('svc21')]));
  expect(tab.sent(POLICIES).filter(({ address }) => address.includes('consumersOf') || !FILTER.test(address))).toEqual([]);
});
