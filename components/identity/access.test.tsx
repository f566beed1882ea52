import { expect } from 'vitest';
import type { PutAccessRuleRequest } from '../../lib/contract/schemas/people.ts';
import { paths } from '../shell/paths.ts';
import { consoleTest } from '../testing/console-test.ts';
import {
  all,
  body,
  click,
  dialog,
  expectNo,
  expectNoDialog,
  expectText,
  field,
  fill,
  find,
  press,
  row,
  select,
  the,
  user,
} from '../testing/page.ts';

const test = consoleTest();

const RULE: PutAccessRuleRequest = { issuer: 'https://issuer.example', when: [{ claim: 'sub', is: 'a' }], role: 'viewer' };
const SAVE = /^(?:Save rule|Widen access)$/;

test('creates a key whose secret is shown once and works, and revokes it by name', async ({ as, api }) => {
  await as('admin', paths.access);
  await expectText(row('you'), /admin-\d/);

  await press('New API key');
  await press('Create key');
  await expectText(dialog, 'Enter a name.');
  await fill('Name', 'billing');
  // A click beside the dialog discards nothing.
  await click(body);
  await click(the('radio', /^Editor/));
  await fill(/^Only in these/, 'teams//pay');
  await press('Create key');
  await expectText(dialog, 'teams//pay:');
  await fill(/^Only in these/, 'teams/pay\nteams/shop');
  await select('Expires', 'in 30 days');
  await press('Create key');

  await expectText(dialog, 'It will never be shown again');
  const { value: secret } = field('Secret')() as HTMLInputElement;
  // The dialog closes only after an explicit confirmation.
  await user.keyboard('{Escape}');
  await expectText(dialog, 'Have you copied the secret?');
  expect(the('button', 'Done')()).toBeDisabled();
  await click(the('checkbox'));
  await press('Done');
  await expectNoDialog();
  expect(document.body.innerHTML).not.toContain(secret);

  await expectText(row('billing'), 'teams/pay, teams/shop');
  const service = api.clientOf(secret);
  expect((await service.signIn.whoAmI()).data).toMatchObject({ role: 'editor', scope: ['teams/pay', 'teams/shop'] });

  await press('Revoke billing');
  await expectText(dialog, /Revoke billing\?.*No use of it is recorded.*may be in use now/);
  await press('Revoke billing');
  await expectNoDialog();
  await expectNo('row', /billing/);
  await expect(service.signIn.whoAmI()).rejects.toMatchObject({ code: 'unauthenticated' });
  await press(/^Show .* revoked or expired/);
  await expectText(row('billing'), 'revoked');
});

test('saves no access rule over the change of somebody else, and loses nothing that is typed', async ({ as, api }) => {
  const rules = api.client.accessRules;
  const conditions = field('Conditions');
  await as('admin', paths.accessRules);

  await press('New access rule');
  await fill('Name', 'deploy');
  await fill('Issuer', RULE.issuer);
  await fill(conditions, 'sub = typed');
  await rules.put('deploy', RULE);
  await press(SAVE);
  await expectText(dialog, 'This name is already in use');
  expect(conditions()).toHaveValue('sub = typed');
  await press('Cancel');

  await press('Edit deploy');
  await fill(conditions, 'sub = typed');
  await click(field(/May reveal/));
  await fill(/^Also those inherited/, 'shared, base');
  await rules.put('deploy', { ...RULE, namespaces: ['shop'] });
  await press(SAVE);
  await expectText(dialog, 'Namespaces is now: shop');
  await press(SAVE);
  await expectNoDialog();
  const saved = { when: [{ is: 'typed' }], namespaces: ['shop'], reveal: true, revealSources: ['shared', 'base'] };
  expect((await rules.get('deploy')).data.rule).toMatchObject(saved);
  await expectText(row('deploy'), 'Viewer in shop, may reveal, also what it inherits from shared, base');

  await press('Edit deploy');
  await fill(conditions, 'sub = typed again');
  await rules.delete('deploy');
  await press(SAVE);
  await expectText(dialog, 'somebody else has deleted it');
  expect(conditions()).toHaveValue('sub = typed again');
});

test('deletes no access rule that somebody else has changed', async ({ as, api }) => {
  const rules = api.client.accessRules;
  const askToDelete = async (): Promise<void> => {
    await press('Edit old');
    await press('Delete rule');
    await expectText(dialog, 'Delete the access rule old?');
  };
  await rules.put('old', RULE);
  await as('admin', paths.accessRules);
  await askToDelete();
  await rules.put('old', { ...RULE, role: 'editor' });
  await press('Delete rule');
  await expectText(dialog, 'somebody else has changed it');
  await press('Cancel');
  await expectText(row('old'), 'Editor');
  await askToDelete();
  await rules.delete('old');
  await press('Delete rule');
  await expectNoDialog();
  await expectNo('row', /old/);
});

test('saving the unchanged rule of a removed user applies it to their namesake', async ({ as, api }) => {
  const { accessRules, users } = api.client;
  await users.invite({ username: 'gone' });
  await accessRules.put('for-gone', { issuer: 'local', when: [{ claim: 'sub', is: 'gone' }], role: 'viewer' });
  await users.remove('gone');
  await as('admin', paths.accessRules);
  await press('Edit for-gone');
  await press('Widen access');
  await expectNoDialog();
  expect((await accessRules.get('for-gone')).data.removedUser).toBeUndefined();
});

test('a token for a scope without access is refused at its field', async ({ as }) => {
  await as({ username: 'ed', role: 'editor', namespaces: ['shop'] }, paths.ownKeys);
  await press('New token');
  await fill('Name', 'laptop');
  await fill('Only in these namespaces', 'shop, pay');
  await press('Create token');
  await expectText(dialog, /you have no access to pay.*Check: Namespaces/);
  expect(dialog()).not.toHaveTextContent('May reveal');
});

test('says how a change of a rule widens access before it is saved, and afterwards what the rule grants', async ({ as, api }) => {
  await api.client.accessRules.put('shop', { ...RULE, namespaces: ['shop'] });
  await as('admin', paths.accessRules);
  await press('Edit shop');
  await fill('Only in these namespaces', '');
  await expectText(the('status'), 'applies to all namespaces instead of only shop');
  await fill('Only in these namespaces', 'shop/dev');
  await expectNo('status');
  await click(the('radio', /^Editor/));
  await press('Widen access');
  await expectText(body, 'shop grants editor in shop/dev, for sub = a');
});

for (const role of ['viewer', 'editor'] as const)
  test(`explains to the role ${role} why there is nothing for it, and what its own key may do`, async ({ as }) => {
    const tab = await as(role);
    for (const [title, path] of Object.entries({ 'API keys': paths.access, 'Access rules': paths.accessRules, Users: paths.people })) {
      await tab.visit(path);
      expect(await find(the('main'))).toHaveTextContent(new RegExp(`Only administrators can manage access.*${role}-\\d`));
      await find(the('heading', title));
      expect(all('button', /^New /)).toEqual([]);
    }
  });
