import { expect, type Page } from '@playwright/test';

const PHONE_WIDTH_MAX = 639;
/** iOS zooms in on a focused field with smaller text. */
const FONT_PX_MIN = 16;

/** In a window of a phone's width, no field makes the browser zoom. */
export async function expectNoZoom(page: Page): Promise<void> {
  if ((page.viewportSize()?.width ?? Infinity) > PHONE_WIDTH_MAX) return;
  const smallFields = async (): Promise<readonly string[]> =>
    page.evaluate(
      (min) =>
        [...document.querySelectorAll('input, select, textarea, [contenteditable=true]')]
          .filter((field) => Number.parseFloat(getComputedStyle(field).fontSize) < min)
          .map((field) => field.outerHTML.slice(0, 200)),
      FONT_PX_MIN,
    );
  await expect.poll(smallFields, 'fields on which a phone zooms in').toEqual([]);
}
