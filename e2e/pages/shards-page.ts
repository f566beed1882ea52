import type { Locator, Page } from '@playwright/test';
import { paths } from '../../components/shell/paths.ts';

/** The page about groups, routes and moves. */
export class ShardsPage {
  readonly #page: Page;

  constructor(page: Page) {
    this.#page = page;
  }

  async open(namespace?: string): Promise<void> {
    await this.#page.goto(paths.shards(namespace));
  }

  group(id: string): Locator {
    return this.#page.getByRole('table', { name: 'Raft groups' }).getByRole('row', { name: new RegExp(`\\b${id}\\b`) });
  }

  route(prefix: string): Locator {
    return this.#page.getByRole('table', { name: 'Prefix routes' }).getByRole('row', { name: new RegExp(`^${prefix}\\b`) });
  }

  get map(): Locator {
    return this.#page.getByRole('grid', { name: 'The 256 partitions and their groups' });
  }

  /** Moves that are not done. */
  get moves(): Locator {
    return this.#page.getByRole('list', { name: 'Moves in progress' });
  }

  get done(): Locator {
    return this.#page.getByRole('table', { name: 'Completed moves' });
  }

  button(name: string): Locator {
    return this.#page.getByRole('button', { name, exact: true });
  }

  get dialog(): Locator {
    return this.#page.getByRole('dialog').and(this.#page.locator(':not([aria-modal=false])'));
  }

  get plan(): Locator {
    return this.dialog.getByRole('region', { name: 'The plan' });
  }

  /** Confirms the plan in the dialog, which carries it out. */
  async confirm(name: string): Promise<void> {
    await this.dialog.getByRole('button', { name, exact: true }).click();
  }
}
