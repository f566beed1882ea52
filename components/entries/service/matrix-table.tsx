'use client';

import { ArrowRight, ChevronRight, EqualNot, GitPullRequest, Lock, Pin, TriangleAlert } from 'lucide-react';
import { type KeyboardEvent, type ReactElement, type ReactNode, useEffect, useLayoutEffect, useMemo, useRef, useState } from 'react';
import type { ComparedRow } from '../../../lib/contract/schemas/compare.ts';
import { MATRIX_STEP, type Matrix } from '../queries/matrix.ts';
import { EnvironmentBadge, useNeedsApproval } from '../../policies/environment.tsx';
import { leafOf, promotionTarget } from '../../../lib/contract/stages.ts';
import { TYPE_LABELS } from '../labels.ts';
import { SecretsAmong } from '../../policies/secret-masking.tsx';
import type { CellEditing, CellValue, ValueCellProps } from '../table/cell.ts';
import { ValueCell } from '../table/value-cell.tsx';
import { PendingChange, type Proposals, useProposals } from '../table/proposals.tsx';
import { paths } from '../../shell/paths.ts';
import { buttonStyle } from '../../ui/button.tsx';
import { cx } from '../../ui/cx.ts';
import { Link } from '../../ui/link.tsx';
import { SkeletonLines } from '../../ui/skeleton.tsx';
import { VirtualTable } from '../../ui/virtual-table.tsx';
import { useWindowedRows } from '../../ui/windowed.ts';
import { LongName } from '../../ui/long-name.tsx';
import { useHydrated } from '../../ui/use-hydrated.ts';
import { useMinWidth } from '../../ui/use-min-width.ts';
import { RowMenu } from '../table/row-menu.tsx';
import { oneLine } from '../one-line.ts';
import { distinctStart, majorityOf } from './distinct-start.ts';
import { useInherited } from '../../inheritance/inherited.tsx';
import { editId } from '../../../lib/changes/edit.ts';
import { previewOf } from '../../../lib/contract/preview.ts';
import { ReadOnlyLock } from '../table/read-only-lock.tsx';
import { WrappedValue } from './wrapped-value.tsx';

const ROW_PX = 44;
const HEAD_PX = 40;
/** Tailwind's `sm`, below which one environment is shown. */
const ALL_COLUMNS_WIDTH = '40rem';
/** Minimum width of the table by its number of environments. Narrower screens scroll it sideways. */
const WIDTHS = ['', '', 'sm:min-w-lg', 'sm:min-w-2xl', 'sm:min-w-4xl', 'sm:min-w-5xl', 'sm:min-w-272'] as const;
/** Rows and columns by which each navigation key moves the focus. */
const MOVES: Readonly<Record<string, readonly [number, number]>> = {
  ArrowDown: [1, 0],
  ArrowUp: [-1, 0],
  ArrowRight: [0, 1],
  ArrowLeft: [0, -1],
  PageDown: [10, 0],
  PageUp: [-10, 0],
  End: [Infinity, 0],
  Home: [-Infinity, 0],
};
/** A narrow cell shows its link only to the keyboard. Its menu has the link too. */
const NARROW_LINK = '@max-[13rem]/cell:not-focus:sr-only';
const HEAD = 'sticky top-0 h-10 border-b bg-sunken px-3 text-left text-xs font-medium text-ink-soft';

export interface MatrixTableProps {
  readonly service: string;
  readonly environments: readonly string[];
  readonly matrix: Matrix;
  /** The only environment that a phone shows. */
  readonly phoneColumn: string | undefined;
  readonly editing: CellEditing;
  readonly canWrite: (namespace: string) => boolean;
  readonly renderActions: (key: string, cells: readonly CellValue[], tabIndex: number) => ReactNode;
  /** Asks for the window of rows that the screen needs. */
  readonly onOffset: (offset: number) => void;
}

/** Keys down, environments across. Only visible rows are rendered. Arrows, Home, End and Page keys move between cells. */
export function MatrixTable(props: MatrixTableProps): ReactElement {
  const {
    service,
    matrix: {
      offset,
      data: { namespaces, items, total },
    },
    onOffset,
  } = props;
  const proposals = useProposals();
  const scroller = useRef<HTMLDivElement>(null);
  const windowed = useWindowedRows(total, ROW_PX, scroller, HEAD_PX);
  const { first, end, scrollTo } = windowed;
  const [cursor, setCursor] = useState({ row: 0, column: 0 });
  const listedValues = useMemo(
    () => items.flatMap(({ key, cells }) => cells.map(({ preview }, at) => ({ namespace: namespaces[at] ?? '', key, value: preview }))),
    [items, namespaces],
  );
  const isFocusPending = useRef(false);
  const neededOffset = Math.floor(first / MATRIX_STEP) * MATRIX_STEP;
  useEffect(() => onOffset(neededOffset), [neededOffset, onOffset]);
  // The row that the keyboard moves the focus to may have to be loaded first.
  useLayoutEffect(() => {
    const cell = isFocusPending.current
      ? scroller.current?.querySelector<HTMLTableRowElement>(`[data-row="${cursor.row}"]`)?.cells[cursor.column]
      : undefined;
    if (cell === undefined) return;
    isFocusPending.current = false;
    (cell.querySelector<HTMLElement>('button, select, a') ?? cell).focus();
  });

  const onKeyDown = (event: KeyboardEvent): void => {
    const target = event.target as HTMLElement;
    if (
      event.ctrlKey ||
      event.metaKey ||
      event.altKey ||
      !event.currentTarget.contains(target) ||
      target.matches('textarea, [aria-haspopup], thead *')
    )
      return;
    const [down, right] = MOVES[event.key] ?? [];
    if (down === undefined || right === undefined) return;
    event.preventDefault();
    const row = Math.max(0, Math.min(total - 1, cursor.row + down));
    isFocusPending.current = true;
    scrollTo(row);
    setCursor({ row, column: Math.max(0, Math.min(namespaces.length, cursor.column + right)) });
  };
  const tabbableRow = cursor.row >= first && cursor.row < end ? cursor.row : first;
  return (
    <SecretsAmong entries={listedValues}>
      <VirtualTable
        label={`Keys of ${service}`}
        count={total}
        className={WIDTHS[namespaces.length]}
        scrollerClassName="relative isolate scroll-pl-52 [overflow-anchor:none]"
        windowed={windowed}
        scroller={scroller}
        onKeyDown={onKeyDown}
        head={
          <>
            <th scope="col" className={cx(HEAD, 'left-0 z-20 w-48 pl-4 sm:w-52', namespaces.length > 4 ? 'lg:w-60' : 'lg:w-64')}>
              Key
            </th>
            {namespaces.map((namespace, at) => (
              <ColumnHead key={namespace} {...props} namespace={namespace} neighbour={namespaces[at + 1]} />
            ))}
          </>
        }
        renderRow={(index) => {
          const row = items[index - offset];
          if (row === undefined)
            return (
              <tr key={`/${index}`} aria-hidden>
                <td colSpan={namespaces.length + 1} className="h-11 border-b border-line/60 px-4">
                  <SkeletonLines lines={1} />
                </td>
              </tr>
            );
          return (
            <MatrixRow
              key={row.key}
              {...props}
              proposals={proposals}
              row={row}
              index={index}
              tabIndex={index === tabbableRow ? 0 : -1}
              onFocus={(column) => setCursor({ row: index, column })}
            />
          );
        }}
      />
    </SecretsAmong>
  );
}

function ColumnHead({
  namespace,
  neighbour,
  environments,
  canWrite,
  phoneColumn,
}: MatrixTableProps & { readonly namespace: string; readonly neighbour: string | undefined }): ReactElement {
  const needsApproval = useNeedsApproval([namespace])(namespace);
  const next = promotionTarget(namespace, environments);
  const promoteLabel = `Promote ${leafOf(namespace)} to ${leafOf(next ?? '')}`;
  return (
    <th scope="col" className={cx(HEAD, 'z-10 border-l pr-1', namespace !== phoneColumn && 'max-sm:hidden')}>
      <span className="flex @container items-center gap-2">
        <Link href={paths.namespace(namespace)} className="truncate text-sm font-semibold text-ink hover:text-accent hover:underline">
          {leafOf(namespace)}
        </Link>
        <EnvironmentBadge
          namespace={namespace}
          className="sm:@max-[12rem]:size-2.5 sm:@max-[12rem]:overflow-hidden sm:@max-[12rem]:bg-(--env) sm:@max-[12rem]:px-0 sm:@max-[12rem]:text-[0px]"
        />
        {needsApproval ? <StatusIcon Icon={GitPullRequest} label="Changes need approval" /> : null}
        {canWrite(namespace) ? null : <ReadOnlyLock namespace={namespace} isCompact />}
        {next === undefined || !canWrite(next) ? null : (
          <Link
            href={paths.compare(namespace, next)}
            aria-label={promoteLabel}
            title={promoteLabel}
            className={cx(buttonStyle({ variant: 'quiet', size: 'sm' }), 'ml-auto', next !== neighbour && '@max-[11rem]:hidden')}
          >
            {/* A bare arrow would point at the wrong column. */}
            {next === neighbour ? <span className="@max-[13rem]:hidden">Promote</span> : `To ${leafOf(next)}`}
            <ArrowRight aria-hidden />
          </Link>
        )}
      </span>
    </th>
  );
}

function StatusIcon({
  Icon,
  label,
  warns = false,
}: {
  readonly Icon: typeof Pin;
  readonly label: string;
  readonly warns?: boolean;
}): ReactElement {
  return (
    <span title={label} className={cx('shrink-0', warns ? 'text-warn' : 'text-ink-faint')}>
      <Icon className="size-3.5" aria-hidden />
      <span className="sr-only">{label}</span>
    </span>
  );
}

interface MatrixRowProps extends MatrixTableProps {
  readonly proposals: Proposals;
  readonly row: ComparedRow;
  readonly index: number;
  readonly tabIndex: number;
  readonly onFocus: (column: number) => void;
}

function MatrixRow(props: MatrixRowProps): ReactElement {
  const { matrix, editing, canWrite, phoneColumn, proposals, renderActions, row, index, tabIndex, onFocus } = props;
  const { key, state, own } = row;
  const offered = useInherited().entries;
  const usualType = row.cells.find(({ type }) => type !== null)?.type ?? 'text';
  const description = row.cells.flatMap((cell) => cell.description ?? cell.inherited?.description ?? []).at(-1);
  const cells = row.cells.map(({ type, version, preview = '', truncated = true, restricted, required, inherited }, at): CellValue => ({
    namespace: matrix.data.namespaces[at] ?? '',
    key,
    type: type ?? inherited?.type ?? usualType,
    stored: type === null || version === null ? null : { value: preview, type, version, restricted },
    truncated: type !== null && truncated,
    required,
    isOffered: inherited !== undefined,
  }));
  const contents = cells.map((cell) => cell.stored ?? offered.get(editId(cell)));
  const lines = contents.flatMap((content) => (content === undefined ? [] : oneLine(previewOf(content.value ?? ''), content.type)));
  const shorten = (line: string, isWhole: boolean): ReactElement => (
    <WrappedValue line={line} distinctAt={isWhole ? distinctStart(line, lines) : 0} />
  );
  const wholeValues = contents.map((content, at) =>
    content?.restricted === true || cells[at]?.truncated === true ? undefined : content?.value,
  );
  const usualValue = state === 'different' && !own ? majorityOf(wholeValues) : undefined;
  return (
    <tr data-row={index} aria-rowindex={index + 2} className="bg-surface hover:bg-ground">
      <th
        scope="row"
        onFocus={() => onFocus(0)}
        className="sticky left-0 z-5 h-11 border-b border-line/60 bg-inherit pr-1 pl-4 text-left font-normal"
      >
        <span className="flex items-center gap-1.5">
          <KeyLink entryKey={key} description={description} cells={cells} phoneColumn={phoneColumn} tabIndex={tabIndex} />
          {state === 'type' ? (
            <StatusIcon Icon={TriangleAlert} label="Types differ" warns />
          ) : own ? (
            <StatusIcon Icon={Pin} label="Environment-specific" />
          ) : state === 'different' ? (
            <StatusIcon Icon={EqualNot} label="Values differ" />
          ) : state === 'unknown' && row.cells.some((cell) => (cell.restricted ?? cell.inherited?.restricted) === true) ? (
            <StatusIcon Icon={Lock} label="Not compared" />
          ) : null}
          {renderActions(key, cells, tabIndex)}
        </span>
      </th>
      {cells.map((cell, at) => {
        const name = `${key} in ${leafOf(cell.namespace)}`;
        const { changedBy = null, renamed = null } = row.cells[at] ?? {};
        const missingReason =
          cell.stored !== null || cell.isOffered === true
            ? undefined
            : renamed !== null
              ? `Same value as ${renamed}`
              : changedBy === null
                ? undefined
                : `Deleted by ${changedBy}`;
        const isOutlier = usualValue !== undefined && (wholeValues[at] ?? usualValue) !== usualValue;
        const requests = proposals(cell, cell.stored !== null);
        return (
          <td
            key={cell.namespace}
            onFocus={() => onFocus(at + 1)}
            title={isOutlier ? 'Differs from most environments' : missingReason}
            className={cx(
              'group border-b border-l border-line/60 pr-2 pl-3',
              isOutlier && 'bg-ink/5',
              cell.namespace !== phoneColumn && 'max-sm:hidden',
            )}
          >
            <span className="flex @container/cell items-center gap-1.5">
              <ValueCell
                cell={cell}
                name={name}
                shorten={shorten}
                tabIndex={tabIndex}
                editing={canWrite(cell.namespace) ? editing : undefined}
                actions={<CellActions cell={cell} name={name} tabIndex={tabIndex} />}
              />
              <PendingChange requests={requests} entryKey={key} tabIndex={tabIndex} />
              {state === 'type' ? <span className="text-2xs text-warn">{TYPE_LABELS[cell.type]}</span> : null}
            </span>
          </td>
        );
      })}
    </tr>
  );
}

interface KeyLinkProps extends Pick<MatrixRowProps, 'phoneColumn' | 'tabIndex'> {
  readonly entryKey: string;
  readonly description: string | undefined;
  readonly cells: readonly CellValue[];
}

/** Opens a key in the first environment that has it, and on a phone in the one that is shown. */
function KeyLink({ entryKey, description, cells, phoneColumn, tabIndex }: KeyLinkProps): ReactElement {
  const [isWide, isHydrated] = [useMinWidth(ALL_COLUMNS_WIDTH), useHydrated()];
  const mainCell = cells.find(({ stored }) => stored !== null) ?? cells.findLast(({ isOffered }) => isOffered) ?? cells.at(-1);
  const lines = [entryKey, description ?? []].flat();
  return (
    <Link
      href={paths.entry((isWide ? mainCell?.namespace : phoneColumn) ?? '', entryKey)}
      data-main
      tabIndex={tabIndex}
      title={lines.join('\n')}
      aria-label={lines.join(' ')}
      className={cx(
        'flex min-h-8 min-w-0 flex-1 flex-col justify-center font-mono text-2xs text-ink-soft hover:text-accent lg:text-xs',
        // The server does not know the width of the screen.
        !isHydrated && 'max-sm:pointer-events-none',
      )}
    >
      <LongName name={entryKey} />{' '}
      {description === undefined ? null : (
        <span className="truncate font-sans text-2xs leading-3.5 text-ink-faint max-lg:hidden">{description}</span>
      )}
    </Link>
  );
}

function CellActions({ cell, name, tabIndex }: Pick<ValueCellProps, 'cell' | 'name' | 'tabIndex'>): ReactElement {
  return (
    <>
      <Link
        href={paths.entry(cell.namespace, cell.key)}
        tabIndex={tabIndex}
        aria-label={`Open ${name}`}
        title={`Open ${name}`}
        className={cx(buttonStyle({ variant: 'quiet', size: 'icon-xs' }), NARROW_LINK)}
      >
        <ChevronRight aria-hidden />
      </Link>
      <RowMenu path={cell.namespace} entryKey={cell.key} cells={[cell]} cellName={name} tabIndex={tabIndex} />
    </>
  );
}
