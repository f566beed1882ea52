/** Formats resolved values before and after a change. */
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import { printable } from '../text-table.ts';
import type { LinkedEntry } from '../../../lib/contract/resolved-masking.ts';
import type { Preview, ResolvedRow } from './preview.ts';
import { shownValues, typesText, valueLines } from './value-lines.ts';

const NAMES_SHOWN_MAX = 10;
const SIGNS = { added: '+', changed: '~', removed: '-', same: '=' } as const;

/** The source of an inherited entry; null for an own one. */
function originOf({ namespaces }: ResolvedRow, { namespace }: LinkedEntry): string | null {
  return namespace === namespaces[0] ? null : namespace;
}

function rowLines(row: ResolvedRow): readonly string[] {
  const { key, effect, before, after, secrecy } = row;
  const origins = new Set([before, after].flatMap((entry) => (entry === null ? [] : (originOf(row, entry) ?? 'own'))));
  const head = `  ${SIGNS[effect]} ${key} (${typesText(before, after)}, ${origins.size === 1 ? 'from ' : ''}${[...origins].join(' -> ')})`;
  if (before?.value === undefined || before.value !== after?.value) return valueLines(head, before, after, secrecy);
  return before.value.trimEnd().includes('\n') ? [head] : valueLines(head, null, after, secrecy);
}

/** One block for each set of consumers; none if all just get what the diff of their source shows. */
export function resolvedBlocks(rows: readonly ResolvedRow[]): readonly (readonly string[])[] {
  const shown = rows.every(({ followsSource }) => followsSource) ? [] : rows;
  return Array.from(
    groupBy(shown, ({ namespaces }) => namespaces.join(' ')),
    ([names, group]) => [`Resolved in ${joinTruncated(names.split(' '), NAMES_SHOWN_MAX)}`, ...group.flatMap(rowLines)],
  );
}

/** For a command that changes one namespace. */
export function previewLines({ rows, notes }: Preview): readonly string[] {
  return [...resolvedBlocks(rows).flat(), ...notes.map(({ text }) => text)];
}

export function previewText(preview: Preview): string {
  return previewLines(preview)
    .map((line) => `${printable(line)}\n`)
    .join('');
}

/** For `--output json` and `yaml`; undefined if no inherited value is involved. Secret values are left out. */
export function resolvedData(rows: readonly ResolvedRow[] = []): readonly object[] | undefined {
  const data = rows.map((row) => {
    const { namespaces, key, effect, before, after, secrecy } = row;
    const values = secrecy === 'none' ? shownValues(before, after, secrecy) : null;
    const sideOf = (entry: LinkedEntry | null, value: string | null | undefined): object | null =>
      entry && { origin: originOf(row, entry), type: entry.type, value };
    return {
      namespaces,
      key,
      effect,
      secret: secrecy !== 'none',
      before: sideOf(before, values?.before),
      after: sideOf(after, values?.after),
    };
  });
  return data.length === 0 ? undefined : data;
}
