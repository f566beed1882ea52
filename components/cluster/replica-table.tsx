import type { ReactElement } from 'react';
import type { ClusterStatus, GroupStatus, NodeRow, ReplicaRow } from '../../lib/contract/cluster.ts';
import { formatNumber } from '../ui/format.ts';
import { ageText } from '../ui/time.tsx';
import { Button } from '../ui/button.tsx';
import { cx } from '../ui/cx.ts';
import { Table, Td, Th } from '../ui/table.tsx';
import { bytesText, durationText } from './format-units.ts';
import { isFresh } from '../shell/live/cluster-summary.ts';
import { NODE_STATE_LABELS, REPLICA_ROLE_LABELS } from './strings.ts';

const number = 'tnum text-right font-mono text-xs whitespace-nowrap';

export interface ReplicaTableProps {
  readonly status: ClusterStatus;
  readonly group: GroupStatus;
  /** Hands leadership over to a node; null if the reader may not do this. */
  readonly onMakeLeader: ((node: string) => void) | null;
}

/** Table of all replicas of a group with their figures. A row that is not current says so, and shows its age. */
export function ReplicaTable({ status, group, onMakeLeader }: ReplicaTableProps): ReactElement {
  const numbers = ['Term', 'Last', 'Committed', 'Applied', 'Lag', 'Lag, time', 'Last contact', 'Log from'];
  return (
    <Table label="Replicas">
      <thead>
        <tr>
          <Th>Node</Th>
          <Th>Role</Th>
          {numbers.map((name) => (
            <Th key={name} className="text-right">
              {name}
            </Th>
          ))}
          {onMakeLeader === null ? null : <Th>Actions</Th>}
        </tr>
      </thead>
      <tbody>
        {status.nodes.map((node) => (
          <Row
            key={node.id}
            node={node}
            replica={group.members.find((member) => member.node === node.id) ?? null}
            leader={group.leader}
            votes={status.cluster.store === undefined}
            onMakeLeader={onMakeLeader}
          />
        ))}
      </tbody>
    </Table>
  );
}

function Row({
  node,
  replica,
  leader,
  votes,
  onMakeLeader,
}: {
  readonly node: NodeRow;
  readonly replica: ReplicaRow | null;
  readonly leader: string | null;
  /** Whether nodes vote. If they do not, any of them may write. */
  readonly votes: boolean;
  readonly onMakeLeader: ((node: string) => void) | null;
}): ReactElement {
  const ageMs = Math.max(node.ageMs, replica?.ageMs ?? 0);
  const fresh = isFresh(node, ageMs);
  const known = (value: number | null | undefined): string => (value === null || value === undefined ? '–' : formatNumber(value));
  const eligible = fresh && leader !== null && replica?.role === 'follower' && (replica.voter || !votes);
  return (
    <tr className={fresh ? undefined : 'bg-sunken text-ink-faint'}>
      <Td className="font-mono font-medium">{node.id}</Td>
      <Td className="whitespace-nowrap">
        {fresh ? <Role node={node} replica={replica} votes={votes} /> : `${NODE_STATE_LABELS[node.state]}, as of ${ageText(ageMs)}`}
      </Td>
      <Td className={number}>{known(replica?.term)}</Td>
      <Td className={number}>{known(replica?.lastIndex)}</Td>
      <Td className={number}>{known(replica?.commitIndex)}</Td>
      <Td className={number}>{known(replica?.appliedIndex)}</Td>
      <LagCells node={node} replica={fresh ? replica : null} leads={fresh && node.id === leader} />
      <Td className={number}>{replica === null ? '–' : formatNumber(replica.snapshotIndex + 1)}</Td>
      {onMakeLeader === null ? null : (
        <Td className="py-0.5">
          {eligible ? (
            <Button size="sm" aria-label={`Make ${node.id} the leader`} onClick={() => onMakeLeader(node.id)}>
              Make leader
            </Button>
          ) : null}
        </Td>
      )}
    </tr>
  );
}

/** @param replica null if no current data is known */
function LagCells({
  node,
  replica,
  leads,
}: {
  readonly node: NodeRow;
  readonly replica: ReplicaRow | null;
  readonly leads: boolean;
}): ReactElement {
  const lag = replica?.lagEntries ?? null;
  const lagMs = replica?.lagMs ?? null;
  return (
    <>
      <Td className={cx(number, lag !== null && lag > 0 && 'font-medium text-warn')}>{lag === null ? '–' : formatNumber(lag)}</Td>
      <Td className={number}>{lagMs === null ? '–' : `${formatNumber(lagMs)} ms`}</Td>
      <Td className={number}>{leads ? 'leads' : contactText(replica === null ? node.lastContactMs : replica.lastContactMs)}</Td>
    </>
  );
}

function Role({
  node,
  replica,
  votes,
}: {
  readonly node: NodeRow;
  readonly replica: ReplicaRow | null;
  readonly votes: boolean;
}): ReactElement {
  if (replica === null) return <span>{NODE_STATE_LABELS[node.state]}</span>;
  const { role, voter } = replica;
  return (
    <span className={cx(role === 'leader' && 'font-medium text-accent', role === 'quarantined' && 'text-bad')}>
      {voter || !votes || role === 'read-replica' ? REPLICA_ROLE_LABELS[role] : `${REPLICA_ROLE_LABELS[role]} (no vote)`}
    </span>
  );
}

function contactText(ms: number | null): string {
  if (ms === null) return '–';
  return ms < 10_000 ? `${formatNumber(Math.round(ms))} ms` : durationText(ms);
}

/** Actions that an administrator can take on a member. */
export interface MemberActions {
  readonly onReplace: (node: string) => void;
  readonly onRemove: (node: string) => void;
  readonly onChangeRole: (node: string) => void;
}

function RoleButton({ node: { id, readReplica }, onClick }: { readonly node: NodeRow; readonly onClick: () => void }): ReactElement {
  const verb = readReplica === true ? 'Promote' : 'Demote';
  return (
    <Button size="sm" aria-label={`${verb} ${id}`} onClick={onClick}>
      {verb}
    </Button>
  );
}

/** Table of all nodes with their processes and disks, and with actions if the reader may take them. */
export function NodeTable({ status, actions }: { readonly status: ClusterStatus; readonly actions: MemberActions | null }): ReactElement {
  // During an upgrade, nodes of one version may run different builds. At other times builds tell nothing.
  const isMixed = new Set(status.nodes.filter(({ version }) => version !== null).map(({ build }) => build)).size > 1;
  return (
    <Table label="Nodes">
      <thead>
        <tr>
          <Th>Node</Th>
          <Th>State</Th>
          <Th>Address</Th>
          <Th>Version</Th>
          <Th className="text-right">Uptime</Th>
          <Th className="text-right">Data</Th>
          <Th className="text-right">Disk free</Th>
          {actions === null ? null : <Th>Actions</Th>}
        </tr>
      </thead>
      <tbody>
        {status.nodes.map((node) => {
          const fresh = isFresh(node, node.ageMs);
          return (
            <tr key={node.id} className={fresh ? undefined : 'bg-sunken text-ink-faint'}>
              <Td className="font-mono font-medium">
                {node.id}
                {node.id === status.node ? <span className="ml-2 font-sans text-xs font-normal text-ink-faint">this page</span> : null}
              </Td>
              <Td className="whitespace-nowrap">
                {node.readReplica === true ? 'read replica, ' : null}
                {NODE_STATE_LABELS[node.state]}
                {fresh ? '' : `, as of ${ageText(node.ageMs)}`}
              </Td>
              <Td className="font-mono text-xs whitespace-nowrap">{node.url}</Td>
              <Td className="font-mono text-xs whitespace-nowrap">
                {node.version ?? '–'}
                {isMixed && node.build !== undefined ? ` (${node.build})` : ''}
              </Td>
              <Td className={number}>{fresh && node.uptimeMs !== null ? durationText(node.uptimeMs) : '–'}</Td>
              <Td className={number}>{node.dataBytes === null ? '–' : bytesText(node.dataBytes)}</Td>
              <Td className={number}>{node.diskFreeBytes === null ? '–' : bytesText(node.diskFreeBytes)}</Td>
              {actions === null ? null : (
                <Td className="py-0.5">
                  <div className="flex gap-1.5">
                    {status.cluster.store === undefined ? <RoleButton node={node} onClick={() => actions.onChangeRole(node.id)} /> : null}
                    <Button size="sm" aria-label={`Replace ${node.id}`} onClick={() => actions.onReplace(node.id)}>
                      Replace
                    </Button>
                    <Button size="sm" look="danger" aria-label={`Remove ${node.id}`} onClick={() => actions.onRemove(node.id)}>
                      Remove
                    </Button>
                  </div>
                </Td>
              )}
            </tr>
          );
        })}
      </tbody>
    </Table>
  );
}
