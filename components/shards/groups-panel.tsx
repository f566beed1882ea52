import type { ReactElement } from 'react';
import type { ClusterStatus } from '../../lib/contract/cluster.ts';
import type { ShardGroup } from '../../lib/contract/schemas/shards.ts';
import { Badge } from '../ui/badge.tsx';
import { Button } from '../ui/button.tsx';
import { formatNumber } from '../ui/format.ts';
import { Table, Td, Th, TableHead } from '../ui/table.tsx';
import { GroupName } from './group-mark.tsx';
import { PARTITIONS } from './ranges.ts';
import { retireBlocker, GROUP_STATE_LABELS } from './preconditions.ts';
import { Panel } from '../ui/page.tsx';
import type { RegistryViewProps } from './shard-dialog.tsx';

export interface GroupsPanelProps extends RegistryViewProps {
  readonly status: ClusterStatus | null;
}

/** All groups that have replicas: their leaders, their nodes, and how much is routed to them. */
export function GroupsPanel({ registry, status, marks, onAction }: GroupsPanelProps): ReactElement {
  const retiredIds = registry.groups.filter(({ state }) => state === 'retired').map(({ id }) => id);
  const isAnyRetiring = registry.groups.some(({ state }) => state === 'retiring');
  return (
    <Panel title="Groups" flush>
      <Table label="Raft groups" className="[&_tbody>tr:last-child>td]:border-b-0">
        <TableHead columns={['Group', 'State', 'Leader', 'Nodes', 'Partitions']}>
          <Th className="text-right">Routes</Th>
          {onAction === null ? null : <Th className="sticky right-0">Actions</Th>}
        </TableHead>
        <tbody>
          {registry.groups
            .filter(({ state }) => state !== 'retired')
            .map((group) => (
              <tr key={group.id}>
                <Td>
                  <GroupName id={group.id} marks={marks} />
                </Td>
                <Td>
                  <Badge tone={group.state === 'retiring' ? 'warn' : 'neutral'}>{GROUP_STATE_LABELS[group.state]}</Badge>
                </Td>
                <Td className="font-mono text-xs whitespace-nowrap">
                  <Leader group={group.id} status={status} />
                </Td>
                <Td className="text-xs whitespace-nowrap">
                  {group.members === null ? 'all' : <span className="font-mono">{group.members.join(', ')}</span>}
                </Td>
                <Td className="text-xs whitespace-nowrap">
                  <Share group={group} />
                </Td>
                <Td className="tnum text-right text-xs">{group.routes}</Td>
                {onAction === null ? null : (
                  <Td className="sticky right-0 min-w-32 bg-surface py-0.5 text-xs text-ink-faint">
                    {retireBlocker(group, registry) ?? (
                      <Button size="sm" aria-label={`Retire ${group.id}`} onClick={() => onAction({ kind: 'retire', group: group.id })}>
                        Retire
                      </Button>
                    )}
                  </Td>
                )}
              </tr>
            ))}
        </tbody>
      </Table>

      {isAnyRetiring || retiredIds.length > 0 ? (
        <p className="border-t px-4 py-2.5 text-xs text-ink-faint">
          {isAnyRetiring ? 'No namespace uses this group any more. It will be removed once its history has been moved to default. ' : null}
          {retiredIds.length === 0 ? null : `Retired: ${retiredIds.join(', ')}. Their names cannot be reused.`}
        </p>
      ) : null}
    </Panel>
  );
}

function Leader({ group, status }: { readonly group: string; readonly status: ClusterStatus | null }): ReactElement {
  const groupStatus = status?.groups.find(({ id }) => id === group);
  if (groupStatus === undefined) return <span className="font-sans text-ink-faint">unknown</span>;
  if (groupStatus.leader === null) return <Badge tone="bad">no leader</Badge>;
  return <span>{groupStatus.leader}</span>;
}

function Share({ group: { partitions } }: { readonly group: ShardGroup }): ReactElement {
  return (
    <span className="inline-flex items-center gap-2">
      <svg width="64" height="6" aria-hidden className="rounded-full bg-ink/10 text-accent">
        <rect width={(partitions / PARTITIONS) * 64} height="6" rx="3" fill="currentColor" />
      </svg>
      <span className="tnum">{formatNumber(partitions)} of 256</span>
    </span>
  );
}
