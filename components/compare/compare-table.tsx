'use client';

import type { ReactElement } from 'react';
import type { ComparedSide } from '../../lib/changes/compare.ts';
import { EnvironmentBadge } from '../policies/environment.tsx';
import { PlainValue } from '../entries/plain-value.tsx';
import { MASK } from '../policies/secret-masking.tsx';
import { cx } from '../ui/cx.ts';
import { type Selection, useRowKeys } from '../ui/row-keys.ts';
import { SelectCell, VirtualTable } from '../ui/virtual-table.tsx';
import { type ComparedRow, isPromotable } from '../../lib/changes/promotion.ts';
import { type Sides, isInSelectAll, stateText, renamedHint } from './sides.ts';
import { StateTag } from './state-tag.tsx';
import { RestrictedTag } from '../restricted/restricted-tag.tsx';
import { Origin } from '../inheritance/origin.tsx';
import { tableStyle } from '../ui/table-style.ts';

const HEIGHTS = { rowPx: 36, headPx: 41 };

const head = cx('sticky top-0 z-10 h-10 text-left', tableStyle.head);

export interface CompareTableProps {
  readonly sides: Sides;
  readonly rows: readonly ComparedRow[];
  /** Selected keys; null if no values can be copied. */
  readonly chosen: ReadonlySet<string> | null;
  readonly onChoose: (keys: readonly string[], on: boolean) => void;
  readonly onOpen: (key: string) => void;
}

/**
 * Table that compares two sides key by key. Arrows move between rows, Enter shows the difference, `x` selects a row, and Shift selects all
 * rows in between.
 */
export function CompareTable({ sides, rows, chosen, onChoose, onOpen }: CompareTableProps): ReactElement {
  const selection = chosen === null ? undefined : { chosen, onChoose };
  const { tabbable, onFocus, choose, ...table } = useRowKeys(rows, { ...HEIGHTS, selection, isSelectable: isPromotable });

  return (
    <VirtualTable
      label="Comparison"
      {...table}
      head={
        <>
          {chosen === null ? null : <ChooseAll sides={sides} rows={rows} chosen={chosen} onChoose={onChoose} />}
          <th scope="col" className={cx(head, 'w-[32%] md:w-[28%]')}>
            Key
          </th>
          {(['from', 'to'] as const).map((side) => (
            <th key={side} scope="col" className={head}>
              <span className="flex min-w-0 items-center gap-2 max-md:*:not-first:hidden">
                <span className="truncate font-mono" title={sides[side]}>
                  {sides.names[side]}
                </span>
                {sides.kind === 'times' ? null : <EnvironmentBadge namespace={sides[side]} />}
              </span>
            </th>
          ))}
          <th scope="col" className={cx(head, 'w-44 max-md:w-10')}>
            <span className="max-md:sr-only">Difference</span>
          </th>
        </>
      }
      renderRow={(index) => {
        const row = rows[index];
        return (
          row && (
            <Line
              key={row.key}
              row={row}
              sides={sides}
              index={index}
              chosen={chosen === null ? null : chosen.has(row.key)}
              tabIndex={index === tabbable ? 0 : -1}
              onFocus={() => onFocus(index)}
              onChoose={choose}
              onOpen={onOpen}
            />
          )
        );
      }}
    />
  );
}

/** Checkbox that selects all visible differences. `isInSelectAll` says which it leaves out. */
function ChooseAll({ sides, rows, chosen, onChoose }: Pick<CompareTableProps, 'sides' | 'rows'> & Selection): ReactElement {
  const selectableKeys = rows.filter((row) => isInSelectAll(row, sides)).map(({ key }) => key);
  const isAllChosen = selectableKeys.length > 0 && selectableKeys.every((key) => chosen.has(key));
  return (
    <th scope="col" className={cx(head, 'w-10')}>
      <input
        type="checkbox"
        aria-label="Select all differences shown"
        checked={isAllChosen}
        disabled={selectableKeys.length === 0}
        ref={(box) => {
          if (box !== null) box.indeterminate = chosen.size > 0 && !isAllChosen;
        }}
        onChange={() => onChoose(isAllChosen ? [...chosen] : selectableKeys, !isAllChosen)}
        className="block accent-accent"
      />
    </th>
  );
}

interface LineProps {
  readonly row: ComparedRow;
  readonly sides: Sides;
  readonly index: number;
  readonly chosen: boolean | null;
  readonly tabIndex: number;
  readonly onFocus: () => void;
  readonly onChoose: (index: number, on: boolean, range: boolean) => void;
  readonly onOpen: (key: string) => void;
}

function Line({ row, sides, index, chosen, tabIndex, onFocus, onChoose, onOpen }: LineProps): ReactElement {
  const cell = cx('h-9 truncate', tableStyle.cell);
  return (
    <tr
      data-row={index}
      aria-rowindex={index + 2}
      className={cx('relative', chosen === true ? 'bg-accent-wash' : 'focus-within:bg-ink/5 hover:bg-ink/4')}
    >
      {chosen === null ? null : (
        <SelectCell
          label={`Select ${row.key}`}
          checked={chosen}
          disabled={!isPromotable(row)}
          tabIndex={tabIndex}
          onFocus={onFocus}
          onChange={(on, range) => onChoose(index, on, range)}
        />
      )}
      <td className={cell} title={row.key}>
        <button
          type="button"
          data-main
          tabIndex={tabIndex}
          onFocus={onFocus}
          onClick={() => onOpen(row.key)}
          aria-label={`${row.key}: ${stateText(row, sides)}`}
          className="block max-w-full truncate max-md:max-h-8 max-md:text-xs max-md:leading-4 max-md:break-all max-md:whitespace-normal text-left font-mono text-[0.8125rem] after:absolute after:inset-0 focus-visible:outline-none focus-visible:after:rounded-sm focus-visible:after:outline-2 focus-visible:after:-outline-offset-2 focus-visible:after:outline-accent"
        >
          {row.key}
        </button>
      </td>
      {[row.left, row.right].map((side, at) => (
        <td key={at} className={cell}>
          <span className="flex items-center justify-between gap-3 max-md:*:not-first:hidden">
            <Value side={side} secret={row.secret} />
            {at === 1 && row.isMarkedOwn && !row.own ? <span className="truncate text-xs text-ink-soft">environment-specific</span> : null}
            {side?.origin === undefined ? null : (
              <Origin consumer={at === 0 ? sides.from : sides.to} entry={{ namespace: side.origin, key: row.key }} tabIndex={tabIndex} />
            )}
          </span>
        </td>
      ))}
      <td className={cx(cell, 'max-md:[&_svg+span]:sr-only')} title={row.renamed === null ? undefined : renamedHint(row.renamed)}>
        <StateTag row={row} sides={sides} />
      </td>
    </tr>
  );
}

function Value({ side, secret }: { readonly side: ComparedSide | null; readonly secret: boolean }): ReactElement {
  if (side === null) return <span className="text-xs text-ink-faint">missing</span>;
  if (side.restricted === true) return <RestrictedTag />;
  return secret ? <span className="text-xs text-ink-faint">{MASK}</span> : <PlainValue value={side.value} type={side.type} />;
}
