import { expect } from 'vitest';
import { paths } from '../shell/paths.ts';
import { consoleTest } from '../testing/console-test.ts';
import { body, click, expectText, fill, find, main, press, the } from '../testing/page.ts';

const test = consoleTest();

test('lists every operation, and tries a read with its real response', async ({ as, api, namespace }) => {
  await api.fill(namespace, { 'db/url': 'postgres://one' });
  const tab = await as('viewer', paths.reference);
  await fill('Filter operations', 'one entry');
  await click(the('link', undefined, the('navigation', 'Operations')));
  await find(the('heading', /\/api\/v1\/namespaces\/\{namespace\}\/config\/\{key\}/));
  expect(tab.address).toMatch(/op=getEntry$/);

  await press('Send');
  await expectText(the('alert'), 'namespace is missing');
  await fill(the('textbox', 'namespace'), namespace);
  await fill(the('textbox', 'key'), 'db/url');
  await expectText(main, new RegExp(`curl -i.*/api/v1/namespaces/${encodeURIComponent(namespace)}/config/db%2Furl`));
  await expectText(main, 'X-Api-Key: $CONFMAN_KEY');
  await press('Send');
  await expectText(main, /Response200.*x-confman-token.*"value": "postgres:\/\/one"/);
});

test('asks before it changes something, and sends no invalid body', async ({ as, api, namespace }) => {
  const tab = await as('editor', `${paths.reference}?op=putEntry`);
  await fill(the('textbox', 'namespace'), namespace);
  await fill(the('textbox', 'key'), 'greeting');
  await fill(the('textbox', /^Body/), '{"value": "hello"}');
  await press('Send');
  await expectText(body, 'This request changes the cluster');
  await press('Cancel');
  expect(tab.sent(/^PUT/)).toEqual([]);
  await press('Send');
  await press('Send request');
  await expectText(main, 'Response201');
  expect((await api.entry(namespace, 'greeting')).value).toBe('hello');

  await fill(the('textbox', /^Body/), '{"value": "hello"');
  await press('Send');
  await expectText(main, 'The body is not valid JSON.');
  expect(tab.sent(/^PUT/)).toHaveLength(1);
});

test('shows code in descriptions without its backticks', async ({ as }) => {
  await as('viewer', `${paths.reference}?op=putNamespace`);
  await expectText(main, '*: only if there is no such namespace');
  expect(main()).not.toHaveTextContent('`');
});

test('shows a stream as it comes, and stops it', async ({ as }) => {
  await as('viewer', `${paths.reference}?op=events`);
  await fill(the('textbox', /^topics/), 'cluster');
  await press('Send');
  await expectText(main, 'event: cluster');
  await expectText(main, 'receiving');
  await press('Stop');
  await expectText(main, 'stopped');
  expect(main()).not.toHaveTextContent('receiving');
});
