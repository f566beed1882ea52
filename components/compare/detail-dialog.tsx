'use client';

import { type ReactElement, type ReactNode, useState } from 'react';
import type { ComparedSide } from '../../lib/changes/compare.ts';
import { InlineDiff } from '../entries/review/edit-list.tsx';
import { EnvironmentBadge } from '../policies/environment.tsx';
import { MaskedDiff } from '../policies/masked-diff.tsx';
import { DiffView } from '../ui/editor/diff-view.tsx';
import { paths } from '../shell/paths.ts';
import { Ago } from '../ui/time.tsx';
import { Button, buttonStyle } from '../ui/button.tsx';
import { Link } from '../ui/link.tsx';
import type { ComparedRow } from '../../lib/changes/promotion.ts';
import { TYPE_LABELS } from '../entries/labels.ts';
import { MARKED_OWN, type Sides, renamedHint } from './sides.ts';
import { StateTag } from './state-tag.tsx';
import { RestrictedTag } from '../restricted/restricted-tag.tsx';
import { InfoDialog } from '../ui/info-dialog.tsx';

export interface DetailDialogProps {
  readonly sides: Sides;
  readonly row: ComparedRow;
  /** Explains why a namespace does not have the key. */
  readonly renderMissing: (namespace: string) => ReactNode;
  /** Copies only this value to the second side; null if this is not possible. */
  readonly onPromote: (() => void) | null;
  readonly onClose: () => void;
}

/** Dialog that compares one key on both sides: what differs, and who changed it when. */
export function DetailDialog({ sides, row, renderMissing, onPromote, onClose }: DetailDialogProps): ReactElement {
  const [isRevealed, setRevealed] = useState(!row.secret);
  const { key, left, right } = row;
  const { from, to, names } = sides;
  const isRestore = sides.kind === 'times';
  const [fromName, toName] = isRestore ? [names.from, names.to] : [from, to];
  const [deleteLabel, writeLabel] = isRestore
    ? ['Delete this key', 'Restore this value']
    : [`Delete in ${names.to}`, `Promote to ${names.to}`];
  const action = onPromote && (
    <Button variant={left === null ? 'danger' : 'primary'} onClick={onPromote}>
      {left === null ? deleteLabel : writeLabel}
    </Button>
  );
  return (
    <InfoDialog size="wide" title={key} description={<StateTag row={row} sides={sides} />} actions={action} onClose={onClose}>
      <Remarks row={row} />
      {left !== null && right !== null && left.type !== right.type ? (
        <p className="text-sm">
          Type: {TYPE_LABELS[right.type]} → {TYPE_LABELS[left.type]}
        </p>
      ) : null}
      {left?.restricted === true || right?.restricted === true ? (
        <RestrictedTag />
      ) : isRevealed ? (
        <>
          <InlineDiff before={right} after={left} />
          <DiffView
            before={right?.value ?? ''}
            after={left?.value ?? ''}
            beforeLabel={toName}
            afterLabel={fromName}
            type={(left ?? right)?.type ?? 'text'}
          />
        </>
      ) : (
        <>
          {row.byFields ? <MaskedDiff namespace={to} entryKey={key} before={right} after={left} /> : null}
          <Button onClick={() => setRevealed(true)}>Show the value of {key}</Button>
        </>
      )}
      <div className="grid gap-3 sm:grid-cols-2">
        <Side name={toName} namespace={to} entryKey={key} side={right} missing={renderMissing(to)} />
        <Side name={fromName} namespace={from} entryKey={key} side={left} missing={isRestore ? 'missing' : renderMissing(from)} />
      </div>
    </InfoDialog>
  );
}

function Remarks({ row: { renamed, isMarkedOwn, own } }: Pick<DetailDialogProps, 'row'>): ReactElement | null {
  const remarks = [renamed === null ? [] : `${renamedHint(renamed)}.`, isMarkedOwn && !own ? MARKED_OWN : []].flat();
  return remarks.length === 0 ? null : <p className="text-sm text-ink-soft">{remarks.join(' ')}</p>;
}

function Side({
  name,
  namespace,
  entryKey,
  side,
  missing,
}: {
  readonly name: string;
  readonly namespace: string;
  readonly entryKey: string;
  readonly side: ComparedSide | null;
  readonly missing: ReactNode;
}): ReactElement {
  return (
    <section aria-label={name} className="flex flex-col gap-1 rounded-md border px-3 py-2 text-sm">
      <span className="flex items-center gap-2 font-mono text-xs font-medium">
        <span className="min-w-0 truncate">{name}</span>
        <EnvironmentBadge namespace={namespace} />
      </span>
      {side === null ? (
        <span className="text-ink-soft">{missing}</span>
      ) : (
        <>
          <span className="text-ink-soft">
            {side.origin === undefined ? null : `from ${side.origin} · `}changed by {side.updatedBy} <Ago time={side.updatedAt} />
          </span>
          <span className="flex gap-2">
            <Link href={paths.entry(namespace, entryKey)} className={buttonStyle({ size: 'sm' })}>
              Open key
            </Link>
            {side.origin === undefined ? (
              <Link href={paths.history(namespace, entryKey)} className={buttonStyle({ size: 'sm', variant: 'quiet' })}>
                History
              </Link>
            ) : null}
          </span>
        </>
      )}
    </section>
  );
}
