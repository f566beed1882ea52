import { type Locator, type Page, expect } from '@playwright/test';
import { paths } from '../../components/shell/paths.ts';
import { Shell } from './shell.ts';

/** The page about the cluster itself. */
export class ClusterPage {
  readonly #page: Page;

  constructor(page: Page) {
    this.#page = page;
  }

  async open(): Promise<void> {
    await this.#page.goto(paths.cluster);
  }

  /**
   * Opens the page with the status in its first paint. A status that takes longer than a moment, on a busy machine, comes after the page
   * instead, which is another promise.
   */
  async openPainted(): Promise<void> {
    const paint = async (): Promise<string> => (await this.#page.goto(paths.cluster))?.text() ?? '';
    await expect.poll(paint).toContain(' leads');
  }

  /** The diagram for this width. Its accessible name describes the cluster. */
  get picture(): Locator {
    return this.#page.getByRole('img', { name: /^Picture of group/ });
  }

  verdict(word: 'Healthy' | 'Degraded' | 'Unavailable'): Locator {
    return this.#page.getByRole('region', { name: word });
  }

  replica(node: string): Locator {
    return this.#page.getByRole('table', { name: 'Nodes' }).getByRole('row', { name: new RegExp(`^${node} `) });
  }

  chart(title: string): Locator {
    return this.#page.getByRole('figure', { name: new RegExp(`^${title}`) });
  }

  table(title: string): Locator {
    return this.#page.getByRole('table', { name: title });
  }

  get timeline(): Locator {
    return this.#page.getByRole('list', { name: 'Events' });
  }

  actions(node: string): Locator {
    return this.#page.getByRole('button', { name: `Actions for ${node}` });
  }

  get addNode(): Locator {
    return this.#page.getByRole('button', { name: 'Add a node' });
  }

  async showCharts(): Promise<void> {
    await expect(new Shell(this.#page).strip).toContainText('live');
    await this.#page.getByRole('button', { name: 'Lag over time' }).click();
  }

  /** The steps of a node that was added, on the page or in a dialog. */
  progress(node: string): Locator {
    return this.#page.getByRole('list', { name: `Progress of ${node}` });
  }

  /** The open modal dialog. Toasts have the same role, but are not modal. */
  get dialog(): Locator {
    return this.#page.getByRole('dialog').and(this.#page.locator(':not([aria-modal=false])'));
  }
}
