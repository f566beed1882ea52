import type { Page } from '@playwright/test';
import { paths } from '../../components/shell/paths.ts';
import type { Role } from '../../lib/contract/model.ts';
import { publishAndRevert, RequestPage } from '../pages/request-page.ts';
import { SettingsPage } from '../pages/settings-page.ts';
import type { Api } from '../support/api.ts';
import { REFUSED_DRY_RUN, test } from '../support/fixtures.ts';
import { acceptInvitation } from '../support/invitation.ts';
import { expectUsableEverywhere } from '../support/appearance.ts';
import { uniqueName } from '../support/names.ts';

test.use({ tolerated: REFUSED_DRY_RUN });

/** Invites a user, and signs the page in as them. */
async function invited(api: Api, page: Page, role: Role, namespace: string): Promise<RequestPage> {
  await acceptInvitation(api, page.request, { username: `u${uniqueName()}`, role, namespaces: [namespace] });
  await page.goto(paths.service(namespace));
  return new RequestPage(page);
}

test('two invited users require approval, then propose, comment, approve, publish and revert', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}/prod`, { pool: 20 });
  const ana = await invited(api, await as('viewer'), 'admin', namespace);
  const ben = await invited(api, await as('viewer'), 'editor', namespace);
  const settings = new SettingsPage(ana.page);
  await settings.open();
  await settings.field('Approval in all environments').check();
  await settings.fill('Exempt paths', 'dev');
  await settings.confirm(/\d+ users could approve/);
  await ana.page.goBack();
  await publishAndRevert(ana, ben, async () => (await api.entry(`${namespace}/prod`, 'pool')).value);
  await expectUsableEverywhere(ben.page);
});
