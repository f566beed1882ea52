import type { Locator, Page } from '@playwright/test';
import { expectDialogFits } from '../support/dialog-fit.ts';
import { ConfigPages } from './config-pages.ts';

/** The keys of a service across its environments. */
export class ServicePage {
  readonly page: Page;

  constructor(page: Page) {
    this.page = page;
  }

  /** The value of an editable cell, such as `pool in prod`. */
  cell(name: string): Locator {
    return this.page.getByRole('button', { name: new RegExp(`^(?:Change ${name},|(?:Missing|Not set): add ${name}$)`) });
  }

  get unsaved(): Locator {
    return this.page.getByRole('region', { name: 'Unsaved changes' });
  }

  get review(): Locator {
    return this.page.getByRole('button', { name: /^Review/ });
  }

  get dialog(): Locator {
    return new ConfigPages(this.page).dialog;
  }

  get save(): Locator {
    return this.dialog.getByRole('button', { name: /^Save/ });
  }

  way(name: 'Gradually' | 'All at once'): Locator {
    return this.dialog.getByRole('radio', { name });
  }

  async edit(name: string, value: string): Promise<void> {
    await this.cell(name).click();
    await this.page.getByLabel(`New value of ${name}`).fill(value);
    await this.page.keyboard.press('Enter');
  }

  /** Replaces the text of the dialog's editor. After `fill`, Chromium may try to keep the old text's style inline, which the CSP reports. */
  async replaceInDialog(value: string): Promise<void> {
    await this.dialog.locator('.cm-content').press('ControlOrMeta+a');
    await this.dialog.page().keyboard.insertText(value);
    await expectDialogFits(this.page);
  }
}
