'use client';

import { Scale } from 'lucide-react';
import type { ReactElement } from 'react';
import { useState } from 'react';
import { pluralize } from '../ui/format.ts';
import { MapLegend } from './map-legend.tsx';
import type { Mark } from './marks.ts';
import { PartitionMap } from './partition-map.tsx';
import { activeGroups, heldPartitions } from './preconditions.ts';
import { Button } from '../ui/button.tsx';
import { Panel } from '../ui/page.tsx';
import type { Registry } from '../../lib/contract/schemas/shards.ts';
import type { ShardWork } from './shard-dialog.tsx';

const NOTHING: ReadonlySet<number> = new Set();

export interface MapPanelProps {
  readonly registry: Registry;
  readonly marks: ReadonlyMap<string, Mark>;
  /** Partition that the reader has searched for; null if there is none. */
  readonly found: number | null;
  /** Opens the dialog of a change; null if the reader may not make changes. */
  readonly onWork: ((work: ShardWork) => void) | null;
  /** Whether another change has to end first. */
  readonly moving: boolean;
}

/** The partitions as a map and as a list. Some of them can be selected and moved. */
export function MapPanel({ registry, marks, found, onWork, moving }: MapPanelProps): ReactElement {
  const [picked, setPicked] = useState(NOTHING);
  // After a change of the registry, no partition is selected.
  const [epoch, setEpoch] = useState(registry.epoch);
  if (epoch !== registry.epoch) {
    setEpoch(registry.epoch);
    setPicked(NOTHING);
  }
  const { partitions, groups } = registry;
  const shown = groups.filter(({ state, partitions: own }) => state === 'active' || own > 0).map(({ id }) => id);
  return (
    <Panel
      title="Hash partitions"
      actions={
        onWork === null ? undefined : (
          <div className="flex flex-wrap items-center gap-2">
            <output className="tnum text-xs text-ink-soft">
              {picked.size === 0 ? null : `${pluralize(picked.size, 'partition', 'partitions')} selected`}
            </output>
            {picked.size === 0 ? null : (
              <Button size="sm" look="quiet" onClick={() => setPicked(NOTHING)}>
                Clear
              </Button>
            )}
            <Button size="sm" disabled={moving || activeGroups(registry).length < 2} onClick={() => onWork({ kind: 'rebalance' })}>
              <Scale aria-hidden />
              Rebalance
            </Button>
            <Button size="sm" disabled={moving} onClick={() => onWork({ kind: 'partitions', picked: [...picked] })}>
              Move partitions
            </Button>
          </div>
        )
      }
    >
      <p className="mb-3 max-w-3xl text-sm text-ink-soft">
        If no prefix route applies, a namespace is placed by the first byte of its SHA-256 hash: row and column below. Letter and colour
        show the group.{' '}
        {onWork === null
          ? 'Use the arrow keys, Home and End to navigate.'
          : 'Click partitions or press Space to select them for a move; hold Shift to select a range. Use the arrow keys, Home and End to navigate.'}
      </p>
      <div className="grid gap-x-8 gap-y-4 md:grid-cols-[minmax(0,32rem)_minmax(0,1fr)]">
        <PartitionMap
          partitions={partitions}
          held={heldPartitions(registry)}
          marks={marks}
          found={found}
          picking={onWork === null ? null : { picked, onPick: setPicked }}
        />
        <MapLegend
          groups={shown}
          partitions={partitions}
          marks={marks}
          onPickAll={
            onWork === null
              ? null
              : (group) => setPicked(new Set(partitions.flatMap((owner, partition) => (owner === group ? [partition] : []))))
          }
        />
      </div>
    </Panel>
  );
}
