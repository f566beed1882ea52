'use client';

import type { ReactElement } from 'react';
import type { RequestName } from '../../lib/client/resources/change-requests.ts';
import { type Place, byPlace, placeOf } from '../../lib/contract/queue.ts';
import type { RequestSummary } from '../../lib/contract/schemas/change-requests.ts';
import { paths } from '../shell/paths.ts';
import { useOpenRequests } from '../shell/queries/use-open-requests.ts';
import { Link } from '../ui/link.tsx';
import { Notice } from '../ui/notice.tsx';
import { queueOf } from './queues.ts';
import { rivalsOf } from './rivals.ts';
import type { ChangedKeys } from './use-key-previews.ts';
import { useReach } from './use-reach.ts';

const SHOWN_MAX = 3;

interface QueueNoticeProps {
  /** What is to be rolled out. */
  readonly changes: readonly ChangedKeys[];
  /** By default that of a new request, at the end of the queue. */
  readonly place?: Place | undefined;
  /** Requests that are ended first. */
  readonly ended?: readonly RequestName[] | undefined;
}

export function RequestLinks({
  requests,
  max = SHOWN_MAX,
}: {
  readonly requests: readonly RequestSummary[];
  readonly max?: number;
}): ReactElement {
  return (
    <>
      {requests.slice(0, max).map((one) => (
        <Link
          key={paths.request(one)}
          href={paths.request(one)}
          target="_blank"
          className="block min-h-6 break-words underline underline-offset-2"
        >
          {one.namespace} #{one.number}: {one.title}
        </Link>
      ))}
      {requests.length > max ? <p>and {requests.length - max} more</p> : null}
    </>
  );
}

/** Names the running and waiting rollouts of the same keys; nothing if there are none. */
export function RivalNotice({ changes, place, ended = [] }: QueueNoticeProps): ReactElement | null {
  const skipped = new Set([place ?? [], ended].flat().map(paths.request));
  const rivals = rivalsOf(useOpenRequests(), changes).filter((one) => !skipped.has(paths.request(one)));
  if (rivals.length === 0) return null;
  return (
    <Notice variant="warn" title="The same keys are being rolled out, or wait for that, in:">
      <RequestLinks requests={rivals} />
      {place?.isUndo === true
        ? 'This undo ends the requests that have other values for them.'
        : 'A rollout of other values is refused until those requests are published, rolled back or cancelled.'}
    </Notice>
  );
}

/** Names the rollouts that go before a new one, or make way for an undo, as far as the user may see them; nothing if there are none. */
export function QueueNotice(props: QueueNoticeProps): ReactElement {
  return (
    <>
      <RivalNotice {...props} />
      <RolloutsInFront {...props} />
    </>
  );
}

function RolloutsInFront({ changes, place, ended = [] }: QueueNoticeProps): ReactElement {
  const namespaces = changes.map(({ namespace }) => namespace);
  const { turnsOf } = useReach(namespaces);
  const open = useOpenRequests();
  const skipped = new Set([...ended, ...rivalsOf(open, changes)].map(paths.request));
  const { active, waiting } = queueOf(open, namespaces.flatMap(turnsOf));
  const goesFirst = (one: RequestSummary): boolean => place === undefined || byPlace(placeOf(one), place) < 0;
  const others = [...active, ...waiting.filter(goesFirst)].filter((one) => !skipped.has(paths.request(one)));
  const makesWay = (one: RequestSummary): boolean => place?.isUndo === true && one.isUndo !== true;
  const [preempted, inFront] = [others.filter(makesWay), others.filter((one) => !makesWay(one))];
  const overlaps = inFront.some(({ namespace, keys = [] }) =>
    changes.some((change) => change.namespace === namespace && change.edits.some(({ key }) => keys.includes(key))),
  );
  return (
    <>
      {preempted.length === 0 ? null : (
        <Notice variant="info" title="The undo goes first. When it starts, Confman rolls back:">
          <RequestLinks requests={preempted} />
          <p>Each starts again afterwards, unless a user has paused it.</p>
        </Notice>
      )}
      {inFront.length === 0 ? null : (
        <Notice variant={overlaps ? 'warn' : 'info'} title="The rollout is queued, and starts by itself after:">
          <RequestLinks requests={inFront} />
          {overlaps ? <p>If an earlier rollout publishes the same keys, this one is cancelled and has to be merged.</p> : null}
        </Notice>
      )}
    </>
  );
}
