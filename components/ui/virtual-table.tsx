import type { KeyboardEventHandler, ReactElement, ReactNode, RefObject } from 'react';
import { cx } from './cx.ts';
import type { WindowedRows } from './windowed.ts';
import { tableStyle } from './table-style.ts';

export interface VirtualTableProps {
  readonly label: string;
  /** Number of all rows, rendered or not. */
  readonly count: number;
  /** Result of `useWindowedRows` for `scroller`. */
  readonly windowed: WindowedRows;
  readonly scroller: RefObject<HTMLDivElement | null>;
  readonly scrollerClassName?: string | undefined;
  readonly className?: string | undefined;
  readonly onKeyDown: KeyboardEventHandler<HTMLElement>;
  /** Cells of the header row. */
  readonly head: ReactNode;
  /** Renders one row, with a React key. */
  readonly renderRow: (index: number) => ReactNode;
}

/** A long table of rows with equal heights. The document contains only the visible rows. */
export function VirtualTable({
  label,
  count,
  windowed,
  scroller,
  scrollerClassName,
  className,
  onKeyDown,
  head,
  renderRow,
}: VirtualTableProps): ReactElement {
  const { first, end, before, behind } = windowed;
  return (
    <div ref={scroller} className={cx('scroll-thin min-h-0 flex-1 overflow-auto', scrollerClassName)}>
      {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-element-interactions -- it handles the keys that are pressed in the cells */}
      <table onKeyDown={onKeyDown} aria-label={label} aria-rowcount={count + 1} className={cx(tableStyle.table, 'table-fixed', className)}>
        <thead>
          <tr aria-rowindex={1}>{head}</tr>
        </thead>
        <tbody>
          {before === 0 ? null : <tr aria-hidden style={{ height: before }} />}
          {Array.from({ length: end - first }, (_, at) => renderRow(first + at))}
          {behind === 0 ? null : <tr aria-hidden style={{ height: behind }} />}
        </tbody>
      </table>
    </div>
  );
}

export interface SelectCellProps {
  readonly label: string;
  readonly checked: boolean;
  readonly disabled?: boolean | undefined;
  readonly tabIndex: number;
  readonly onFocus: () => void;
  /** `range` is true if Shift was held. */
  readonly onChange: (on: boolean, range: boolean) => void;
}

/** Cell with the checkbox that selects its row. */
export function SelectCell({ label, onChange, ...input }: SelectCellProps): ReactElement {
  return (
    <td className="w-10 border-b border-line/60 p-0">
      {/* The label is above the link or button that covers the row, and large enough for a finger. */}
      <label className="relative z-1 flex h-9 cursor-pointer items-center pl-4">
        <input
          type="checkbox"
          aria-label={label}
          {...input}
          onChange={({ target, nativeEvent }) => onChange(target.checked, nativeEvent instanceof MouseEvent && nativeEvent.shiftKey)}
          className="block accent-accent"
        />
      </label>
    </td>
  );
}
