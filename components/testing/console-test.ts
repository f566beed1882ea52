/** The fixtures of component tests. */
import { test, type TestAPI, vi } from 'vitest';
import { isAnyMissing } from '../ui/missing-parts.ts';
import type { TestApiOptions } from '../../server/features/testing/test-api.ts';
import { Backend, type Who } from './backend.ts';
import { Tab } from './tab.tsx';

interface Fixtures {
  /** One API for all tests of the file. */
  readonly api: Backend;
  /** A namespace that no other test of the file uses. Its name has no digit or vowel, so no text matches it by chance. */
  readonly namespace: string;
  /** Signs in with a new browser, which replaces the previous one, and opens a page if one is named. With null, nobody signs in. */
  readonly as: (who: Who | null, address?: string) => Promise<Tab>;
}

const LETTERS = 'fghjknqvwz';

/** Returns the `test` function of a file. */
export function consoleTest(options: TestApiOptions = {}): TestAPI<Fixtures> {
  let namespaceCount = 100;
  return test.extend<Fixtures>({
    api: [
      // oxlint-disable-next-line no-empty-pattern -- Vitest reads the names of what a fixture needs from its first argument
      async ({}, provide) => {
        const backend = new Backend(options);
        await provide(backend);
        await backend.close();
      },
      { scope: 'file' },
    ],

    // oxlint-disable-next-line no-empty-pattern -- as above
    namespace: async ({}, provide) => {
      namespaceCount += 1;
      await provide(`tests/${String(namespaceCount).replaceAll(/\d/g, (digit) => LETTERS.charAt(Number(digit)))}`);
    },

    as: async ({ api }, provide) => {
      const tabs: Tab[] = [];
      await provide(async (who, address) => {
        await tabs.at(-1)?.close();
        const tab = new Tab(who === null ? [] : await api.signIn(who));
        tabs.push(tab);
        if (address !== undefined) await tab.visit(address);
        return tab;
      });
      await tabs.at(-1)?.close();
      const errors = tabs.flatMap((tab) => tab.errors);
      if (errors.length > 0) throw new AggregateError(errors, 'a page has crashed');
      // Such a part is tried again for ever, and every later page in the process would report it.
      await vi.dynamicImportSettled();
      if (isAnyMissing()) throw new Error('a part of a page could not be loaded');
    },
  });
}
