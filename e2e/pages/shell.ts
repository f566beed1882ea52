import { expect } from '@playwright/test';
import type { Locator, Page } from '@playwright/test';

/** What is on every page: the bar and the strip. */
export class Shell {
  readonly #page: Page;

  constructor(page: Page) {
    this.#page = page;
  }

  /** In the bar while all is well, below it otherwise; there behind an open dialog as well. */
  get strip(): Locator {
    return this.#page.getByRole('region', { name: 'Cluster status', includeHidden: true });
  }

  get lag(): Locator {
    return this.strip.getByRole('status', { name: 'Commit lag' });
  }

  /** The cell of a node, named with its role and lag. */
  node(id: string): Locator {
    return this.strip.getByRole('listitem', { name: new RegExp(`^${id},`) });
  }

  get account(): Locator {
    return this.#page.getByRole('button', { name: /^Account/ });
  }

  get palette(): Locator {
    return this.#page.getByRole('dialog', { name: 'Search and commands' });
  }

  /** What Enter chooses in the palette. */
  get highlighted(): Locator {
    return this.palette.locator('[role=option][data-highlighted]');
  }

  /** Loads a page, and waits until it responds to clicks. */
  async open(path: string): Promise<void> {
    await this.#page.goto(path);
    await expect(this.strip).toContainText('live');
  }

  /** Opens the palette by its key, and types. A page that is live has come to life: before that nobody hears the key. */
  async command(typed: string): Promise<void> {
    await expect(this.strip).toContainText('live');
    await this.#page.keyboard.press('ControlOrMeta+k');
    await this.palette.getByRole('combobox').fill(typed);
  }

  get reading(): Locator {
    return this.#page.getByRole('button', { name: /^Read settings/ });
  }

  async chooseTheme(theme: 'Light' | 'Dark'): Promise<void> {
    await this.account.click();
    await this.#page.getByRole('menuitemradio', { name: theme }).click();
  }

  async signOut(): Promise<void> {
    await this.account.click();
    await this.#page.getByRole('menuitem', { name: 'Sign out' }).click();
  }

  async readFrom(node: string): Promise<void> {
    await this.reading.click();
    await this.#page.getByRole('menuitemradio', { name: node, exact: true }).click();
  }
}
