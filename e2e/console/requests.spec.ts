import type { Page } from '@playwright/test';
import { paths } from '../../components/shell/paths.ts';
import type { Role } from '../../lib/contract/model.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { publishAndRevert, RequestPage } from '../pages/request-page.ts';
import { ServicePage } from '../pages/service-page.ts';
import type { Api } from '../support/api.ts';
import { expect, expectAccessible, test } from '../support/fixtures.ts';
import { acceptInvitation } from '../support/invitation.ts';
import { expectUsableEverywhere } from '../support/appearance.ts';
import { uniqueName } from '../support/names.ts';

// The dry run of a valid value in a namespace under review is answered with `review-required`.
test.use({ tolerated: /status of 403/ });

/** Invites a user, and signs the page in as them. */
async function invited(api: Api, page: Page, role: Role, namespace: string): Promise<RequestPage> {
  await acceptInvitation(api, page.request, { username: `u${uniqueName()}`, role, namespaces: [namespace] });
  await page.goto(paths.service(namespace));
  return new RequestPage(page);
}

test(
  'two invited users require approval, then propose, comment, approve, publish and revert',
  { tag: '@quick:change-requests' },
  async ({ as, api, namespace }) => {
    await api.fill(`${namespace}/prod`, { pool: 20 });
    const ana = await invited(api, await as('viewer'), 'admin', namespace);
    const ben = await invited(api, await as('viewer'), 'editor', namespace);
    await ana.button('Settings').click();
    await ana.page.getByLabel('Require approval').check();
    await ana.page.getByLabel('Exempt paths').fill('dev');
    await ana.button('Save').click();
    await expect(ana.page.getByText(/\d+ users could approve/)).toBeVisible();
    await ana.button('Confirm and save').click();
    await publishAndRevert(ana, ben, async () => (await api.entry(`${namespace}/prod`, 'pool')).value);
    await expectUsableEverywhere(ben.page);
  },
);

test('an emergency outdates a request, whose merge needs a new review', async ({ as, api, namespace }) => {
  const [dev, prod] = [`${namespace}/dev`, `${namespace}/prod`];
  for (const each of [dev, prod]) await api.fill(each, { region: 'eu' });
  await api.client.policies.put(prod, { review: { approvals: 1 } }, { confirm: true });
  const ana = await invited(api, await as('viewer'), 'admin', namespace);
  const ben = await invited(api, await as('viewer'), 'editor', namespace);
  const service = new ServicePage(ben.page);
  for (const environment of ['dev', 'prod']) await service.edit(`region in ${environment}`, 'us');
  await service.review.click();
  await ben.page.getByLabel('Keep it as a draft').check();
  await ben.button('Save and propose').click();
  await ben.button('Ready for review').click();
  expect([await api.values(dev), await api.values(prod)]).toEqual([{ region: 'us' }, { region: 'eu' }]);

  const entry = new EntryPage(ana.page);
  await entry.open(prod, 'region');
  await entry.replaceValue('asia');
  await entry.reviewButton.click();
  await ana.button('Propose').click();
  await ana.button('Emergency publish').click();
  await ana.page.getByLabel('Reason').fill('Outage');
  await ana.page.keyboard.press('Enter');
  await expect(ana.main).toContainText('an approver has to acknowledge it');
  const emergency = ana.page.url();

  await ana.page.goto(ben.page.url());
  await ana.button('Request changes').click();
  await expect(ben.main).toContainText('requested changes');
  await ben.button('Resolve region').click();
  await ben.page.getByRole('radio', { name: 'Mine', exact: true }).check();
  await ben.page.getByRole('button', { name: /^Save result/ }).click();
  await expect(ana.main).toContainText('asia → us');
  // An approval counts only for the iteration that its user has read.
  await ana.button('Approve').click();
  await expect(ana.main).toContainText(/iteration 3/);
  await ana.button('I have read them').click();
  await ana.button('Approve').click();
  await ben.button('Publish').click();
  await expect.poll(async () => api.values(prod)).toEqual({ region: 'us' });
  await ben.page.goto(emergency);
  await ben.button('Acknowledge').click();
  await expect(ben.main).toContainText('acknowledged the emergency');
});

test(
  'schemas from the form preview their mismatches, offer allowed values, and mark errors while typing',
  { tag: '@quick:schemas' },
  async ({ as, api, namespace }) => {
    const prod = `${namespace}/prod`;
    await api.fill(prod, { pool: 500, level: 'info' });
    await api.client.config.put(prod, 'limits', { value: '{"max": 1}', type: 'json' });
    const page = await as('admin', { at: paths.service(namespace) });
    const service = new ServicePage(page);
    await expect(service.cell('pool in prod')).toBeVisible();
    await page.getByRole('button', { name: 'Settings', exact: true }).click();
    const rule = page.getByRole('group', { name: /^Schema \d/ }).last();
    const add = async (key: string): Promise<void> => {
      await page.getByRole('button', { name: 'Add schema' }).click();
      await expect(rule.getByLabel('Key or pattern')).toBeFocused();
      await page.keyboard.insertText(key);
    };
    await add('pool');
    await rule.getByLabel('Maximum').fill('100');
    await add('level');
    await rule.getByRole('combobox').selectOption('Allowed values');
    await rule.getByRole('textbox', { name: 'Allowed values' }).fill('debug, info');
    await add('limits');
    await rule.getByRole('button', { name: 'Derive from value' }).click();
    await expect(rule.getByRole('textbox', { name: 'JSON Schema' })).toHaveValue(/"required"/);
    await service.save.click();
    await expect(service.dialog).toContainText(`${prod} pool: must be at most 100`);
    await expectAccessible(page, 'dialog');
    await page.getByRole('button', { name: 'Confirm and save' }).click();

    await page.getByRole('combobox', { name: 'level in prod' }).selectOption('debug');
    await service.edit('pool in prod', '101');
    await expect(service.unsaved).toContainText('must be at most 100');
    await service.review.click();
    await service.dialog.getByRole('button', { name: 'Skip this key' }).click();
    await service.save.click();
    await expect.poll(async () => api.values(prod)).toMatchObject({ pool: '500', level: 'debug' });
    const entry = new EntryPage(page);
    await entry.open(prod, 'limits');
    await entry.replaceValue('{\n"max": "many"}');
    await expect(page.getByRole('button', { name: /^Line 2: \/max must be of type/ })).toBeVisible();
  },
);

test('a part cannot be published before the one that it follows', async ({ as, api, namespace }) => {
  const { changeRequests } = api.client;
  for (const part of [{ index: 1 }, { index: 2, follows: 1 }]) {
    const operations = [{ op: 'put' as const, key: `k${part.index}`, value: 'v' }];
    await changeRequests.create(namespace, { title: 'Rename', operations, part: { ...part, count: 2 } });
  }
  const ben = await invited(api, await as('viewer'), 'editor', namespace);
  await ben.page.goto(paths.request({ namespace, number: 2 }));
  await expect(ben.main).toContainText('only after #1');
  await expect(ben.button('Publish when approved')).toBeVisible();
  await expect(ben.button('Publish')).toHaveCount(0);
  await changeRequests.publish({ namespace, number: 1 }, { iteration: 1 });
  await expect(ben.button('Publish')).toBeVisible();
});
