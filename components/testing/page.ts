/** What a user sees and does. Actions and expectations wait for their elements, because pages read and load their parts asynchronously. */
import { setTimeout } from 'node:timers/promises';
import { type ByRoleMatcher, queryAllByLabelText, queryAllByRole } from '@testing-library/dom';
import { userEvent } from '@testing-library/user-event';
import { expect, vi } from 'vitest';
import { reactIdle } from './react-idle.ts';

/** A whole accessible name or label, or a pattern for it. */
type Name = string | RegExp;
/** A part of the page. A function is called again at each attempt, so its element may appear later or be replaced. */
export type Part = HTMLElement | (() => HTMLElement);

const WAIT_MS = Number(process.env['CONFMAN_WAIT_MS'] ?? 60_000);
const PAUSE_MS_MAX = 200;

// Without delays, no response can replace an element between finding and clicking it. Without styles, nothing blocks the pointer.
export const user = userEvent.setup({ delay: null, pointerEventsCheck: 0 });

const MODAL = '[role=dialog]:not([aria-modal=false]), [role=alertdialog]';
/** No style sheet is loaded, so only these hide an element. */
const HIDDEN = '[hidden], [inert], [aria-hidden=true], details:not([open]) > :not(summary)';

const isShown = (element: HTMLElement): boolean => element.closest(HIDDEN) === null;
const elementOf = (part: Part): HTMLElement => (typeof part === 'function' ? part() : part);
const topDialog = (): HTMLElement | undefined => [...document.querySelectorAll<HTMLElement>(MODAL)].findLast(isShown);

/** The whole page, also behind a dialog. */
export const body = (): HTMLElement => document.body;

/** What the user can reach: the open dialog, or else the page. */
const reachable = (): HTMLElement => topDialog() ?? document.body;

/** The open modal dialog. Toasts have the same role, but are not modal. */
export const dialog = (): HTMLElement => only([topDialog() ?? []].flat(), 'dialog', body);

/** The content of the page, also behind a dialog. */
export const main = selected('main', body);

/** The button that submits the open dialog. */
export const submitButton = selected('[type=submit]', dialog);

/** A code editor, or one side of a diff, once it is loaded. Until then, a plain field may have its label. */
export const editor = (label: string): (() => HTMLElement) => selected(`.cm-content[aria-label="${label}"]`, reachable);

function selected(selector: string, within: Part): () => HTMLElement {
  return () => only([...elementOf(within).querySelectorAll<HTMLElement>(selector)], selector, within);
}

function only(found: readonly HTMLElement[], what: string, within: Part): HTMLElement {
  if (found.length === 1 && found[0] !== undefined) return found[0];
  throw new Error(`expected one ${what}, found ${found.length} in: ${elementOf(within).textContent.slice(-1500)}`);
}

/** Popups lie outside the dialog that opens them. */
const placeOf = (role: ByRoleMatcher): Part => (/^(?:menu|option|dialog)/.test(role) ? body : reachable);

/** Returns the elements with a role, as they are now. */
export function all(role: ByRoleMatcher, name?: Name, within = placeOf(role)): HTMLElement[] {
  return queryAllByRole(elementOf(within), role, { hidden: true, ...(name === undefined ? {} : { name }) }).filter(isShown);
}

/** The only element with a role and name. It is looked up when the function is called. */
export function the(role: ByRoleMatcher, name?: Name, within = placeOf(role)): () => HTMLElement {
  return () => only(all(role, name, within), `${role} ${name ?? ''}`, within);
}

/** The only field with a label, apart from "(optional)". */
export function field(label: Name, within: Part = reachable): () => HTMLElement {
  const normalizer = (text: string): string => text.replace('(optional)', '').replaceAll(/\s+/g, ' ').trim();
  return () => only(queryAllByLabelText(elementOf(within), label, { normalizer }).filter(isShown), `field ${label}`, within);
}

/** The only row of a table that contains a text. */
export function row(text: string, within: Part = reachable): () => HTMLElement {
  const hasText = ({ textContent }: HTMLElement): boolean => textContent.includes(text);
  return () => only(all('row', undefined, within).filter(hasText), `row with ${text}`, within);
}

/**
 * Repeats a check until it passes, and returns its result. Testing Library's `waitFor` would repeat it after every change of the page. Only
 * the pauses count towards the limit, so a busy machine gets more time.
 */
export async function eventually<T>(check: () => T | Promise<T>): Promise<T> {
  for (let waitedMs = 0, pauseMs = 5; ; waitedMs += pauseMs, pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX)) {
    await reactIdle();
    try {
      return await check();
    } catch (error) {
      if (waitedMs >= WAIT_MS) throw error;
    }
    await vi.dynamicImportSettled();
    await setTimeout(pauseMs);
  }
}

/** Waits for an element. */
export async function find(part: Part): Promise<HTMLElement> {
  return eventually(() => elementOf(part));
}

export const isDisabled = (part: Part): boolean => elementOf(part).matches(':disabled, [aria-disabled=true]');

export async function findEnabled(part: Part): Promise<HTMLElement> {
  return eventually(() => {
    const element = elementOf(part);
    if (isDisabled(element)) throw new Error(`"${element.textContent}" is disabled`);
    return element;
  });
}

export async function click(part: Part): Promise<void> {
  await user.click(await findEnabled(part));
}

/** Clicks a button. */
export async function press(name: Name, within?: Part): Promise<void> {
  await click(the('button', name, within));
}

/** Opens the menu of a button, and chooses an item. */
export async function choose(button: Name, item: Name): Promise<void> {
  await press(button);
  await click(the('menuitem', item));
}

/** Replaces the text of a field or of the code editor by pasting, which renders once instead of once per character. */
export async function fill(label: Name | Part, text: string): Promise<void> {
  const element = await findEnabled(typeof label === 'string' || label instanceof RegExp ? field(label) : label);
  element.focus();
  await user.keyboard('{Control>}a{/Control}');
  await (text === '' ? user.keyboard('{Backspace}') : user.paste(text));
}

/** Edits a cell of a service's table, such as `pool in prod`. */
export async function editCell(name: string, value: string): Promise<void> {
  await press(new RegExp(`^(?:Change ${name},|(?:Missing|Not set): add ${name}$)`));
  await fill(`New value of ${name}`, value);
  await user.keyboard('{Enter}');
}

/** Chooses an option of a `select`. */
export async function select(label: Name, option: string): Promise<void> {
  const element = await findEnabled(the('combobox', label));
  await user.selectOptions(element, await find(the('option', option, element)));
}

export async function expectText(part: Part, text: string | RegExp): Promise<void> {
  await eventually(() => expect(elementOf(part)).toHaveTextContent(text));
}

/** Waits until there is no such element. That is also true before a page has loaded, so first wait for something that it shows. */
export async function expectNo(role: ByRoleMatcher, name?: Name, within?: Part): Promise<void> {
  await eventually(() => expect(all(role, name, within).map(({ textContent }) => textContent)).toEqual([]));
}

export async function expectNoDialog(): Promise<void> {
  await eventually(() => expect(topDialog()?.textContent).toBeUndefined());
}
