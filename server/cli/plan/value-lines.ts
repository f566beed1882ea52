/** Formats the values of a change as a diff, with secrets masked. */
import type { EntryType } from '../../../lib/contract/model.ts';
import type { Secrecy } from '../../../lib/contract/secrets.ts';
import { type MaskedPair, maskFields } from '../../../lib/values/mask-fields.ts';
import { unifiedDiff } from '../line-diff.ts';

/** Without a value if that is restricted; null if there is no entry. */
export type Side = { readonly type?: EntryType | undefined; readonly value?: string | undefined } | null;

/** Returns the values as they may be shown; null if they are masked as a whole. */
export function shownValues(before: Side, after: Side, secrecy: Secrecy): MaskedPair | null {
  if (secrecy === 'none') return { before: before?.value ?? null, after: after?.value ?? null };
  const [oldSide = null, newSide = null] = [before, after].map((side) => side && { ...side, type: side.type ?? 'text' });
  return secrecy === 'whole' ? null : maskFields(oldSide, newSide);
}

/** Returns the type of an entry, or `number -> text` if it changes. */
export function typesText(before: Side, after: Side): string {
  return [...new Set([before?.type, after?.type])].filter((type) => type !== undefined).join(' -> ');
}

/** @param head the line that names the key */
export function valueLines(head: string, oldSide: Side, newSide: Side, secrecy: Secrecy): readonly string[] {
  const shown = shownValues(oldSide, newSide, secrecy);
  if (shown === null || shown.before === shown.after) return [`${head}: ********`];
  const { before, after } = shown;
  const values = [before, after].filter((value) => value !== null);
  // Quotes show white space and a final line end.
  if (values.every((value) => !value.trimEnd().includes('\n')))
    return [`${head}: ${values.map((value) => JSON.stringify(value)).join(' -> ')}`];
  // The bar keeps a line of a value from being read as a command to the CI system.
  return [
    head,
    ...unifiedDiff(before ?? '', after ?? '')
      .split('\n')
      .slice(0, -1)
      .map((line) => `    | ${line}`),
  ];
}
