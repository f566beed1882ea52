import { ArrowDownUp, Crown, Replace, Trash2 } from 'lucide-react';
import type { ReactElement } from 'react';
import type { ClusterStatus, GroupStatus, NodeRow, ReplicaRow } from '../../lib/contract/cluster.ts';
import { formatNumber } from '../ui/format.ts';
import { ageText } from '../ui/time.tsx';
import { cx } from '../ui/cx.ts';
import { Table, Td, Th, TableHead, ActionsTh } from '../ui/table.tsx';
import { bytesText } from './format-units.ts';
import { isFresh } from '../shell/live/cluster-summary.ts';
import { NODE_STATE_LABELS, REPLICA_ROLE_LABELS } from './node-labels.ts';
import { ActionsMenu } from '../shell/actions-menu.tsx';
import { lagText } from '../shell/reads/format-freshness.ts';
import { durationText, latencyText } from '../../lib/kernel/duration-text.ts';

export type NodeAction = 'lead' | 'role' | 'replace' | 'remove';

export interface NodeTableProps {
  readonly status: ClusterStatus;
  readonly group: GroupStatus;
  /** Whether terms and log indexes are shown. */
  readonly detailed: boolean;
  /** Null if the user may not manage nodes. */
  readonly onAction: ((action: NodeAction, node: string) => void) | null;
}

const COLUMNS = ['Address', 'Version', 'Uptime', 'Disk free'] as const;
const DETAILED_COLUMNS = [...COLUMNS, 'Data', 'Last contact', 'Term', 'Log from', 'Last', 'Committed', 'Applied'] as const;

const formatOrDash = (value: number | null | undefined, format = formatNumber): string =>
  value === null || value === undefined ? '–' : format(value);

/** Table of all nodes with their replicas of a group. A row that is not current says so, and shows its age. */
export function NodeTable(props: NodeTableProps): ReactElement {
  const { status, detailed, onAction } = props;
  return (
    <Table label="Nodes">
      <TableHead columns={['Node', 'Role', 'Commit lag']}>
        {(detailed ? DETAILED_COLUMNS : COLUMNS).map((name) => (
          <Th key={name} className={cx(!detailed && 'max-md:hidden')}>
            {name}
          </Th>
        ))}
        {onAction && <ActionsTh />}
      </TableHead>
      <tbody>
        {status.nodes.map((node) => (
          <Row key={node.id} {...props} node={node} />
        ))}
      </tbody>
    </Table>
  );
}

function Row({ status, group, detailed, onAction, node }: NodeTableProps & { readonly node: NodeRow }): ReactElement {
  const replica = group.members.find((member) => member.node === node.id);
  const ageMs = Math.max(node.ageMs, replica?.ageMs ?? 0);
  const fresh = isFresh(node, ageMs);
  const freshReplica = fresh ? replica : undefined;
  // With an external log nobody votes, and any node may lead.
  const hasVoting = status.cluster.store === undefined;
  const mayLead = group.leader !== null && freshReplica?.role === 'follower' && (freshReplica.voter || !hasVoting);
  const cells = cellsOf(status, node, replica, fresh);
  return (
    <tr className={fresh ? undefined : 'bg-sunken text-ink-faint'}>
      <Td className="font-mono font-medium">{node.id}</Td>
      <Td className={cx(freshReplica?.role === 'quarantined' && 'text-bad')}>
        {roleText(node, freshReplica, hasVoting)}
        {fresh ? null : `, as of ${ageText(ageMs)}`}
      </Td>
      <LagCell replica={freshReplica} />
      {(detailed ? DETAILED_COLUMNS : COLUMNS).map((name) => (
        <Td key={name} className={cx('tnum text-xs whitespace-nowrap', !detailed && 'max-md:hidden')}>
          {cells[name]}
        </Td>
      ))}
      {onAction && (
        <Td className="py-0.5 text-right">
          <ActionsMenu
            name={node.id}
            actions={[
              mayLead && { label: 'Make leader', Icon: Crown, onChoose: () => onAction('lead', node.id) },
              hasVoting && {
                label: node.readReplica === true ? 'Promote' : 'Demote',
                Icon: ArrowDownUp,
                onChoose: () => onAction('role', node.id),
              },
              { label: 'Replace', Icon: Replace, onChoose: () => onAction('replace', node.id) },
              { label: 'Remove', Icon: Trash2, onChoose: () => onAction('remove', node.id) },
            ]}
          />
        </Td>
      )}
    </tr>
  );
}

function LagCell({ replica }: { readonly replica: ReplicaRow | undefined }): ReactElement {
  const { lagEntries = null, lagMs = null } = replica ?? {};
  const isBehind = lagEntries !== null && lagEntries > 0;
  return (
    <Td className={cx('tnum', isBehind && 'font-medium text-warn')}>
      {formatOrDash(lagEntries, lagText)}
      {isBehind && lagMs !== null ? ` for ${latencyText(lagMs)}` : null}
    </Td>
  );
}

function cellsOf({ nodes }: ClusterStatus, node: NodeRow, replica: ReplicaRow | undefined, fresh: boolean) {
  // During an upgrade, nodes of one version may run different builds. At other times builds tell nothing.
  const isMixed = new Set(nodes.filter(({ version }) => version !== null).map(({ build }) => build)).size > 1;
  return {
    Address: node.url,
    Version: `${node.version ?? '–'}${isMixed && node.build !== undefined ? ` (${node.build})` : ''}`,
    Uptime: formatOrDash(fresh ? node.uptimeMs : null, durationText),
    'Disk free': formatOrDash(node.diskFreeBytes, bytesText),
    Data: formatOrDash(node.dataBytes, bytesText),
    'Last contact': formatOrDash((fresh ? (replica ?? node) : node).lastContactMs, latencyText),
    Term: formatOrDash(replica?.term),
    'Log from': formatOrDash(replica && replica.snapshotIndex + 1),
    Last: formatOrDash(replica?.lastIndex),
    Committed: formatOrDash(replica?.commitIndex),
    Applied: formatOrDash(replica?.appliedIndex),
  };
}

function roleText(node: NodeRow, replica: ReplicaRow | undefined, hasVoting: boolean): string {
  if (replica === undefined) return `${node.readReplica === true ? 'read replica, ' : ''}${NODE_STATE_LABELS[node.state]}`;
  return `${REPLICA_ROLE_LABELS[replica.role]}${replica.voter || !hasVoting || replica.role === 'read-replica' ? '' : ' (no vote)'}`;
}
