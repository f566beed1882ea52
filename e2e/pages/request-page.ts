import { type Locator, type Page, expect } from '@playwright/test';
import { ServicePage } from './service-page.ts';

/** A change request, as one user sees it. */
export class RequestPage {
  readonly page: Page;

  constructor(page: Page) {
    this.page = page;
  }

  get main(): Locator {
    return this.page.getByRole('main');
  }

  button(name: string): Locator {
    return this.page.getByRole('button', { name, exact: true });
  }

  /** Chooses an action that has no button of its own. */
  async choose(name: string): Promise<void> {
    // The page of a key, which may still be shown, has a menu of the same name.
    await this.page.getByRole('group', { name: 'Actions' }).getByRole('button', { name: 'More actions' }).click();
    await this.page.getByRole('menuitem', { name, exact: true }).click();
  }

  /** Opens the only request that waits for this user. */
  async openFromInbox(title: string): Promise<void> {
    await this.page.getByRole('link', { name: /^Requests ?1 waiting for you/ }).click();
    await expect(this.page).toHaveURL(/\/requests$/);
    await this.main.getByRole('link', { name: title }).click();
  }
}

/** Two users propose, comment on, approve, publish and revert `pool: 20 → 40`. The author starts on the service page. */
export async function publishAndRevert(author: RequestPage, approver: RequestPage, pool: () => Promise<string | undefined>): Promise<void> {
  const service = new ServicePage(author.page);
  await service.edit('pool in prod', '40');
  await service.review.click();
  await service.dialog.getByRole('textbox').fill('Larger pool');
  await author.button('Propose').click();
  await expect(author.main).toContainText(/Needs 1 approval( from shop)?\./);
  await expect(author.main).toContainText('another user has to approve it');
  await expect(author.button('Approve').or(author.button('Publish'))).toHaveCount(0);

  await expect(approver.page.getByRole('navigation', { name: 'Open change requests' })).toContainText('prod #1 Larger pool');
  await approver.openFromInbox('Larger pool');
  await expect(approver.main).toContainText('20 → 40');
  await approver.page.getByRole('textbox', { name: 'Comment' }).fill('Is <b>40</b> enough?');
  await approver.button('Comment').click();
  await expect(author.main).toContainText('Is <b>40</b> enough?');
  await expect(approver.button('Comment')).toBeDisabled();
  await approver.button('Approve').click();
  await expect(author.main).toContainText('Ready to publish');
  expect(await pool()).toBe('20');
  await author.button('Publish').click();
  await expect.poll(pool).toBe('40');
  await expect(author.page.getByTestId('freshness')).toContainText('Includes your change');

  await author.button('Revert').click();
  await author.button('Publish when approved').click();
  await expect(author.button('Cancel the publication')).toBeVisible();
  await approver.openFromInbox('Revert');
  await approver.button('Approve').click();
  await expect.poll(pool).toBe('20');
}
