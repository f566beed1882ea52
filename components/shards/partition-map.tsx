'use client';

import { type KeyboardEvent, type MouseEvent, type ReactElement, useRef, useState } from 'react';
import { cx } from '../ui/cx.ts';
import type { Mark } from './marks.ts';
import { PARTITIONS, formatHex } from './ranges.ts';

const COLUMNS = 16;
const ROWS = PARTITIONS / COLUMNS;

export interface PartitionMapProps {
  /** Group to which each partition is routed. */
  readonly partitions: readonly string[];
  /** Group that still has the data of a partition, while a move has not taken it to the group to which it is routed. */
  readonly movingFrom: ReadonlyMap<number, string>;
  readonly marks: ReadonlyMap<string, Mark>;
  /** Partition that the user has searched for; null if there is none. */
  readonly found: number | null;
  /** Selected partitions, with a function that changes them; null if none can be selected. */
  readonly picking: { readonly picked: ReadonlySet<number>; readonly onPick: (picked: ReadonlySet<number>) => void } | null;
}

const KEY_STEPS: Readonly<Record<string, number>> = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -COLUMNS, ArrowDown: COLUMNS };

/**
 * Map of the partitions, with one square for each value of the first byte of the hash. Its upper half determines the row, and its lower
 * half the column. One cell is in the tab order. Arrows, Home and End move between cells, Space selects a cell, and Shift selects a range.
 */
export function PartitionMap({ partitions, movingFrom, marks, found, picking }: PartitionMapProps): ReactElement {
  const grid = useRef<HTMLTableElement>(null);
  const [active, setActive] = useState(0);
  const [hovered, setHovered] = useState<number | null>(null);
  const [anchor, setAnchor] = useState(0);

  const labelOf = (partition: number): string => {
    const [group = '', from] = [partitions[partition], movingFrom.get(partition)];
    return from === undefined || from === group
      ? `Partition ${partition}, ${formatHex(partition)}: ${group}`
      : `Partition ${partition}, ${formatHex(partition)}: moving from ${from} to ${group}`;
  };
  const pick = (partition: number, extend: boolean): void => {
    if (picking === null) return;
    const next = new Set(picking.picked);
    if (extend) {
      for (let each = Math.min(anchor, partition); each <= Math.max(anchor, partition); each += 1) next.add(each);
    } else if (!next.delete(partition)) next.add(partition);
    if (!extend) setAnchor(partition);
    picking.onPick(next);
  };
  const onKeyDown = (event: KeyboardEvent<HTMLElement>): void => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    if (event.key === ' ' || event.key === 'Enter') {
      event.preventDefault();
      pick(active, event.shiftKey);
      return;
    }
    const step = KEY_STEPS[event.key];
    const target = event.key === 'Home' ? 0 : event.key === 'End' ? PARTITIONS - 1 : step === undefined ? null : active + step;
    if (target === null) return;
    event.preventDefault();
    if (target < 0 || target >= PARTITIONS) return;
    setActive(target);
    grid.current?.querySelector<HTMLElement>(`[data-partition="${target}"]`)?.focus();
    if (event.shiftKey) pick(target, true);
  };
  const onClick = (event: MouseEvent<HTMLElement>): void => {
    const partition = partitionAt(event);
    if (partition === null) return;
    setActive(partition);
    pick(partition, event.shiftKey);
  };

  return (
    <div className="min-w-0">
      <table
        ref={grid}
        // oxlint-disable-next-line jsx-a11y/no-noninteractive-element-to-interactive-role -- arrow keys move between its cells
        role="grid"
        aria-label="The 256 partitions and their groups"
        aria-multiselectable={picking === null ? undefined : true}
        onKeyDown={onKeyDown}
        onClick={onClick}
        onMouseOver={(event) => setHovered(partitionAt(event))}
        onFocus={(event) => setHovered(partitionAt(event))}
        onMouseLeave={() => setHovered(null)}
        className="w-full table-fixed border-separate border-spacing-px select-none sm:border-spacing-0.5"
      >
        <tbody>
          {Array.from({ length: ROWS }, (_, row) => (
            <tr key={row}>
              {Array.from({ length: COLUMNS }, (_column, column) => {
                const partition = row * COLUMNS + column;
                return (
                  <Cell
                    key={partition}
                    partition={partition}
                    label={labelOf(partition)}
                    mark={marks.get(partitions[partition] ?? '')}
                    from={movingFrom.has(partition) ? marks.get(movingFrom.get(partition) ?? '') : undefined}
                    active={partition === active}
                    found={partition === found}
                    picked={picking === null ? null : picking.picked.has(partition)}
                  />
                );
              })}
            </tr>
          ))}
        </tbody>
      </table>
      <p aria-hidden className="tnum mt-2 min-h-5 text-xs text-ink-soft">
        {hovered === null ? 'Point at a partition to see its group.' : labelOf(hovered)}
      </p>
    </div>
  );
}

function partitionAt({ target }: Pick<MouseEvent<HTMLElement>, 'target'>): number | null {
  const cell = target instanceof HTMLElement ? target.closest<HTMLElement>('[data-partition]') : null;
  return cell === null ? null : Number(cell.dataset['partition']);
}

interface CellProps {
  readonly partition: number;
  readonly label: string;
  readonly mark: Mark | undefined;
  /** Mark of the group that still has the data. */
  readonly from: Mark | undefined;
  readonly active: boolean;
  readonly found: boolean;
  /** Whether the partition is selected; null if none can be selected. */
  readonly picked: boolean | null;
}

function Cell({ partition, label, mark, from, active, found, picked }: CellProps): ReactElement {
  return (
    <td
      data-partition={partition}
      tabIndex={active ? 0 : -1}
      aria-label={label}
      aria-selected={picked ?? undefined}
      className={cx(
        'relative h-5.5 overflow-hidden rounded-[3px] p-0 text-center align-middle font-mono text-2xs leading-none font-medium text-ink focus-visible:z-10 focus-visible:outline-offset-0 sm:h-6',
        mark?.colour ?? 'bg-sunken',
        picked !== null && 'cursor-pointer hover:outline hover:outline-line-strong',
        found && 'z-10 outline-2 outline-offset-1 outline-accent outline-solid',
      )}
    >
      {from === undefined ? null : (
        <span aria-hidden className={cx('absolute inset-0 [clip-path:polygon(0_0,100%_0,0_100%)]', from.colour)} />
      )}
      <span aria-hidden className={cx('relative', picked === true && 'rounded-[2px] bg-ink px-0.5 py-px text-surface sm:px-1')}>
        {mark?.letter}
        {from === undefined ? '' : '·'}
      </span>
    </td>
  );
}
