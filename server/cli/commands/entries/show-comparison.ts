/** Shows a comparison of two namespaces like a plan: as the changes that would make the second equal to the first. */
import type { ComparedSide } from '../../../../lib/changes/compare.ts';
import { type ComparedRow, secrecyOfRow } from '../../../../lib/changes/promotion.ts';
import { maskedHints } from '../../../../lib/values/masked-hints.ts';
import { typesText, valueLines } from '../../plan/value-lines.ts';
import { printable } from '../../text-table.ts';
import type { Comparison } from './read-comparison.ts';

type Names = Pick<Comparison, 'from' | 'to'>;

export const SIGNS = { same: '=', unknown: '?', value: '~', type: '~', 'only-left': '+', 'only-right': '-' } as const;

function marksOf({ from, to }: Names, row: ComparedRow): readonly string[] {
  const { state, isMarkedOwn, renamed, left, right } = row;
  const isHidden = state !== 'same' && left !== null && left.restricted !== true && secrecyOfRow(row) === 'whole';
  return [
    typesText(right, left),
    isMarkedOwn ? 'environment-specific' : [],
    left?.restricted === true || right?.restricted === true ? 'restricted' : [],
    state === 'unknown' ? 'not compared' : [],
    right?.origin === undefined ? [] : `${to} inherits from ${right.origin}`,
    left?.origin === undefined ? [] : `${from} inherits from ${left.origin}`,
    renamed === null ? [] : `perhaps renamed: ${renamed}`,
    isHidden ? maskedHints(left) : [],
  ].flat();
}

function rowLines(names: Names, row: ComparedRow): readonly string[] {
  const { key, state, left, right } = row;
  const [head, secrecy] = [`  ${SIGNS[state]} ${key} (${marksOf(names, row).join(', ')})`, secrecyOfRow(row)];
  if (secrecy === 'whole' || left === null || left.value !== right?.value) return valueLines(head, right, left, secrecy);
  return left.value.trimEnd().includes('\n') ? [head] : valueLines(head, null, left, secrecy);
}

export function rowsText(names: Names, rows: readonly ComparedRow[]): string {
  return rows
    .flatMap((row) => rowLines(names, row))
    .map((line) => `${printable(line)}\n`)
    .join('');
}

/** Says in which direction the rows read. */
export function headingText({ from, to }: Names): string {
  return `To match ${from}, ${to} would change:\n`;
}

export function comparisonText(names: Names, rows: readonly ComparedRow[]): string {
  const heading = rows.every(({ state }) => state === 'same') ? `${names.from} and ${names.to} are the same\n` : headingText(names);
  return heading + rowsText(names, rows);
}

/** JSON and YAML have no values. */
export async function printComparison(comparison: Comparison, rows: readonly ComparedRow[]): Promise<void> {
  await comparison.connection.print(rows.map(rowData), () => comparisonText(comparison, rows));
}

function sideData(side: ComparedSide | null): unknown {
  if (side === null) return null;
  const { type, revision, version, updatedAt, updatedBy, origin } = side;
  return { type, revision, version, updatedAt, updatedBy, origin };
}

function rowData({ key, state, own, left, right, renamed }: ComparedRow): unknown {
  return { key, state, own, renamed, from: sideData(left), to: sideData(right) };
}
