import { getByText } from '@testing-library/dom';
import { expect } from 'vitest';
import { paths } from '../shell/paths.ts';
import { consoleTest } from '../testing/console-test.ts';
import { click, expectNoDialog, expectText, field, fill, main, press, the, user } from '../testing/page.ts';
import { clicksOf, expectOf, submitDialog } from '../testing/steps.ts';

const test = consoleTest();

const rows = (): readonly string[] => [...main().querySelectorAll('tbody tr')].map(({ textContent }) => textContent);

test('four clicks invite a user with a role, and three change it', async ({ as, api }) => {
  await as('admin', paths.people);
  await expectText(main, 'No users yet');
  const role = async (): Promise<unknown> => (await api.client.users.list()).data.items[0]?.grants[0]?.role;
  const invite = await clicksOf(async () => {
    await press('Invite user');
    await expectOf(field('Username')).toHaveFocus();
    await user.paste('zoe');
    await click(the('radio', /^Viewer/));
    await press('Create invitation');
    await press('Copy link and close');
    await expectNoDialog();
  });
  expect([invite, await role()]).toEqual([4, 'viewer']);
  const change = await clicksOf(async () => {
    await press('Change role of zoe');
    await click(the('radio', /^Editor/));
    await submitDialog();
  });
  expect([change, await role()]).toEqual([3, 'editor']);
});

test('API keys are loaded by the page, and the filter finds any', async ({ as, api }) => {
  for (let at = 0; at < 52; at++) await api.client.keys.create({ name: `zz-k${at}`, role: 'viewer' });
  await as('admin', paths.access);
  await expect.poll(rows).toHaveLength(50);
  await fill('Filter API keys', 'zz-');
  await expectText(main, '52 active keys');
  await click(() => getByText(main(), 'Show more'));
  await expect.poll(() => rows()[51]).toContain('-k51');
  await expect.poll(() => document.activeElement?.textContent).toBe('End of the list');
  await fill('Filter API keys', 'zz-k5');
  await expect.poll(() => rows().map((text) => /zz-k\d+/.exec(text)?.[0])).toEqual(['zz-k5', 'zz-k50', 'zz-k51']);
});
