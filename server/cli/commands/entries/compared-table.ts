/** Shows the rows of a comparison of two namespaces. */
import type { ComparedSide } from '../../../../lib/changes/compare.ts';
import type { ComparedRow } from '../../../../lib/changes/promotion.ts';
import type { Table } from '../../print.ts';
import { MASK } from '../../masking.ts';
import { RESTRICTED } from '../../restricted.ts';
import { preview, textTable } from '../../text-table.ts';

const VALUE_CHARS = 40;

export function tableOf(from: string, to: string, rows: readonly ComparedRow[]): Table {
  return {
    header: ['KEY', 'DIFFERENCE', from, to],
    rows: rows.map((row) => [row.key, differenceText(row, to), valueCell(row, row.left), valueCell(row, row.right)]),
  };
}

/** The table as part of a message. */
export function tableText(from: string, to: string, rows: readonly ComparedRow[]): string {
  const table = tableOf(from, to, rows);
  return textTable(table.header, table.rows).trimEnd();
}

function differenceText({ state, own, renamed }: ComparedRow, to: string): string {
  if (own) return 'environment-specific';
  const label = {
    same: 'same',
    unknown: 'not compared',
    value: 'different',
    type: 'other type',
    'only-left': `missing in ${to}`,
    'only-right': `only in ${to}`,
  }[state];
  return renamed === null ? label : `${label}, perhaps renamed: ${renamed}`;
}

function valueCell({ secret }: ComparedRow, side: ComparedSide | null): string {
  if (side === null) return '';
  const value = side.restricted === true ? RESTRICTED : secret ? MASK : preview(side.value, VALUE_CHARS);
  return side.origin === undefined ? value : `${value} (from ${side.origin})`;
}
