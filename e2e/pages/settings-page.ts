import { type Locator, type Page, expect } from '@playwright/test';

/** The Settings of a path. */
export class SettingsPage {
  readonly page: Page;

  constructor(page: Page) {
    this.page = page;
  }

  get unsaved(): Locator {
    return this.page.getByRole('region', { name: 'Unsaved settings' });
  }

  field(name: string): Locator {
    return this.page.getByLabel(name, { exact: true });
  }

  /** Fills a field, after opening its section if that is collapsed. */
  async fill(name: string, text: string): Promise<void> {
    const section = this.page.locator('details', { has: this.field(name) });
    if ((await section.getAttribute('open')) === null) await section.locator('summary').click();
    await this.field(name).fill(text);
  }

  /** Opens it from the page of a service or namespace. */
  async open(): Promise<void> {
    await this.page.getByRole('link', { name: 'Settings', exact: true }).click();
  }

  /** Waits until the dry run has found something, and saves. */
  async confirm(finding: string | RegExp): Promise<void> {
    await expect(this.unsaved).toContainText(finding);
    await this.unsaved.getByRole('button', { name: 'Confirm and save' }).click();
    await expect(this.unsaved).toBeHidden();
  }
}
