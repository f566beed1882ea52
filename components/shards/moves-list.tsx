import type { ReactElement } from 'react';
import type { ClusterStatus } from '../../lib/contract/cluster.ts';
import type { MoveStep, Registry, ShardMove } from '../../lib/contract/schemas/shards.ts';
import { bytesText } from '../cluster/format-units.ts';
import { Badge } from '../ui/badge.tsx';
import { Button } from '../ui/button.tsx';
import { pluralize } from '../ui/format.ts';
import { Step } from '../ui/step.tsx';
import { FromTo } from './group-mark.tsx';
import { RangeText } from './range-text.tsx';
import { stayRequest, activeMove, waitReasonOf } from './preconditions.ts';
import type { RegistryViewProps, ShardAction } from './shard-dialog.tsx';

const STEP_LABELS = {
  announced: 'Announced',
  copying: 'Copying, while the data stays in use',
  fenced: 'Switching over: writes wait',
  taken: 'Moved',
} as const;

export interface MovesListProps extends RegistryViewProps {
  readonly status: ClusterStatus | null;
}

/** List of unfinished moves: how far each is, and what it waits for. */
export function MovesList({ registry, status, marks, onAction }: MovesListProps): ReactElement {
  return (
    <ul aria-label="Moves in progress" className="flex flex-col divide-y">
      {registry.moves.map((move) => (
        <li key={move.id} className="grid gap-x-8 gap-y-3 py-4 first:pt-0 last:pb-0 md:grid-cols-[1fr_18rem]">
          <div className="flex min-w-0 flex-col gap-1.5">
            <div className="flex flex-wrap items-center gap-x-3 gap-y-1">
              <span className="font-mono text-xs text-ink-soft">{move.id}</span>
              <FromTo from={move.from} to={move.to} marks={marks} />
              {move.phase === 'voided' ? <Badge tone="warn">Reverted</Badge> : null}
            </div>
            <p className="text-xs text-ink-soft">
              <RangeText range={move.range} />
            </p>
            <Note move={move} registry={registry} status={status} />
            {onAction === null ? null : <Actions move={move} registry={registry} onAction={onAction} />}
          </div>
          {move.phase === 'voided' ? null : <Progress move={move} />}
        </li>
      ))}
    </ul>
  );
}

function Note({ move, registry, status }: Pick<MovesListProps, 'registry' | 'status'> & { readonly move: ShardMove }): ReactElement {
  const waitReason = waitReasonOf(move, registry, status);
  const lines = [
    ...(move.phase === 'voided' ? [`Nothing was moved. The data is still in ${move.from}. Try again, or leave it there.`] : []),
    ...(move.abort ? ['Cancelling.'] : []),
    ...(waitReason === null ? [] : [waitReason]),
    ...(move.step === null && waitReason === null ? ['One of the groups cannot be reached, so the progress is unknown.'] : []),
  ];
  return (
    <output aria-live="polite" className="block text-sm text-warn empty:hidden">
      {lines.join(' ')}
    </output>
  );
}

function Actions({
  move,
  registry,
  onAction,
}: {
  readonly move: ShardMove;
  readonly registry: Registry;
  readonly onAction: (action: ShardAction) => void;
}): ReactElement {
  const isMoving = activeMove(registry) !== null;
  return (
    <div className="flex flex-wrap gap-1.5 pt-1 empty:hidden">
      {move.phase === 'announced' && !move.abort ? (
        <Button size="sm" variant="danger" aria-label={`Cancel move ${move.id}`} onClick={() => onAction({ kind: 'abort', move })}>
          Cancel move
        </Button>
      ) : null}
      {move.phase === 'voided' ? (
        <>
          <Button size="sm" disabled={isMoving} onClick={() => onAction({ kind: 'retry' })}>
            Try again
          </Button>
          {stayRequest(move, registry) === null ? null : (
            <Button size="sm" disabled={isMoving} onClick={() => onAction({ kind: 'stay', move })}>
              Keep it in {move.from}
            </Button>
          )}
        </>
      ) : null}
    </div>
  );
}

const STEP_ORDER: readonly Exclude<MoveStep, 'voided'>[] = ['announced', 'copying', 'fenced', 'taken'];

function Progress({ move: { id, step, rows, bytes } }: { readonly move: ShardMove }): ReactElement {
  const current = step === null || step === 'voided' ? -1 : STEP_ORDER.indexOf(step);
  return (
    <ol aria-label={`Progress of the move ${id}`} aria-live="polite" className="flex flex-col gap-1.5 text-sm">
      {STEP_ORDER.map((each, index) => {
        // A move in this list has already been announced, so this step is always done.
        const state = current < 0 ? 'later' : index < current || each === 'announced' ? 'done' : index === current ? 'now' : 'later';
        return (
          <Step key={each} state={state}>
            {STEP_LABELS[each]}
            {each === 'copying' && rows !== null && rows > 0 ? (
              <span aria-live="off" className="tnum block text-xs font-normal text-ink-soft">
                {pluralize(rows, 'row', 'rows')}, {bytesText(bytes ?? 0)}
              </span>
            ) : null}
          </Step>
        );
      })}
    </ol>
  );
}
