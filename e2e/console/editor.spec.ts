/** The value editor while its scripts load. */
import type { Page } from '@playwright/test';
import { paths } from '../../components/shell/paths.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { ServicePage } from '../pages/service-page.ts';
import { expect, test } from '../support/fixtures.ts';

/** A class name that only the script of CodeMirror contains. */
const EDITOR_SCRIPT = 'cm-scroller';

/** Holds back the scripts that contain a text, by default all, until the returned function is called. */
async function holdScripts(page: Page, text = ''): Promise<() => void> {
  let release = (): void => undefined;
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  await page.route('**/_next/static/**/*.js', async (route) => {
    const response = await route.fetch();
    if ((await response.text()).includes(text)) await released;
    await route.fulfill({ response });
  });
  return release;
}

test('in a dialog, the focus goes from the plain field straight to the editor', async ({ as, api, namespace }) => {
  await api.client.config.put(`${namespace}/prod`, 'limits', { value: '{}', type: 'json' });
  const page = await as('editor', { at: paths.service(namespace) });
  const service = new ServicePage(page);
  const release = await holdScripts(page, EDITOR_SCRIPT);
  await service.cell('limits in prod').click();
  await expect(service.dialog.locator('textarea')).toBeFocused();
  // If the focus is nowhere in between, the dialog may take it.
  const focusMoves = await page.evaluateHandle(() => {
    const moves: string[] = [];
    addEventListener('focusin', ({ relatedTarget, target }) =>
      moves.push(`${(relatedTarget as Element | null)?.localName} to ${(target as Element).role}`),
    );
    return moves;
  });
  release();
  await expect(new EntryPage(page).editor).toBeFocused();
  expect(await focusMoves.jsonValue()).toEqual(['textarea to textbox']);
});

test('the editor takes over the text and the selection of the plain field', async ({ as, api, namespace }) => {
  await api.fill(namespace, { code: 'old' });
  const page = await as('editor');
  const entry = new EntryPage(page);
  const release = await holdScripts(page, EDITOR_SCRIPT);
  await entry.open(namespace, 'code');
  await page.locator('textarea').fill('12xx5');
  for (const key of ['ArrowLeft', 'Shift+ArrowLeft']) await page.keyboard.press(key);
  release();
  await expect(entry.editor).toBeFocused();
  await page.keyboard.press('Shift+ArrowLeft');
  await page.keyboard.type('34');
  await expect(entry.editor).toHaveText('12345');
});

for (const value of ['old', 5])
  test(`the field of a ${typeof value} accepts no input before hydration`, async ({ as, api, namespace }) => {
    await api.fill(namespace, { code: value });
    const page = await as('editor');
    const release = await holdScripts(page);
    await page.goto(paths.entry(namespace, 'code'), { waitUntil: 'commit' });
    const field = page.getByRole('textbox', { name: 'Value' });
    await field.press('1');
    expect(await field.inputValue()).toBe(String(value));
    release();
    await expect(field).toBeEditable();
  });
