import type { Locator, Page } from '@playwright/test';
import { paths } from '../../components/shell/paths.ts';

/** The namespace tree and the table of entries beside it. */
export class ConfigPages {
  readonly page: Page;

  constructor(page: Page) {
    this.page = page;
  }

  get tree(): Locator {
    return this.page.getByRole('navigation', { name: 'Namespaces' });
  }

  /** The link to a namespace in the tree, whose text may be only the end of its path. */
  inTree(namespace: string): Locator {
    return this.tree.getByRole('link').and(this.page.getByTitle(namespace, { exact: true }));
  }

  get treeFilter(): Locator {
    return this.page.getByRole('searchbox', { name: 'Filter namespaces' });
  }

  get table(): Locator {
    return this.page.getByRole('table');
  }

  get filter(): Locator {
    return this.page.getByRole('searchbox', { name: 'Filter keys' });
  }

  get newKey(): Locator {
    return this.page.getByRole('button', { name: 'New key' });
  }

  get newNamespace(): Locator {
    return this.page.getByRole('button', { name: 'New namespace' });
  }

  get more(): Locator {
    return this.page.getByRole('button', { name: 'More actions' });
  }

  /** The open modal dialog. Toasts have the same role, but are not modal. */
  get dialog(): Locator {
    return this.page.getByRole('dialog').and(this.page.locator(':not([aria-modal=false])'));
  }

  /** Chooses an action in the menu of the namespace. */
  async choose(action: string): Promise<void> {
    // The page of a service, which may still be shown, has a menu of the same name.
    await this.page.getByRole('navigation', { name: 'Namespace', exact: true }).waitFor();
    await this.more.click();
    await this.page.getByRole('menuitem', { name: action }).click();
  }

  async select(key: string): Promise<void> {
    await this.table.getByRole('checkbox', { name: `Select ${key}`, exact: true }).check();
  }

  entry(key: string): Locator {
    return this.table.getByRole('link', { name: key, exact: true });
  }

  /** Opens a namespace by its address. */
  async open(namespace: string): Promise<void> {
    await this.page.goto(paths.namespace(namespace));
  }

  async createNamespace(path: string, description: string): Promise<void> {
    await this.newNamespace.click();
    await this.page.getByRole('textbox', { name: 'Path' }).fill(path);
    await this.page.getByRole('textbox', { name: /^What is it for/ }).fill(description);
    await this.page.getByRole('button', { name: 'Create namespace' }).click();
  }
}
