import { expect, type Page } from '@playwright/test';

/** What a small laptop and a phone leave for the page. */
const SMALL_VIEWPORTS = [
  { width: 1366, height: 650 },
  { width: 390, height: 664 },
] as const;

/** Allows for fractions of a pixel. */
const WHOLE = { ratio: 0.98 };

/** The rows of a review, a comparison, and the conflicts and result of a merge. */
const DIFF = '[aria-label^="Changes in"] > li > :first-child, ins, del, fieldset pre, [role=tabpanel] .cm-line';

export const MODAL = '[role=dialog]:has(> header)';

/** The topmost modal dialog shows its buttons and the start of its diff without scrolling. */
export async function expectDialogFits(page: Page): Promise<void> {
  const dialog = page.locator(MODAL).last();
  await expect(dialog).toBeVisible();
  await expect(dialog.locator('.skeleton')).toHaveCount(0);
  const original = page.viewportSize();
  const diff = dialog.locator(DIFF).first();
  const hasDiff = (await diff.count()) > 0;
  const isPreview = (await dialog.locator('fieldset [data-autofocus]').count()) > 0;
  for (const size of SMALL_VIEWPORTS) {
    await page.setViewportSize(size);
    const at = `at ${size.width}×${size.height}`;
    await expect(dialog, `the dialog ${at}`).toBeInViewport(WHOLE);
    for (const button of await dialog.locator('footer button, button.bg-accent').all())
      await expect(button, `a button ${at}`).toBeInViewport(WHOLE);
    if (!hasDiff) continue;
    // On a phone, the preview of a form such as an import is below its fields.
    if (isPreview && size.width < size.height) await diff.evaluate((row) => row.scrollIntoView({ block: 'center' }));
    await expect(diff, `the diff ${at}`).toBeInViewport(WHOLE);
  }
  if (original !== null) await page.setViewportSize(original);
}
