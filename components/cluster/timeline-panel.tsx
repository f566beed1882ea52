'use client';

import { CircleAlert, CircleHelp, Copy, Crown, type LucideIcon, Play, Users, Vote } from 'lucide-react';
import { type ReactElement, useEffect, useState } from 'react';
import { useQueries, useQuery, useQueryClient } from '@tanstack/react-query';
import { isConfmanError } from '../../lib/client/errors.ts';
import { actionText } from '../audit/describe.ts';
import { formatNumber } from '../ui/format.ts';
import { Ago, Moment } from '../ui/time.tsx';
import { cx } from '../ui/cx.ts';
import { formatList } from './node-labels.ts';
import { type TimelineItem, timelineOf } from './timeline.ts';
import { Panel } from '../ui/page.tsx';
import { SkeletonLines } from '../ui/skeleton.tsx';
import type { ClusterStatus, GroupStatus } from '../../lib/contract/cluster.ts';
import { clusterAuditQuery, journalQuery } from './queries.ts';
import { keys } from '../shell/queries/keys.ts';
import { useConsole } from '../shell/console-provider.tsx';

const icons: Readonly<Record<TimelineItem['kind'], LucideIcon>> = {
  leader: Crown,
  candidate: Vote,
  started: Play,
  leaderless: CircleHelp,
  quarantined: CircleAlert,
  snapshot: Copy,
  configuration: Users,
  audit: Users,
};

/** Panel with the events of a group, from the nodes' journals and the audit. */
export function TimelinePanel({ status, group }: { readonly status: ClusterStatus; readonly group: GroupStatus }): ReactElement {
  const { api } = useConsole();
  const queries = useQueryClient();
  const reads = useQueries({
    queries: status.nodes.map(({ id, state }) => ({ ...journalQuery(api, group.id, id), enabled: state !== 'unreachable' })),
  });
  const journals = reads.flatMap(({ data }) => data ?? []);
  const audit = useQuery(clusterAuditQuery(api));

  // A change in the status means that the journals of the nodes contain new events.
  const statusKey = [
    group.term,
    group.leader,
    ...status.nodes.map(({ id, state }) => `${id}=${state}`),
    ...group.members.map(({ node, role, voter }) => `${node}=${role}/${voter}`),
  ].join(' ');
  const [handledKey, setHandledKey] = useState(statusKey);
  useEffect(() => {
    if (handledKey === statusKey) return;
    // oxlint-disable-next-line react/set-state-in-effect -- remembers the value that the effect has handled
    setHandledKey(statusKey);
    void queries.invalidateQueries({ queryKey: keys.journals(group.id) });
  }, [handledKey, statusKey, queries, group.id]);

  // A read can also fail on its way to the page's own node, which says nothing about the others.
  const silentNodes = status.nodes
    .filter(({ state }, at) => state === 'unreachable' || isConfmanError(reads[at]?.error, 'node-unreachable'))
    .map(({ id }) => id);
  return (
    <Panel title="Events" flush>
      {journals.length === 0 && audit.data === undefined ? (
        <SkeletonLines lines={5} className="p-4" />
      ) : (
        <TimelineList items={timelineOf(journals, audit.data ?? [])} />
      )}
      <p className="border-t px-4 py-2.5 text-xs text-ink-faint">
        Elections and restarts since each node last started, and membership changes from the audit log.{' '}
        {silentNodes.length === 0 ? null : `No response from ${formatList(silentNodes)}.`}
      </p>
    </Panel>
  );
}

/** List of elections, restarts and changes of members, the newest first. */
function TimelineList({ items }: { readonly items: readonly TimelineItem[] }): ReactElement {
  if (items.length === 0) return <p className="px-4 py-3 text-sm text-ink-soft">No events yet.</p>;
  return (
    // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- the list must scroll by keyboard too
    <ol aria-label="Events" tabIndex={0} className="scroll-thin max-h-96 overflow-auto px-4 py-3">
      {items.map((item, at) => {
        const Icon = icons[item.kind];
        const time = new Date(item.atMs).toISOString();
        return (
          <li key={item.id} className="relative flex gap-3 pb-3 last:pb-0">
            {at === items.length - 1 ? null : <span aria-hidden className="absolute top-6 bottom-0 left-[11px] w-px bg-line" />}
            <span
              className={cx(
                'flex size-6 shrink-0 items-center justify-center rounded-full border bg-surface [&_svg]:size-3.5',
                item.kind === 'leader' && 'border-accent/40 bg-accent-wash text-accent',
                (item.kind === 'quarantined' || item.kind === 'leaderless') && 'border-warn/40 bg-warn-wash text-warn',
              )}
            >
              <Icon aria-hidden />
            </span>
            <div className="flex min-w-0 flex-1 flex-wrap items-baseline justify-between gap-x-4 pt-0.5 text-sm">
              <span className={cx('min-w-0 break-words', item.kind === 'leader' && 'font-medium')}>{itemText(item)}</span>
              <span className="flex gap-2 text-xs text-ink-faint">
                <Moment time={time} />
                <Ago time={time} />
              </span>
            </div>
          </li>
        );
      })}
    </ol>
  );
}

function itemText(item: TimelineItem): string {
  switch (item.kind) {
    case 'leader':
      return `${item.node ?? ''} became leader in term ${formatNumber(item.term)}`;
    case 'candidate':
      return `${item.node ?? ''} stood for election in term ${formatNumber(item.term)}`;
    case 'snapshot':
      return `${item.node ?? ''} was too far behind and received a snapshot up to ${formatNumber(item.index)}`;
    case 'configuration':
      return membershipText(item.voters, item.learners);
    case 'audit':
      return `${actionText(item.action)} by ${item.actor}${item.message === '' ? '' : `: ${item.message}`}`;
    case 'started':
      return `${item.node ?? ''} started`;
    case 'leaderless':
      return `${item.node ?? ''} lost contact with the leader`;
    case 'quarantined':
      return `${item.node ?? ''} found damaged data and was taken out of service`;
  }
}

function membershipText(voters: readonly string[], learners: readonly string[]): string {
  return `Voting members are now ${formatList(voters)}${learners.length === 0 ? '' : `; learning: ${formatList(learners)}`}`;
}
