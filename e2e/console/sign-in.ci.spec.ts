import { paths } from '../../components/shell/paths.ts';
import { Shell } from '../pages/shell.ts';
import { SignInPage } from '../pages/sign-in-page.ts';
import { expect, expectAccessible, test } from '../support/fixtures.ts';

test('leads to signing in, refuses a wrong key, and goes on to the page that was asked for', async ({ page, cluster, api, namespace }) => {
  await api.client.config.put(namespace, 'greeting', { value: 'hello' });
  const { url } = cluster.node('n1');
  const signIn = new SignInPage(page);

  await page.goto(`${url}${paths.namespace(namespace)}`);
  await expect(page.locator('input').first()).toBeFocused();
  await expectAccessible(page);

  await signIn.signIn('confman_this-is-no-key-of-this-cluster');
  await expect(signIn.error).toContainText('does not recognize that key');

  await signIn.signIn(cluster.adminKey);
  await expect(page.getByRole('heading', { level: 1, name: namespace })).toBeVisible();
});

test('does not lead to other sites after signing in', async ({ page, cluster }) => {
  const { url } = cluster.node('n1');
  await page.goto(`${url}/sign-in?next=${encodeURIComponent('//example.com/')}`);
  await new SignInPage(page).signIn(cluster.adminKey);
  await expect(page).toHaveURL(`${url}/`);
  await expect(new Shell(page).account).toBeVisible();
});

test('signs out', async ({ as }) => {
  const page = await as('viewer', { at: paths.home });
  await new Shell(page).signOut();
  await expect(new SignInPage(page).key).toBeVisible();
  await page.goto('/');
  await expect(new SignInPage(page).key).toBeVisible();
});

test('loads nothing from elsewhere, and runs nothing inline without its nonce', async ({ as }) => {
  const page = await as('viewer');
  const hosts = new Set<string>();
  page.on('request', (request) => hosts.add(new URL(request.url()).origin));
  const response = await page.goto(paths.home);
  await expect(page.getByRole('heading', { level: 1 })).toBeVisible();
  const policy = response?.headers()['content-security-policy'] ?? '';
  expect(policy).toContain("script-src 'self' 'nonce-");
  expect(policy).not.toContain('unsafe');
  expect([...hosts]).toEqual([new URL(page.url()).origin]);
});
