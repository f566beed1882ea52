import type { ReactElement } from 'react';
import { Button } from '../ui/button.tsx';
import { formatNumber } from '../ui/format.ts';
import { GroupMark } from './group-mark.tsx';
import type { Mark } from './marks.ts';
import { partitionsText } from './ranges.ts';

export interface MapLegendProps {
  readonly groups: readonly string[];
  readonly partitions: readonly string[];
  readonly marks: ReadonlyMap<string, Mark>;
  /** Selects all partitions of a group; null if none can be selected. */
  readonly onPickAll: ((group: string) => void) | null;
}

/** The map as a list. It is for people who cannot see the map, and explains the letters. */
export function MapLegend({ groups, partitions, marks, onPickAll }: MapLegendProps): ReactElement {
  return (
    <ul aria-label="Groups and their partitions" className="flex flex-col divide-y divide-line/60 text-sm">
      {groups.map((id) => {
        const own = partitions.flatMap((group, partition) => (group === id ? [partition] : []));
        return (
          <li key={id} className="flex items-start gap-2 py-2 first:pt-0">
            <GroupMark mark={marks.get(id)} />
            <div className="min-w-0 flex-1">
              <div className="flex min-h-5 flex-wrap items-baseline justify-between gap-x-3">
                <span className="font-mono font-medium">{id}</span>
                <span className="tnum text-xs text-ink-soft">{formatNumber(own.length)} of 256</span>
              </div>
              <p className="tnum line-clamp-3 text-xs break-words text-ink-faint" title={partitionsText(own)}>
                {own.length === 0 ? 'none' : partitionsText(own)}
              </p>
            </div>
            {onPickAll === null || own.length === 0 ? null : (
              <Button size="sm" look="quiet" aria-label={`Select all partitions of ${id}`} onClick={() => onPickAll(id)}>
                Select all
              </Button>
            )}
          </li>
        );
      })}
    </ul>
  );
}
