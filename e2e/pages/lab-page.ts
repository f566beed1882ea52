import type { Locator, Page } from '@playwright/test';
import type { LabMode } from '../../components/lab/run.ts';
import { paths } from '../../components/shell/paths.ts';

/** The consistency lab. */
export class LabPage {
  readonly #page: Page;

  constructor(page: Page) {
    this.#page = page;
  }

  async open(): Promise<void> {
    await this.#page.goto(paths.lab);
  }

  async plan(writer: string, reader: string, mode: LabMode): Promise<void> {
    await this.#page.getByLabel('Write on', { exact: true }).selectOption(writer);
    await this.#page.getByLabel('Then read on', { exact: true }).selectOption(reader);
    await this.#page.getByRole('radio', { name: new RegExp(`^${mode}`) }).check();
  }

  get run(): Locator {
    return this.#page.getByRole('button', { name: 'Write, then read' });
  }

  /** The sentence that states the result of a run. */
  verdict(words: string): Locator {
    return this.#page.getByRole('status').filter({ hasText: words });
  }

  get diagram(): Locator {
    return this.#page.getByRole('img', { name: /^Sequence diagram/ });
  }

  async openSteps(): Promise<void> {
    await this.#page.getByText('Step by step').click();
  }

  get steps(): Locator {
    return this.#page.getByRole('list', { name: 'Step by step' }).getByRole('listitem');
  }

  get waiting(): Locator {
    return this.#page.getByText(/the read waits/);
  }

  applySwitch(node: string): Locator {
    return this.#page.getByRole('switch', { name: `Applying on ${node}` });
  }

  resumeButton(node: string): Locator {
    return this.#page.getByRole('button', { name: `Resume applying on ${node}` });
  }
}
