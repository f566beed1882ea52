import { type Locator, type Page, expect } from '@playwright/test';
import { paths } from '../../components/shell/paths.ts';

/** One entry: editor, review, and what became of a save. */
export class EntryPage {
  readonly page: Page;

  constructor(page: Page) {
    this.page = page;
  }

  get heading(): Locator {
    return this.page.getByRole('heading', { level: 1 });
  }

  /** The editor once it is loaded; before that a plain field has the same name. */
  get editor(): Locator {
    return this.page.locator('.cm-content').and(this.page.getByRole('textbox', { name: 'Value' }));
  }

  get type(): Locator {
    return this.page.getByRole('combobox', { name: 'Type' });
  }

  get key(): Locator {
    return this.page.getByRole('textbox', { name: 'Key' });
  }

  get freshness(): Locator {
    return this.page.getByTestId('freshness');
  }

  get waiting(): Locator {
    return this.page.getByTestId('waiting');
  }

  get fromLeader(): Locator {
    return this.page.getByText(/^n\d is behind; showing the leader's values$/);
  }

  get reviewButton(): Locator {
    return this.page.getByRole('button', { name: /^Review/ });
  }

  /** The open modal dialog. Toasts have the same role, but are not modal. */
  get review(): Locator {
    return this.page.getByRole('dialog').and(this.page.locator(':not([aria-modal=false])'));
  }

  get diff(): Locator {
    return this.review.getByRole('list', { name: /^Changes in/ });
  }

  get message(): Locator {
    return this.review.getByRole('textbox', { name: /^Why are you making this change/ });
  }

  get save(): Locator {
    return this.review.getByRole('button', { name: /^(?:Save|Saving)(?! the)/ });
  }

  /** The merged text, while a conflict is open. */
  get mergeResult(): Locator {
    return this.page.locator('.cm-content').and(this.page.getByRole('textbox', { name: 'Result of the merge' }));
  }

  get reviewResult(): Locator {
    return this.review.getByRole('button', { name: /^Review result/ });
  }

  get more(): Locator {
    return this.page.getByRole('button', { name: 'More actions' });
  }

  get committed(): Locator {
    return this.page.getByTestId('saved');
  }

  async open(namespace: string, key: string, origin = ''): Promise<void> {
    await this.page.goto(`${origin}${paths.entry(namespace, key)}`);
  }

  async replaceValue(value: string): Promise<void> {
    await this.editor.click();
    await this.page.keyboard.press('ControlOrMeta+a');
    await this.page.keyboard.insertText(value);
  }

  async reviewAndSave(message = ''): Promise<void> {
    await this.reviewButton.click();
    if (message !== '') await this.message.fill(message);
    await this.save.click();
  }

  /** Shown when a save has failed, or its outcome is unknown. */
  get retryButton(): Locator {
    return this.review.getByRole('button', { name: /Try again|Check again/ });
  }

  /**
   * Waits for a save while nodes come and go, and retries for as long as the page offers it: elections may outlast one attempt.
   *
   * @param check inspects the review before each retry
   */
  async settle(check: () => Promise<void> = async () => undefined): Promise<void> {
    const long = { timeout: 60_000 };
    await expect(this.committed.or(this.retryButton)).toBeVisible(long);
    // Neither disappears until the user acts.
    while (await this.retryButton.isVisible()) {
      await check();
      await this.retryButton.click();
      await expect(this.committed.or(this.retryButton)).toBeVisible(long);
    }
  }

  /** Version of the last save: `5:42`. */
  async committedVersion(): Promise<string> {
    const title = (await this.committed.getAttribute('title')) ?? '';
    const version = /^Version (\S+)$/.exec(title)?.[1];
    if (version === undefined) throw new Error(`no version in: ${title}`);
    return version;
  }
}
