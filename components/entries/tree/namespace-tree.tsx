'use client';

import { ChevronRight, Folder } from 'lucide-react';
import { Link } from '../../ui/link.tsx';
import { type KeyboardEvent, type ReactElement, type ReactNode, useEffect, useEffectEvent, useRef, useState } from 'react';
import type { Listed } from '../../shell/queries/namespace-lists.ts';
import { paths } from '../../shell/paths.ts';
import { cx } from '../../ui/cx.ts';
import { FilterInput } from '../../ui/field.tsx';
import { useWindowedRows } from '../../ui/windowed.ts';
import type { TreeRow } from './tree-rows.ts';
import { useTree } from './use-tree.ts';
import { LongName } from '../../ui/long-name.tsx';

const ROW_PX = 30;
/** Rows below the selected one, such as its environments, that are scrolled into view with it. */
const REVEALED_BELOW_MAX = 7;

export interface NamespaceTreeProps {
  /** The response for `FIRST_NAMESPACES`. */
  readonly first: Listed;
  readonly selected: string | null;
  readonly onOpen: () => void;
  /** Button beside the filter. */
  readonly action?: ReactNode;
}

/** The namespaces as a tree of links. Up and down move between them, and right and left open and close folders. */
export function NamespaceTree({ first, selected, onOpen, action }: NamespaceTreeProps): ReactElement {
  const [filter, setFilter] = useState('');
  const { rows, toggle, showMore } = useTree(first, selected, filter);
  const scroller = useRef<HTMLDivElement>(null);
  const windowed = useWindowedRows(rows.length, ROW_PX, scroller);

  // The selected row moves while the folders above it load. It is followed until the user works in the tree.
  const isFollowing = useRef(true);
  const selectedAt = rows.findIndex(({ path }) => path === selected);
  const shownBelow = rows.filter(({ path }) => path.startsWith(`${selected}/`)).slice(0, REVEALED_BELOW_MAX).length;
  const reveal = useEffectEvent((index: number, below: number) => {
    if (index === -1 || !isFollowing.current) return;
    windowed.scrollTo(index + below);
    windowed.scrollTo(index);
  });
  const hasFilter = filter !== '';
  useEffect(() => {
    isFollowing.current = !hasFilter && selected !== null;
  }, [selected, hasFilter]);
  const { isMeasured } = windowed;
  useEffect(() => {
    if (isMeasured && !hasFilter) reveal(selectedAt, shownBelow);
  }, [selectedAt, shownBelow, hasFilter, isMeasured]);
  const stopFollowing = (): void => {
    isFollowing.current = false;
  };

  const focusRow = (index: number): void => {
    if (rows[index] !== undefined) windowed.focus(index);
  };

  const onKeyDown = (event: KeyboardEvent<HTMLElement>): void => {
    const at = Number((event.target as HTMLElement).closest('[data-row]')?.getAttribute('data-row') ?? Number.NaN);
    const row = rows[at];
    if (row === undefined) return;
    const moves: Record<string, () => void> = {
      ArrowDown: () => focusRow(at + 1),
      ArrowUp: () => focusRow(at - 1),
      Home: () => focusRow(0),
      End: () => focusRow(rows.length - 1),
      ArrowRight: () => (row.hasChildren && !row.open ? toggle(row.path, true) : focusRow(at + 1)),
      ArrowLeft: () =>
        row.open ? toggle(row.path, false) : focusRow(rows.findLastIndex((above, index) => index < at && above.depth < row.depth)),
    };
    const move = moves[event.key];
    if (move === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    move();
  };

  return (
    <div className="flex min-h-0 flex-1 flex-col">
      <div className="flex gap-2 p-3 pb-2">
        <FilterInput label="Filter namespaces" value={filter} onChange={(event) => setFilter(event.target.value)} />
        {action}
      </div>
      <nav aria-label="Namespaces" className="flex min-h-0 flex-1 flex-col">
        <div
          ref={scroller}
          onWheelCapture={stopFollowing}
          onPointerDownCapture={stopFollowing}
          onKeyDownCapture={stopFollowing}
          className="scroll-thin min-h-0 flex-1 overflow-auto px-2 pb-3"
        >
          {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-element-interactions -- it handles the keys that are pressed in the links inside */}
          <ul onKeyDown={onKeyDown}>
            <Spacer px={windowed.before} />
            {rows.slice(windowed.first, windowed.end).map((row, offset) =>
              row.kind !== 'namespace' && row.kind !== 'folder' ? (
                <GapLine
                  key={`${row.path}/`}
                  row={row}
                  index={windowed.first + offset}
                  onMore={() => {
                    focusRow(windowed.first + offset - 1);
                    showMore(row.path);
                  }}
                />
              ) : (
                <TreeLine
                  key={row.path}
                  row={row}
                  index={windowed.first + offset}
                  selected={row.path === selected}
                  onToggle={toggle}
                  onOpen={onOpen}
                />
              ),
            )}
            <Spacer px={windowed.behind} />
          </ul>
          {rows.length === 0 && hasFilter ? <p className="px-2 py-3 text-sm text-ink-faint">No namespace matches “{filter}”.</p> : null}
        </div>
      </nav>
    </div>
  );
}

function Spacer({ px }: { readonly px: number }): ReactElement | null {
  return px === 0 ? null : <li aria-hidden style={{ height: px }} />;
}

/** Classes that indent a row by its depth. Style attributes are not allowed in the first render. */
const indents = ['pl-1', 'pl-4', 'pl-7', 'pl-10', 'pl-13', 'pl-16', 'pl-19', 'pl-22'] as const;

function GapLine({ row, index, onMore }: Pick<TreeLineProps, 'row' | 'index'> & { readonly onMore: () => void }): ReactElement {
  return (
    <li data-row={index} className={cx('flex h-[30px] items-center text-sm', indents[Math.min(row.depth, indents.length - 1)])}>
      {row.kind === 'more' ? (
        <button data-main type="button" onClick={onMore} className="ml-6 h-full rounded-sm px-1 text-accent hover:underline">
          More namespaces
        </button>
      ) : (
        <span data-main tabIndex={-1} className="ml-6 px-1 text-ink-faint">
          {row.kind === 'loading' ? 'Loading' : 'Could not be loaded'}
        </span>
      )}
    </li>
  );
}

interface TreeLineProps {
  readonly row: TreeRow;
  readonly index: number;
  readonly selected: boolean;
  readonly onToggle: (path: string, open: boolean) => void;
  readonly onOpen: () => void;
}

function TreeLine({ row, index, selected, onToggle, onOpen }: TreeLineProps): ReactElement {
  const isFolder = row.kind === 'folder';
  return (
    <li
      data-row={index}
      className={cx(
        'flex h-[30px] items-center rounded-md',
        indents[Math.min(row.depth, indents.length - 1)],
        selected ? 'bg-accent-wash' : 'hover:bg-ink/5',
      )}
    >
      {row.hasChildren ? (
        <button
          type="button"
          tabIndex={-1}
          onClick={() => onToggle(row.path, !row.open)}
          aria-label={row.open ? `Close ${row.label}` : `Open ${row.label}`}
          aria-expanded={row.open}
          className="flex size-6 shrink-0 items-center justify-center rounded-sm text-ink-faint hover:text-ink"
        >
          <ChevronRight className={cx('size-3.5 transition-transform', row.open && 'rotate-90')} aria-hidden />
        </button>
      ) : (
        <span className="w-6 shrink-0" />
      )}
      <Link
        data-main
        href={isFolder ? paths.service(row.path) : paths.namespace(row.path)}
        title={isFolder ? undefined : row.path}
        aria-label={row.label}
        aria-current={selected ? 'page' : undefined}
        onClick={onOpen}
        className={cx(
          'flex h-full min-w-0 flex-1 items-center gap-2 rounded-sm px-1 text-sm',
          (isFolder || selected) && 'font-medium',
          selected && 'text-accent',
        )}
      >
        <Folder className={cx('size-3.5 shrink-0 text-ink-faint', !isFolder && 'invisible')} aria-hidden />
        <LongName name={row.label} />
      </Link>
    </li>
  );
}
