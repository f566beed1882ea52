import { expect } from 'vitest';
import type { LocalUser } from '../../lib/contract/schemas/users.ts';
import { paths } from '../shell/paths.ts';
import type { Backend } from '../testing/backend.ts';
import { consoleTest } from '../testing/console-test.ts';
import { respond } from '../testing/faults.ts';
import { choose, click, dialog, expectNo, expectNoDialog, expectText, field, fill, find, press, row, the } from '../testing/page.ts';

const test = consoleTest();

const groups = the('textbox', /^Groups/);

async function userOf({ client }: Backend, username: string): Promise<LocalUser | undefined> {
  return (await client.users.list()).data.items.find((one) => one.username === username);
}

test('an invitation keeps a group with a space whole, and the list shows the reveal permission', async ({ as, api }) => {
  await api.client.accessRules.put('on-call', { issuer: 'local', when: [{ claim: 'groups', is: 'on-call' }], role: 'admin' });
  await as('admin', paths.people);
  await press('Invite user');
  await fill('Username', 'taken');
  await fill(groups, 'on-call trainees, web');
  await click(field(/May reveal/));
  await api.client.users.invite({ username: 'taken' });
  await press('Create invitation');
  await expectText(dialog, 'this username is taken');
  await fill('Username', 'trainee');
  await press('Create invitation');
  await press('Copy link and close');
  expect(await userOf(api, 'trainee')).toMatchObject({ groups: ['on-call trainees', 'web'], grants: [{ role: 'editor' }] });
  await expectText(row('trainee'), 'Editor everywhere, may reveal');
  await api.client.users.revokeInvitation('trainee');
  await expectText(row('trainee'), 'invitation revoked');
});

test('editing groups overwrites no change of somebody else', async ({ as, api }) => {
  await api.client.users.invite({ username: 'ana', groups: ['leads', 'web'] });
  await as('admin', paths.people);
  await choose('Actions for ana', /^Edit groups/);
  await fill(groups, 'leads, web, pay');
  await api.client.users.update('ana', { name: 'Ana S', groups: ['web'] });
  await press('Save user');
  await expectText(dialog, /Groups is now: web.*Display name is now: Ana S/);
  expect((await userOf(api, 'ana'))?.groups).toEqual(['web']);
  await press('Use theirs: Groups');
  await fill(groups, 'web, pay');
  await press('Save user');
  await expectNoDialog();
  expect(await userOf(api, 'ana')).toMatchObject({ name: 'Ana S', groups: ['web', 'pay'] });
});

test('changing a role keeps the scope that somebody else has set', async ({ as, api }) => {
  const { accessRules, users } = api.client;
  await users.invite({ username: 'bo', role: 'viewer' });
  await as('admin', paths.people);
  await press('Change role of bo');
  await click(the('radio', /^Editor/));
  await accessRules.put('user-bo', { ...(await accessRules.get('user-bo')).data.rule, namespaces: ['shop'] });
  await press('Save role');
  await expectText(dialog, 'Namespaces is now: shop');
  await press('Save role');
  await expectText(row('bo'), 'Editor in shop');
});

test('a change of your own role that locks you out needs a second save', async ({ as, api }) => {
  await as({ username: 'cy', role: 'admin' }, paths.people);
  await press('Change role of cy');
  await click(the('radio', /^Viewer/));
  await press('Save role');
  await expectText(dialog, 'could no longer change access rules');
  await press('Save anyway');
  await expect.poll(async () => (await userOf(api, 'cy'))?.grants).toEqual([{ role: 'viewer', scope: null }]);
});

test('a removal names the account of a user who shares a display name', async ({ as, api }) => {
  for (const username of ['sam1', 'sam2']) await api.client.users.invite({ username, name: 'Sam' });
  await as('admin', paths.people);
  await choose('Actions for Sam (sam2)', /^Remove access/);
  await expectText(dialog, 'Remove access of Sam (sam2)?');
  await press('Remove access', dialog);
  await expectNoDialog();
  expect(await userOf(api, 'sam2')).toBeUndefined();
  expect(await userOf(api, 'sam1')).toBeDefined();
});

test('a reset of your own password shows the link before it asks you to sign in', async ({ as }) => {
  await as({ username: 'di', role: 'admin' }, paths.people);
  await choose('Actions for di', /^Reset password/);
  // The event stream ends before the response arrives.
  respond(/^POST .*\/reset/, async (send) => {
    const response = await send();
    await find(the('dialog', 'Signed out'));
    return response;
  });
  await press('Reset password', dialog);
  await find(the('textbox', 'Invitation link'));
  await expectNo('dialog', 'Signed out');
  await press('Copy link and close');
  await find(the('dialog', 'Signed out'));
});
