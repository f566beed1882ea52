import type { ReactElement } from 'react';
import type { PlannedShardMove } from '../../lib/contract/schemas/shards.ts';
import { bytesText } from '../cluster/format-units.ts';
import { pluralize } from '../ui/format.ts';
import { FromTo } from './group-mark.tsx';
import type { Mark } from './marks.ts';
import { RangeText } from './range-text.tsx';

export interface PlanViewProps {
  readonly plan: { readonly moves: readonly PlannedShardMove[]; readonly rows: number; readonly bytes: number };
  readonly marks: ReadonlyMap<string, Mark>;
}

/** Shows what a change would move, from where to where, and how much data that is. */
export function PlanView({ plan: { moves, rows, bytes }, marks }: PlanViewProps): ReactElement {
  return (
    <section aria-label="The plan" className="rounded-md border bg-sunken px-3 py-2.5 text-sm">
      <h3 className="mb-1.5 text-xs font-semibold text-ink-soft">The plan</h3>
      {moves.length === 0 ? (
        <p>No data needs to move.</p>
      ) : (
        <>
          <ul className="flex flex-col divide-y">
            {moves.map((move) => (
              <li key={`${move.from} ${move.to}`} className="flex flex-col gap-1 py-2 first:pt-0">
                <FromTo from={move.from} to={move.to} marks={marks} />
                <span className="text-xs text-ink-soft">
                  <RangeText range={move.range} />
                </span>
                <span className="tnum text-xs">
                  {pluralize(move.namespaces, 'namespace', 'namespaces')}, {pluralize(move.entries, 'key', 'keys')},{' '}
                  {pluralize(move.rows, 'revision', 'revisions')}, {bytesText(move.bytes)}
                </span>
              </li>
            ))}
          </ul>
          {moves.length > 1 ? (
            <p className="tnum border-t pt-2 text-xs font-medium">
              {pluralize(rows, 'revision', 'revisions')} in total, {bytesText(bytes)}.
            </p>
          ) : null}
          <p className="mt-2 text-xs text-ink-soft">
            The data is copied while it stays in use. At the end, writes to it pause until the new group has taken over, usually for well
            under a second. Version tokens, revisions and history stay the same.
          </p>
        </>
      )}
    </section>
  );
}
