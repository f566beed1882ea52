'use client';

import { Scale } from 'lucide-react';
import { type ReactElement, useState } from 'react';
import { formatNumber, pluralize } from '../ui/format.ts';
import type { Mark } from './marks.ts';
import { PartitionMap } from './partition-map.tsx';
import { activeGroups, movingPartitions } from './preconditions.ts';
import { Button } from '../ui/button.tsx';
import { Panel } from '../ui/page.tsx';
import type { RegistryViewProps } from './shard-dialog.tsx';
import { GroupMark } from './group-mark.tsx';
import { partitionsText } from './ranges.ts';

const NO_PARTITIONS: ReadonlySet<number> = new Set();

export interface MapPanelProps extends RegistryViewProps {
  /** Partition that the user has searched for; null if there is none. */
  readonly found: number | null;
  /** Whether another change has to end first. */
  readonly moving: boolean;
}

/** The partitions as a map and as a list. Some of them can be selected and moved. */
export function MapPanel({ registry, marks, found, onAction, moving }: MapPanelProps): ReactElement {
  const [picked, setPicked] = useState(NO_PARTITIONS);
  // After a change of the registry, no partition is selected.
  const [epoch, setEpoch] = useState(registry.epoch);
  if (epoch !== registry.epoch) {
    setEpoch(registry.epoch);
    setPicked(NO_PARTITIONS);
  }
  const { partitions, groups } = registry;
  const shownGroups = groups.filter(({ state, partitions: count }) => state === 'active' || count > 0).map(({ id }) => id);
  return (
    <Panel
      title="Hash partitions"
      actions={
        onAction === null ? undefined : (
          <div className="flex flex-wrap items-center gap-2">
            <output className="tnum text-xs text-ink-soft">
              {picked.size === 0 ? null : `${pluralize(picked.size, 'partition', 'partitions')} selected`}
            </output>
            {picked.size === 0 ? null : (
              <Button size="sm" variant="quiet" onClick={() => setPicked(NO_PARTITIONS)}>
                Clear
              </Button>
            )}
            <Button size="sm" disabled={moving || activeGroups(registry).length < 2} onClick={() => onAction({ kind: 'rebalance' })}>
              <Scale aria-hidden />
              Rebalance
            </Button>
            <Button size="sm" disabled={moving} onClick={() => onAction({ kind: 'partitions', picked: [...picked] })}>
              Move partitions
            </Button>
          </div>
        )
      }
    >
      <p className="mb-3 max-w-3xl text-sm text-ink-soft">
        If no prefix route applies, a namespace is placed by the first byte of its SHA-256 hash: row and column below. Letter and colour
        show the group.{' '}
        {onAction === null
          ? 'Use the arrow keys, Home and End to navigate.'
          : 'Click partitions or press Space to select them for a move; hold Shift to select a range. Use the arrow keys, Home and End to navigate.'}
      </p>
      <div className="grid gap-x-8 gap-y-4 md:grid-cols-[minmax(0,32rem)_minmax(0,1fr)]">
        <PartitionMap
          partitions={partitions}
          movingFrom={movingPartitions(registry)}
          marks={marks}
          found={found}
          picking={onAction === null ? null : { picked, onPick: setPicked }}
        />
        <MapLegend
          groups={shownGroups}
          partitions={partitions}
          marks={marks}
          onPickAll={
            onAction === null
              ? null
              : (group) => setPicked(new Set(partitions.flatMap((owner, partition) => (owner === group ? [partition] : []))))
          }
        />
      </div>
    </Panel>
  );
}

interface MapLegendProps {
  readonly groups: readonly string[];
  readonly partitions: readonly string[];
  readonly marks: ReadonlyMap<string, Mark>;
  /** Selects all partitions of a group; null if none can be selected. */
  readonly onPickAll: ((group: string) => void) | null;
}

/** The map as a list. It is for people who cannot see the map, and explains the letters. */
function MapLegend({ groups, partitions, marks, onPickAll }: MapLegendProps): ReactElement {
  return (
    <ul aria-label="Groups and their partitions" className="flex flex-col divide-y divide-line/60 text-sm">
      {groups.map((id) => {
        const groupPartitions = partitions.flatMap((group, partition) => (group === id ? [partition] : []));
        return (
          <li key={id} className="flex items-start gap-2 py-2 first:pt-0">
            <GroupMark mark={marks.get(id)} />
            <div className="min-w-0 flex-1">
              <div className="flex min-h-5 flex-wrap items-baseline justify-between gap-x-3">
                <span className="font-mono font-medium">{id}</span>
                <span className="tnum text-xs text-ink-soft">{formatNumber(groupPartitions.length)} of 256</span>
              </div>
              <p className="tnum line-clamp-3 text-xs break-words text-ink-faint" title={partitionsText(groupPartitions)}>
                {groupPartitions.length === 0 ? 'none' : partitionsText(groupPartitions)}
              </p>
            </div>
            {onPickAll === null || groupPartitions.length === 0 ? null : (
              <Button size="sm" variant="quiet" aria-label={`Select all partitions of ${id}`} onClick={() => onPickAll(id)}>
                Select all
              </Button>
            )}
          </li>
        );
      })}
    </ul>
  );
}
