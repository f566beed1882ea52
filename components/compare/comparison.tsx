'use client';

import { type ReactElement, Suspense, useDeferredValue, useMemo, useState } from 'react';
import { formatNumber, pluralize } from '../ui/format.ts';
import { useDebouncedAddress } from '../shell/navigation/use-debounced-address.ts';
import { useHasRole } from '../shell/permissions.ts';
import { CompareTable } from './compare-table.tsx';
import { type ComparedRow, countStates, isDifference, isPromotable, skippedKeys } from '../../lib/changes/promotion.ts';
import { joinTruncated } from '../../lib/kernel/truncate.ts';
import { type Sides, promoteLabel } from './sides.ts';
import { usePromotion } from './use-promotion.ts';
import { EmptyState } from '../ui/empty-state.tsx';
import { Button } from '../ui/button.tsx';
import { NativeSelect } from '../ui/field.tsx';
import { lazyPart } from '../ui/lazy-part.ts';
import { SkeletonLines } from '../ui/skeleton.tsx';
import { usePolicies } from '../policies/environment.tsx';
import { MissingKey } from '../entries/missing-key.tsx';
import { VersionLine } from '../entries/version-line.tsx';
import { useComparison } from './use-comparison.tsx';
import { Options } from '../ui/form-fields.tsx';
import { KeyFilter } from '../entries/table/toolbar.tsx';
import { MissingPermission } from '../shell/missing-permission.tsx';

const SKIPPED_NAMED_MAX = 8;
const VIEW_LABELS = { differences: 'Differences', all: 'All keys' } as const;

const DetailDialog = lazyPart(async () => (await import('./detail-dialog.tsx')).DetailDialog);

/** Filters of a comparison, and its open key. */
export interface ComparisonView {
  readonly filter: string;
  /** Whether keys that are equal on both sides are shown too. */
  readonly all: boolean;
  /** Key whose details are open; null if there is none. */
  readonly key: string | null;
}

export interface ComparisonProps {
  readonly sides: Sides;
  /** Version or time of the first side; null for its current state. */
  readonly at: string | null;
  /** Whether some instances run values that are not published, and so not compared. */
  readonly hasRollout?: boolean;
  readonly view: ComparisonView;
  readonly onView: (part: Partial<ComparisonView>) => void;
}

function samePastTitle(hasRollout = false): string {
  return hasRollout ? 'The published values are the same' : 'The values set here are the same';
}

/** Compares two sides, and can make the second one equal to the first. */
export function Comparison({ sides, at, hasRollout, view, onView }: ComparisonProps): ReactElement {
  const { to } = sides;
  const { rows, notices, failed, read, latestRows } = useComparison(sides, at);
  const isLinked = usePolicies([to]).get(to)?.inherits !== undefined;
  const canWrite = useHasRole('editor', to);
  const [filter, setFilter] = useState(view.filter);
  const needle = useDeferredValue(filter.trim().toLowerCase());
  const [chosen, setChosen] = useState<ReadonlySet<string>>(new Set());
  const { promote, isPending } = usePromotion(sides, at, latestRows, () => setChosen(new Set()));
  useDebouncedAddress(filter.trim(), view.filter, (typed) => onView({ filter: typed }));

  const shown = useMemo(
    () => (rows ?? []).filter((row) => (view.all || row.state !== 'same') && row.key.toLowerCase().includes(needle)),
    [rows, view.all, needle],
  );
  const isRestore = sides.kind === 'times';
  const sameTitle = isRestore ? samePastTitle(hasRollout) : 'Both are the same';
  const sameLead = isRestore ? 'Inherited values and links are not compared.' : 'Every key has the same value and type in both namespaces.';
  // An earlier state of a namespace is restored as a whole, unless the user selects some keys.
  const isAll = isRestore && chosen.size === 0;
  const picked = useMemo(() => (rows ?? []).filter((row) => (isAll || chosen.has(row.key)) && isPromotable(row)), [rows, chosen, isAll]);
  const choose = (keys: readonly string[], on: boolean): void => setChosen((before) => withKeys(before, keys, on));

  return (
    <>
      <div className="flex min-h-13 shrink-0 flex-wrap items-center gap-2 border-b px-4 py-2">
        <KeyFilter
          isApplied={needle === filter.trim().toLowerCase() && rows !== null}
          value={filter}
          onChange={(event) => setFilter(event.target.value)}
          className="w-56 max-sm:flex-[1_1_6rem]"
        />
        <NativeSelect
          aria-label="Show"
          value={view.all ? 'all' : 'differences'}
          onChange={(event) => onView({ all: event.target.value === 'all' })}
          className="w-auto"
        >
          <Options values={['differences', 'all']} labels={VIEW_LABELS} />
        </NativeSelect>
        {rows === null ? null : <Summary rows={rows} isRestore={isRestore} />}
        {canWrite ? (
          <Button
            variant="primary"
            className="ml-auto max-sm:w-full"
            disabled={picked.length === 0}
            onClick={() => promote(isAll ? null : picked)}
          >
            {isPending ? 'Comparing' : isRestore ? restoreLabel(picked.length, isAll) : promoteLabel(picked.length, sides.names.to)}
          </Button>
        ) : (
          <p className="ml-auto text-sm text-ink-soft">
            <MissingPermission namespace={to} needs="editor" />
          </p>
        )}
      </div>
      {notices}
      {canWrite && !isRestore ? <SkippedNote rows={shown} /> : null}
      {isRestore && isLinked ? (
        <p className="border-b px-4 py-1.5 text-xs text-ink-soft">
          Only the values set here are compared and restored. Revert an inherited change in the timeline.
        </p>
      ) : null}
      {rows === null ? (
        failed ? null : (
          <SkeletonLines lines={10} className="p-4" />
        )
      ) : shown.length > 0 ? (
        <CompareTable sides={sides} rows={shown} chosen={canWrite ? chosen : null} onChoose={choose} onOpen={(key) => onView({ key })} />
      ) : (
        <EmptyState title={needle === '' ? sameTitle : `No difference matches “${filter.trim()}”`} lead={needle === '' ? sameLead : ''}>
          {view.all ? null : <Button onClick={() => onView({ all: true })}>Show all keys</Button>}
        </EmptyState>
      )}
      <KeyDetails
        sides={sides}
        row={rows?.find(({ key }) => key === view.key)}
        onPromote={canWrite ? promote : null}
        onClose={() => onView({ key: null })}
      />
      {isRestore ? null : <VersionLine read={read} namespaces={[to]} />}
    </>
  );
}

function withKeys(chosen: ReadonlySet<string>, keys: readonly string[], on: boolean): ReadonlySet<string> {
  const next = new Set(chosen);
  for (const key of keys) {
    if (on) next.add(key);
    else next.delete(key);
  }
  return next;
}

interface KeyDetailsProps {
  readonly sides: Sides;
  readonly row: ComparedRow | undefined;
  readonly onPromote: ((picked: readonly ComparedRow[]) => void) | null;
  readonly onClose: () => void;
}

function KeyDetails({ sides, row, onPromote, onClose }: KeyDetailsProps): ReactElement | null {
  if (row === undefined) return null;
  const promote = (): void => {
    onClose();
    onPromote?.([row]);
  };
  return (
    <Suspense>
      <DetailDialog
        sides={sides}
        row={row}
        renderMissing={(namespace) => <MissingKey namespace={namespace} entryKey={row.key} />}
        onPromote={onPromote === null || !isPromotable(row) ? null : promote}
        onClose={onClose}
      />
    </Suspense>
  );
}

function SkippedNote({ rows }: { readonly rows: readonly ComparedRow[] }): ReactElement | null {
  const skipped = useMemo(() => skippedKeys(rows), [rows]);
  const lists = skipped.map(({ label, keys }) => `${label} (${joinTruncated(keys, SKIPPED_NAMED_MAX)})`);
  return lists.length === 0 ? null : (
    <p className="shrink-0 border-b px-4 py-1.5 text-xs wrap-anywhere text-ink-soft">{`Select all leaves out ${lists.join(', ')}.`}</p>
  );
}

function Summary({ rows, isRestore }: { readonly rows: readonly ComparedRow[]; readonly isRestore: boolean }): ReactElement {
  const { own } = countStates(rows);
  return (
    <output className="tnum text-xs text-ink-faint">
      {differencesText(rows)}
      {isRestore ? ' in own values' : null}
      {own === 0 ? null : ` · ${formatNumber(own)} environment-specific`}
      {` · ${pluralize(rows.length, 'key', 'keys')}`}
    </output>
  );
}

function restoreLabel(n: number, all: boolean): string {
  return all ? `Restore all ${pluralize(n, 'key', 'keys')}` : `Restore ${pluralize(n, 'key', 'keys')}`;
}

function differencesText(rows: readonly ComparedRow[]): string {
  const [different, unknown] = [rows.filter(isDifference).length, rows.filter(({ state }) => state === 'unknown').length];
  const parts = [
    different === 0 ? [] : pluralize(different, 'difference', 'differences'),
    unknown === 0 ? [] : `${formatNumber(unknown)} not compared`,
  ];
  return parts.flat().join(' · ') || 'No differences';
}
