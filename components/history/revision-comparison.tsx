'use client';

import { ArrowRight, Eraser, RotateCcw } from 'lucide-react';
import type { ReactElement } from 'react';
import type { Revision } from '../../lib/contract/model.ts';
import { MaskedDiff } from '../policies/masked-diff.tsx';
import { Secret } from '../policies/secret.tsx';
import { DiffView } from '../ui/editor/diff-view.tsx';
import { Button } from '../ui/button.tsx';
import { NativeSelect } from '../ui/field.tsx';
import { formatNumber } from '../ui/format.ts';
import { Notice } from '../ui/notice.tsx';
import { SkeletonLines } from '../ui/skeleton.tsx';
import { TYPE_LABELS } from '../entries/labels.ts';
import type { RevisionPair } from './revisions.ts';
import { PurgedNotice } from '../restricted/purged.tsx';
import { RestrictedValue } from '../restricted/restricted-value.tsx';

/** One side of a comparison; `nothing` for the time before the first revision. */
export type Side =
  | { readonly kind: 'revision'; readonly revision: Revision }
  | { readonly kind: 'nothing' }
  | { readonly kind: 'loading' }
  | { readonly kind: 'purged' }
  /** The revision was removed because of its age. */
  | { readonly kind: 'gone' };

export interface ComparisonProps {
  readonly pair: RevisionPair;
  readonly before: Side;
  readonly after: Side;
  /** Revisions that can be selected, the newest first. */
  readonly choices: readonly number[];
  /** Called when the user selects the revision of one side. The other side does not change. */
  readonly onPair: (change: Partial<RevisionPair>) => void;
  /** Restores the revision on the right; null if it cannot be restored, or the user may not do this. */
  readonly onRestore: (() => void) | null;
  /** Purges the revision on the right; null if it cannot be purged, or the user may not do this. */
  readonly onPurge: (() => void) | null;
}

/** Compares any two revisions. */
export function Comparison({ pair, before, after, choices, onPair, onRestore, onPurge }: ComparisonProps): ReactElement {
  const restricted = (pair.from === pair.to ? [after] : [before, after]).flatMap((side) =>
    side.kind === 'revision' && side.revision.restricted === true ? [side.revision] : [],
  );
  const offered = [...new Set([...choices, pair.from, pair.to])].filter((revision) => revision > 0).toSorted((a, b) => b - a);
  return (
    <section aria-label="Comparison" className="flex min-h-0 min-w-0 flex-1 flex-col gap-3">
      <div className="flex flex-wrap items-center gap-2">
        <Choice label="Compare" value={pair.from} offered={[...offered, 0]} onChange={(from) => onPair({ from })} />
        <ArrowRight className="size-4 text-ink-faint" aria-hidden />
        <Choice label="with" value={pair.to} offered={offered} onChange={(to) => onPair({ to })} />
        <span className="ml-auto max-sm:hidden" />
        {onPurge === null ? null : (
          <Button className="max-sm:px-2" aria-label={`Purge revision ${formatNumber(pair.to)}`} onClick={onPurge}>
            <Eraser aria-hidden />
            <span className="max-sm:sr-only">Purge</span>
          </Button>
        )}
        {onRestore === null ? null : (
          <Button variant="primary" className="max-sm:w-full" onClick={onRestore}>
            <RotateCcw aria-hidden />
            Restore revision {formatNumber(pair.to)}
          </Button>
        )}
      </div>
      {before.kind === 'purged' && pair.from !== pair.to ? <PurgedNotice revision={pair.from} /> : null}
      {after.kind === 'purged' ? <PurgedNotice revision={pair.to} /> : null}
      {restricted.length > 0 ? (
        restricted.map((revision) => <RestrictedValue key={revision.version} of={revision} />)
      ) : (
        <Difference pair={pair} before={before} after={after} />
      )}
    </section>
  );
}

interface ChoiceProps {
  readonly label: string;
  readonly value: number;
  readonly offered: readonly number[];
  readonly onChange: (revision: number) => void;
}

function Choice({ label, value, offered, onChange }: ChoiceProps): ReactElement {
  return (
    <NativeSelect
      aria-label={label}
      value={value}
      onChange={(event) => onChange(Number(event.target.value))}
      className="max-sm:flex-1 sm:w-36"
    >
      {offered.map((revision) => (
        <option key={revision} value={revision}>
          {revision === 0 ? 'nothing' : `Revision ${formatNumber(revision)}`}
        </option>
      ))}
    </NativeSelect>
  );
}

function Difference({ pair, before, after }: Pick<ComparisonProps, 'pair' | 'before' | 'after'>): ReactElement | null {
  if (after.kind === 'purged') return null;
  if (before.kind === 'gone' || after.kind === 'gone') {
    const expired = before.kind === 'gone' ? pair.from : pair.to;
    return (
      <Notice variant="info" title={`Revision ${formatNumber(expired)} is no longer kept`}>
        It was removed by the retention policy. Choose another one.
      </Notice>
    );
  }
  if (before.kind === 'loading' || after.kind === 'loading' || after.kind === 'nothing') {
    return (
      <div className="flex-1 rounded-md border bg-surface p-4">
        <SkeletonLines lines={5} />
      </div>
    );
  }
  if (before.kind === 'purged') {
    const { namespace, key, value, revision, deleted, secret } = after.revision;
    return (
      <>
        <p className="text-sm font-medium">{revisionLabel(revision, deleted)}</p>
        {deleted ? null : (
          <Secret namespace={namespace} entryKey={key} values={[value]} always={secret}>
            <pre className="rounded-md border bg-surface p-3 font-mono text-xs break-all whitespace-pre-wrap">{value}</pre>
          </Secret>
        )}
      </>
    );
  }
  const [left, right] = [before.kind === 'nothing' ? null : before.revision, after.revision];
  return (
    <>
      <DifferenceNote left={left} right={right} />
      <Secret
        namespace={right.namespace}
        entryKey={right.key}
        values={[left?.value, right.value]}
        always={left?.secret ?? right.secret}
        preview={<MaskedDiff namespace={right.namespace} entryKey={right.key} before={left} after={right} />}
      >
        <DiffView
          fill
          before={left?.value ?? ''}
          after={right.value ?? ''}
          beforeLabel={left === null ? 'Before it existed' : revisionLabel(left.revision, left.deleted)}
          afterLabel={revisionLabel(right.revision, right.deleted)}
          type={right.deleted ? (left?.type ?? right.type) : right.type}
        />
      </Secret>
    </>
  );
}

/** Differences that the comparison of the texts does not show. */
function DifferenceNote({ left, right }: { readonly left: Revision | null; readonly right: Revision }): ReactElement | null {
  if (left === null) return null;
  if (left.value === null && right.value === null) return <p className="text-sm text-ink-soft">Neither revision has a value.</p>;
  if (!left.deleted && !right.deleted && left.type !== right.type)
    return (
      <p className="text-sm">
        The type changed from {TYPE_LABELS[left.type]} to {TYPE_LABELS[right.type]}.
      </p>
    );
  return left.value === right.value ? <p className="text-sm text-ink-soft">The values are identical.</p> : null;
}

function revisionLabel(n: number, deleted: boolean): string {
  return deleted ? `Revision ${formatNumber(n)}, deleted` : `Revision ${formatNumber(n)}`;
}
