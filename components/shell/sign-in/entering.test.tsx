import { expect } from 'vitest';
import { paths } from '../paths.ts';
import { consoleTest } from '../../testing/console-test.ts';
import { all, expectNo, expectText, fill, find, press, the, user } from '../../testing/page.ts';
import { expectOf } from '../../testing/steps.ts';

const test = consoleTest();

test('asks for a key before it sends anything', async ({ as }) => {
  const tab = await as(null, paths.signIn());
  await press('Sign in');
  await expectText(the('alert'), 'Enter an API key');
  expect(tab.sent(/^POST/)).toEqual([]);
});

test('the first administrator creates an account, and is signed in with it', async ({ as, api }) => {
  // As in the demo, an invited user has not signed in yet.
  await api.client.users.invite({ username: 'invited', role: 'editor' });
  await as('admin', paths.home);
  await press('Create your account');
  await fill('Username', 'root');
  await press('Continue');
  for (const label of ['Password', 'Repeat password']) await fill(label, ' correct horse battery ');
  await press('Set password and sign in');
  await find(the('button', 'Account: root'));
  await find(the('button', 'New service'));
  expect(all('button', 'Create your account')).toEqual([]);
});

test('opens and leaves the account menu by keyboard, and comes back to its button', async ({ as }) => {
  await as('viewer', paths.home);
  const account = the('button', /^Account/);
  (await find(account)).focus();
  await user.keyboard('{Enter}');
  await expect.poll(() => the('menu')().contains(document.activeElement)).toBe(true);
  await user.keyboard('{Escape}');
  await expectNo('menu');
  await expectOf(account).toHaveFocus();
});
