'use client';

import type { ReactElement } from 'react';
import type { RequestName } from '../../lib/client/resources/change-requests.ts';
import { phaseOf } from '../../lib/contract/life-cycle.ts';
import { isActive } from '../../lib/contract/rollouts.ts';
import type { RequestSummary } from '../../lib/contract/schemas/change-requests.ts';
import { useLayers } from '../policies/environment.tsx';
import { useConsole } from '../shell/console-provider.tsx';
import { paths } from '../shell/paths.ts';
import { useOpenRequests } from '../shell/queries/use-open-requests.ts';
import { Link } from '../ui/link.tsx';
import { Notice } from '../ui/notice.tsx';
import type { ChangedKeys } from './use-key-previews.ts';
import { useReach } from './use-reach.ts';

const SHOWN_MAX = 3;

interface QueueNoticeProps {
  /** What is to be rolled out. */
  readonly changes: readonly ChangedKeys[];
  /** Of an existing request, which goes before younger ones. */
  readonly createdAt?: string;
  /** Requests that are ended first. */
  readonly ended?: readonly RequestName[] | undefined;
}

/** Names the rollouts that go before a new one, as far as the user may see them; nothing if there are none. */
export function QueueNotice({ changes, createdAt, ended = [] }: QueueNoticeProps): ReactElement | null {
  const hasQueue = useConsole().session.capabilities?.hasRolloutQueue === true;
  const namespaces = changes.map(({ namespace }) => namespace);
  const linked = new Set([...useLayers(namespaces), ...namespaces.flatMap(useReach(namespaces).reachOf)]);
  const goesFirst = (one: RequestSummary): boolean =>
    isActive(one.rollout?.state) || (phaseOf(one) === 'waiting' && (createdAt === undefined || one.createdAt < createdAt));
  const inFront = useOpenRequests()
    .filter((one) => linked.has(one.namespace) && goesFirst(one) && !ended.some((other) => paths.request(other) === paths.request(one)))
    .toReversed();
  if (inFront.length === 0) return null;
  const overlaps = inFront.some(({ namespace, keys = [] }) =>
    changes.some((change) => change.namespace === namespace && change.edits.some(({ key }) => keys.includes(key))),
  );
  return (
    <Notice
      variant={overlaps || !hasQueue ? 'warn' : 'info'}
      title={hasQueue ? 'The rollout is queued, and starts by itself after:' : 'The rollout cannot start before the end of:'}
    >
      {inFront.slice(0, SHOWN_MAX).map((one) => (
        <Link
          key={paths.request(one)}
          href={paths.request(one)}
          target="_blank"
          className="block min-h-6 break-words underline underline-offset-2"
        >
          {one.namespace} #{one.number}: {one.title}
        </Link>
      ))}
      {inFront.length > SHOWN_MAX ? <p>and {inFront.length - SHOWN_MAX} more</p> : null}
      {overlaps ? <p>If an earlier rollout publishes the same keys, this one is cancelled and has to be merged.</p> : null}
    </Notice>
  );
}
