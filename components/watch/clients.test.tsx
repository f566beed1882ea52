import { expect, onTestFinished } from 'vitest';
import { formatBareToken, parseToken } from '../../lib/contract/token.ts';
import { paths } from '../shell/paths.ts';
import { program } from '../testing/actors.ts';
import { consoleTest } from '../testing/console-test.ts';
import { body, click, dialog, expectNo, expectNoDialog, expectText, fill, main, press, the, user } from '../testing/page.ts';
import { first } from '../testing/steps.ts';

const test = consoleTest();

test('counts the programs that have what was saved, and none that has disconnected', async ({ as, api, namespace }) => {
  const save = async (value: string): Promise<string> => (await api.client.config.put(namespace, 'shared', { value })).data.version;
  const count = first('[data-testid=readers]');
  await save('one');
  const view = await program('web-1').subscribe(namespace, { autoAccept: false });
  onTestFinished(() => view.close());
  view.accept(view.snapshot());
  await as('viewer', paths.entry(namespace, 'shared'));
  await expectText(count, /^1 up to date$/);
  await view.atLeast(await save('two'));
  await expectText(count, /^1 unconfirmed$/);
  view.accept(view.snapshot());
  await expectText(count, /^1 up to date$/);
  view.close();
  await expectText(count, /^1 disconnected$/);
});

test('names the version that a client has rejected, and the cause', async ({ as, api, namespace }) => {
  const save = async (value: string): Promise<string> => (await api.client.config.put(namespace, 'pool', { value })).data.version;
  const [good, bad] = [await save('5'), await save('0')];
  const rejected = { first: bad, last: bad, failure: { source: 'validate', exitCode: 1 } } as const;
  await program('web-1').readers.report(namespace, good, { rejected });
  await as('viewer', paths.clients(namespace));
  await expectText(first('tbody tr'), `rejected ${formatBareToken(parseToken(bad))}: the validation exited with code 1`);
});

test('every client can be reached, by the filter or with Show more', async ({ as, api, namespace }) => {
  const { data } = await api.client.config.put(namespace, 'pool', { value: '5' });
  for (let at = 0; at < 101; at++) await program(`web-${at}`).readers.report(namespace, data.version);
  await as('viewer', paths.clients(namespace));
  const rows = () => [...main().querySelectorAll('tbody tr')].map(({ textContent }) => textContent);
  await expect.poll(rows).toHaveLength(100);
  await fill('Filter clients', 'web-99');
  await expect.poll(rows).toEqual([expect.stringMatching(/^web-99/)]);
  await fill('Filter clients', '');
  await press('Show more');
  await expect.poll(rows).toHaveLength(101);
  await expect.poll(() => document.activeElement?.textContent).toBe('End of the list');
});

test('Connect asks before it loses the only copy of a key', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}/prod`, { pool: 5 });
  await as('admin', `${paths.service(namespace)}?connect=1`);
  await press('Create read-only key');
  await expectText(dialog, 'shown only once');
  await click(body);
  await expectText(the('alert', undefined, dialog), 'cannot be shown again');
  await press('Copy credentials');
  await expectNo('alert', undefined, dialog);
  await user.keyboard('{Escape}');
  await expectNoDialog();
});
