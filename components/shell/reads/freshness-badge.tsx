'use client';

import { Check, Server, TriangleAlert } from 'lucide-react';
import type { ReactElement } from 'react';
import { durationText, latencyText } from '../../../lib/kernel/duration-text.ts';
import { REGISTRY_GROUP } from '../../../lib/contract/token.ts';
import type { ReplicaReport } from '../../../lib/client/types.ts';
import type { ClusterStatus } from '../../../lib/contract/cluster.ts';
import { pluralize } from '../../ui/format.ts';
import type { ShownMeta } from '../queries/newest.ts';
import { useBypassedNode, useIsSynced, useLagOf, useLive, useStaleness } from '../live/live-provider.tsx';
import type { Staleness } from '../live/staleness.ts';
import { cx } from '../../ui/cx.ts';
import { OnDemand } from '../../ui/on-demand.tsx';
import type { OwnChange } from './own-change.ts';
import { commitLagText } from './format-freshness.ts';
import { useOutOfDateSince } from './out-of-date-bar.tsx';

/** Waiting time in milliseconds from which users notice a delay. */
const NOTICEABLE_WAIT_MS = 100;

const load = () => import('./freshness-popup.tsx');

/** The first groups of a version, without the registry's part, which says how the request was routed, and not how new the data is. */
function bareVersion(version: string, groupsMax = 2): string {
  const groups = version.split(',').filter((element) => !element.startsWith(`${REGISTRY_GROUP}=`));
  return groups.slice(0, groupsMax).join(', ') + (groups.length > groupsMax ? ', …' : '');
}

function warningOf({ node, cause, ageMs }: Staleness, { replicas }: ShownMeta): string {
  if (cause === 'is signed out') return 'Signed out';
  if (cause === 'is behind' && replicas.every((replica) => replica.node !== node)) return `${node} ${cause}; live updates are delayed`;
  return `${node} ${cause}; values may be ${ageMs === null || ageMs < 1000 ? 'outdated' : `${durationText(ageMs)} old`}`;
}

/** Returns which version a response has, or whether it has the user's change. */
function versionText({ replicas, version }: ShownMeta, ownChange: OwnChange | null, isIncluded: boolean): string {
  if (ownChange === null) return version === null ? pluralize(replicas.length, 'group', 'groups') : `Version ${bareVersion(version)}`;
  return isIncluded ? `Includes your change ${ownChange.version}` : `Does not include your change ${ownChange.version} yet`;
}

/** The lag of the page's node does not concern a response that the leader has served instead, while polling keeps it current. */
function useStalenessOf({ replicas }: ShownMeta): Staleness | null {
  const staleness = useStaleness(replicas.map(({ group }) => group));
  const bypassedNode = useBypassedNode();
  return useIsSynced() && bypassedNode !== null && replicas.every(({ node }) => node !== bypassedNode) ? null : staleness;
}

const lacksStatus = (staleness: Staleness | null): boolean =>
  staleness?.cause === 'is signed out' || staleness?.cause === 'does not respond' || staleness?.cause === 'gets no live updates';

function currentRole(replica: ReplicaReport, status: ClusterStatus | null): string {
  return (status?.groups.find(({ id }) => id === replica.group)?.members.find(({ node }) => node === replica.node) ?? replica).role;
}

function StateIcon({ isCalm, isIncluded }: { readonly isCalm: boolean; readonly isIncluded: boolean }): ReactElement {
  if (!isCalm) return <TriangleAlert className="size-3 shrink-0" aria-hidden />;
  return isIncluded ? <Check className="size-3.5 shrink-0 text-ok" aria-hidden /> : <Server className="size-3 shrink-0" aria-hidden />;
}

/** One line that says which version a page shows, which node served it, and that node's current commit lag. A click shows the details. */
export function FreshnessBadge({ read, own = null }: { readonly read: ShownMeta; readonly own?: OwnChange | null }): ReactElement | null {
  const lagOf = useLagOf();
  const { replicas } = read;
  const staleness = useStalenessOf(read);
  const { status } = useLive();
  const isOutOfDate = useOutOfDateSince() !== null;
  const [replica] = replicas;
  if (replica === undefined) return null;
  // A response from several groups is as late and as stale as its worst part.
  const longestWaitMs = Math.max(...replicas.map(({ waitedMs }) => waitedMs ?? 0));
  // The status tells whether the page's own node is still stale. Of another node, only the response is known.
  const staleRead = replicas.find(({ stale, node }) => stale && node !== status?.node);
  const warning = staleness === null ? staleRead && `${staleRead.node} is stale` : warningOf(staleness, read);
  const stale = warning !== undefined;
  const lags = replicas.flatMap(({ node, lag }) => (lagOf(node) === undefined ? lag : lagOf(node)) ?? []);
  const isAddedLocally = own?.included === false && read.withOwnWrites === true;
  const isIncluded = own?.included === true || isAddedLocally;
  const lag = lags.length < replicas.length || lacksStatus(staleness) ? null : Math.max(...lags);
  return (
    <OnDemand
      kind="dialog"
      load={load}
      popup={{ read, warning }}
      trigger={
        <button
          type="button"
          data-testid="freshness"
          data-version
          className={cx(
            'tnum inline-flex min-h-6 max-w-full text-left items-center gap-1.5 rounded-md px-1.5 text-2xs',
            stale
              ? 'border border-bad/40 bg-bad-wash font-medium text-bad'
              : cx('hover:bg-ink/6 hover:text-ink', isOutOfDate ? 'text-warn' : 'text-ink-faint'),
          )}
        >
          <StateIcon isCalm={!stale && !isOutOfDate} isIncluded={isIncluded} />
          <span className="flex min-w-0 flex-wrap">
            {stale ? (
              <span data-testid={isOutOfDate ? undefined : 'out-of-date'}>
                {warning}
                <span className="whitespace-pre max-sm:invisible"> · </span>
              </span>
            ) : null}
            <span className={cx('flex min-w-0 whitespace-pre', own !== null && !isIncluded && !stale && 'text-warn')}>
              <span className="truncate">
                {versionText(read, own, isIncluded)}
                <span className="max-sm:hidden">
                  {isAddedLocally && read.version !== null ? ` · other values from version ${bareVersion(read.version)}` : null}
                  {` · served by ${replica.node}${stale || replicas.length > 1 ? '' : ` (${currentRole(replica, status)})`}`}
                </span>
              </span>
              {` · ${commitLagText(lag)}`}
              {longestWaitMs < NOTICEABLE_WAIT_MS ? null : <span className="max-sm:hidden"> · waited {latencyText(longestWaitMs)}</span>}
            </span>
          </span>
        </button>
      }
    />
  );
}
