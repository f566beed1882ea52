import type { ReactElement } from 'react';
import type { ClusterStatus, GroupStatus, NodeRow } from '../../lib/contract/cluster.ts';
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import { Badge } from '../ui/badge.tsx';
import { Button } from '../ui/button.tsx';
import { cx } from '../ui/cx.ts';
import { formatNumber } from '../ui/format.ts';
import { Table, Td, Th, TableHead } from '../ui/table.tsx';
import { isFresh } from '../shell/live/cluster-summary.ts';
import { NODE_STATE_LABELS, REPLICA_ROLE_LABELS } from './node-labels.ts';
import { lagText } from '../shell/reads/format-freshness.ts';

export interface GroupsOverviewProps {
  readonly status: ClusterStatus;
  readonly chosen: string;
  readonly onChoose: (group: string) => void;
}

/** Table of all groups with a row for each: its leader, and how far it is on every node. */
export function GroupsOverview({ status, chosen, onChoose }: GroupsOverviewProps): ReactElement {
  const groups = status.groups.toSorted(
    (a, b) => Number(b.id === DEFAULT_GROUP) - Number(a.id === DEFAULT_GROUP) || (a.id < b.id ? -1 : 1),
  );
  return (
    <Table label="Raft groups">
      <TableHead columns={['Group', 'Leader']}>
        <Th className="text-right">Committed</Th>
        {status.nodes.map(({ id }) => (
          <Th key={id} className="font-mono">
            {id}
          </Th>
        ))}
      </TableHead>
      <tbody>
        {groups.map((group) => (
          <tr key={group.id} className={group.id === chosen ? 'bg-accent-wash' : undefined}>
            <Td className="py-0.5">
              <Button
                size="sm"
                variant="quiet"
                aria-pressed={group.id === chosen}
                aria-label={`Show the group ${group.id}`}
                onClick={() => onChoose(group.id)}
                className={cx('-ml-2 font-mono text-[0.8125rem]', group.id === chosen && 'text-accent')}
              >
                {group.id}
              </Button>
            </Td>
            <Td className="font-mono text-xs whitespace-nowrap">
              {group.leader === null ? <Badge tone="bad">no leader</Badge> : group.leader}
            </Td>
            <Td className="tnum text-right font-mono text-xs">{formatNumber(group.commitIndex)}</Td>
            {status.nodes.map((node) => (
              <Td key={node.id} className="text-xs whitespace-nowrap">
                <Replica node={node} group={group} />
              </Td>
            ))}
          </tr>
        ))}
      </tbody>
    </Table>
  );
}

function Replica({ node, group }: { readonly node: NodeRow; readonly group: GroupStatus }): ReactElement {
  const replica = group.members.find((member) => member.node === node.id);
  if (replica === undefined)
    return (
      <span className="text-ink-faint">
        <span aria-hidden>–</span>
        <span className="sr-only">no replica</span>
      </span>
    );
  if (!isFresh(node, Math.max(node.ageMs, replica.ageMs))) return <span className="text-ink-faint">{NODE_STATE_LABELS[node.state]}</span>;
  const { role, lagEntries } = replica;
  if (role === 'quarantined') return <Badge tone="bad">quarantined</Badge>;
  const behind = lagEntries !== null && lagEntries > 0;
  return (
    <span className={behind ? 'font-medium text-warn' : undefined}>
      {REPLICA_ROLE_LABELS[role]}
      {role === 'leader' && !behind ? null : <span className={behind ? undefined : 'text-ink-faint'}>, {lagText(lagEntries)}</span>}
    </span>
  );
}
