import type { Page } from '@playwright/test';
import { ProviderProcess } from '../../server/auth/testing/provider-process.ts';
import { publishAndRevert, RequestPage } from '../pages/request-page.ts';
import { SignInPage } from '../pages/sign-in-page.ts';
import { expectUsableEverywhere } from '../support/appearance.ts';
import { expect, expectAccessible, test } from '../support/fixtures.ts';
import { untilHydrated } from '../support/hydration.ts';
import { expectDialogFits } from '../support/dialog-fit.ts';

const BUTTON = 'Sign in with SSO';
const ANN = { name: 'Ann', email: 'ann@example.com', email_verified: true, groups: ['platform-team'] };

let provider: ProviderProcess;

test.beforeAll(async ({ cluster, issuer }) => {
  provider = new ProviderProcess(cluster.nodes.map(({ url }) => `${url}/api/v1/session/callback`));
  provider.issuer = issuer;
  provider.setClaims({
    cy: { name: 'Cy', groups: ['shop-team'] },
    di: { name: 'Di', groups: ['shop-team'] },
    ann: ANN,
    bob: { name: 'Bob', groups: Array.from({ length: 200 }, (_, at) => `a-group-with-a-long-name-${at}`) },
  });
  await provider.start();
});
test.afterAll(async () => provider.close());

async function passProvider(page: Page, login: string): Promise<void> {
  await page.locator('input[name=login]').fill(login);
  await page.locator('input[name=password]').fill('x');
  await page.locator('button[type=submit]').click();
  await page.getByRole('button', { name: 'Continue' }).click();
}

test('an administrator sees why somebody has no access', async ({ guest, cluster }) => {
  const url = cluster.nodes[0]!.url;
  const [page, bob] = [await guest(), await guest()];
  await bob.goto(`${url}/audit`);
  await bob.getByRole('link', { name: BUTTON }).click();
  await passProvider(bob, 'bob');
  await expect(bob.getByRole('alert').filter({ hasText: 'access' })).toContainText('You have no access yet');
  const claims = bob.getByLabel('Your claims from the identity provider');
  await expect(claims).toHaveValue(/"Bob"/);
  const shown = await claims.inputValue();
  await expectAccessible(bob);
  const other = bob.getByRole('link', { name: 'Use another account' });
  await expect(other).toHaveAttribute('href', /return=%2Faudit/);
  await other.click();
  await expect(bob.locator('input[name=login]')).toBeVisible();

  await page.goto(`${url}/sign-in?next=/access/rules`);
  await new SignInPage(page).signIn(cluster.adminKey);
  await page.waitForURL(({ pathname }) => pathname === '/access/rules');
  await untilHydrated(page);
  await page.getByRole('button', { name: 'Test rules' }).click();
  await page.getByLabel('Issuer and claims (JSON)').fill(shown);
  await page.getByRole('button', { name: 'Test', exact: true }).click();
  await expect(page.getByRole('status').getByText('No rule matches')).toBeVisible();
  await expectDialogFits(page);
});

test('SSO users propose, approve, publish and revert a change request', async ({ guest, cluster, api: { client } }) => {
  const url = cluster.nodes[0]!.url;
  await client.config.put('shop/prod', 'pool', { value: '20' });
  await client.accessRules.put('shop', {
    issuer: provider.issuer,
    when: [{ claim: 'groups', is: 'shop-team' }],
    role: 'editor',
    namespaces: ['shop'],
  });
  await client.policies.put('shop', { review: { approvals: 1, approvers: ['shop'] } }, { confirm: true });
  const signIn = async (login: string): Promise<RequestPage> => {
    const page = await guest();
    await page.goto(`${url}/sign-in?next=/service/shop`);
    await page.getByRole('link', { name: BUTTON }).click();
    await passProvider(page, login);
    await untilHydrated(page);
    return new RequestPage(page);
  };
  const [cy, di] = [await signIn('cy'), await signIn('di')];
  await publishAndRevert(cy, di, async () => (await client.config.get('shop/prod', 'pool', { consistency: 'linearizable' })).data.value);
  await expectUsableEverywhere(di.page);
});

test('people sign in with their account, and stay while their provider is down', async ({ page, guest, cluster }) => {
  const [first, second] = cluster.nodes.map(({ url }) => url) as [string, string];
  // Signs in with an API key, as on a new cluster.
  await page.goto(`${first}/sign-in?next=/access/rules`);
  await expect(page.getByRole('link', { name: BUTTON })).toBeFocused();
  await expectAccessible(page);
  await new SignInPage(page).signIn(cluster.adminKey);
  await page.waitForURL(({ pathname }) => pathname === '/access/rules');
  await untilHydrated(page);
  await page.getByRole('button', { name: 'New access rule' }).click();
  await page.getByLabel('Name', { exact: true }).fill('platform');
  await expect(page.getByLabel('Issuer')).toHaveValue(provider.issuer);
  await page.getByLabel('Conditions').fill('groups = "platform-team"');
  await page.getByRole('radio', { name: 'Admin' }).check();
  await expectAccessible(page, 'dialog');
  await page.getByRole('button', { name: 'Save rule' }).click();
  await expect(page.getByRole('cell', { name: 'platform', exact: true })).toBeVisible();
  // One click takes nothing away.
  await page.getByRole('button', { name: 'Edit platform' }).click();
  await page.getByRole('button', { name: 'Delete rule' }).click();
  await expect(page.getByRole('dialog').and(page.locator(':not([aria-modal=false])'))).toContainText(
    'Whoever has access only through this rule loses it',
  );
  await expectDialogFits(page);
  await page.getByRole('button', { name: 'Cancel' }).click();

  const ann = await guest();
  await ann.goto(`${first}/access/mine`);
  await ann.getByRole('link', { name: BUTTON }).click();
  await passProvider(ann, 'ann');
  // Back at the page that was asked for, on one node; and on another.
  await expect(ann).toHaveURL(`${first}/access/mine`);
  await expect(ann.getByRole('button', { name: 'Account: Ann' })).toBeVisible();
  await untilHydrated(ann);
  await ann.getByRole('button', { name: 'New token' }).click();
  await expectDialogFits(ann);
  await ann.getByLabel('Name', { exact: true }).fill('laptop');
  await ann.getByRole('button', { name: 'Create token' }).click();
  await expect(ann.getByRole('textbox', { name: 'Secret' })).toHaveValue(/^confman_/);
  await ann.goto(`${second}/access/people`);
  await expect(ann.getByRole('cell', { name: 'Ann ann@example.com', exact: true })).toBeVisible();

  // The provider is down: existing sessions continue, and everybody else is directed to sign in with an API key.
  await provider.stop();
  await ann.reload();
  await expect(ann.getByRole('button', { name: 'Account: Ann' })).toBeVisible();
  const bob = await guest();
  await bob.goto(`${second}/sign-in`);
  await bob.getByRole('link', { name: BUTTON }).click();
  await expect(bob.getByRole('alert').filter({ hasText: 'provider' })).toContainText('The identity provider is not responding');
  await new SignInPage(bob).signIn(cluster.adminKey);
  await expect(bob.getByRole('button', { name: 'Account: admin' })).toBeVisible();
});
