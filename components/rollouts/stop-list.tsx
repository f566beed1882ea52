'use client';

import { OctagonX } from 'lucide-react';
import { type ReactElement, Suspense, useState } from 'react';
import { type StopGroup, byUrgency, stopGroups, groupText, stoppedKeys } from '../../lib/changes/stops.ts';
import type { Stop } from '../../lib/contract/schemas/stops.ts';
import { leafOf } from '../../lib/contract/stages.ts';
import { isFailure, isOrdinary } from '../../lib/contract/stops.ts';
import { paths } from '../shell/paths.ts';
import { useHasRole } from '../shell/permissions.ts';
import { useOpenRequests } from '../shell/queries/use-open-requests.ts';
import { Button } from '../ui/button.tsx';
import { cx } from '../ui/cx.ts';
import { lazyPart } from '../ui/lazy-part.ts';
import { Link } from '../ui/link.tsx';
import { Ago } from '../ui/time.tsx';

const LiftDialog = lazyPart(async () => (await import('./lift-dialog.tsx')).LiftDialog);

const SHOWN_MAX = 2;

interface StopListProps {
  readonly stops: readonly Stop[];
  /** The path within which the stops of a change are lifted together. */
  readonly service: string;
}

/** The stopped keys of a page's namespaces. The most urgent come first, and of each kind the newest. */
export function StopList({ stops, service }: StopListProps): ReactElement {
  const [showsAll, setShowsAll] = useState(false);
  const [lifted, setLifted] = useState<StopGroup | null>(null);
  const groups = stopGroups(stops).toSorted(byUrgency);
  return (
    <section aria-label="Stopped keys" className="scroll-thin max-h-[25dvh] shrink-0 overflow-y-auto border-t bg-ground px-4 text-sm">
      <ul>
        {(showsAll ? groups : groups.slice(0, SHOWN_MAX)).map((group) => (
          <StopRow key={JSON.stringify(group[0])} group={group} onLift={() => setLifted(group)} />
        ))}
      </ul>
      {groups.length > SHOWN_MAX ? (
        <Button size="sm" variant="quiet" className="mb-1" aria-expanded={showsAll} onClick={() => setShowsAll(!showsAll)}>
          {showsAll ? 'Show fewer stops' : `and ${groups.length - SHOWN_MAX} more`}
        </Button>
      ) : null}
      <Suspense>{lifted === null ? null : <LiftDialog group={lifted} service={service} onClose={() => setLifted(null)} />}</Suspense>
    </section>
  );
}

function StopRow({ group, onLift }: { readonly group: StopGroup; readonly onLift: () => void }): ReactElement {
  const [{ namespace, cause, time, request, change }] = group;
  const isEditor = useHasRole('editor', namespace);
  // Of the viewers, only its approvers see a request.
  const seesRequest = useOpenRequests().some((one) => one.namespace === namespace && one.number === request) || isEditor;
  const [label, href] =
    request === undefined
      ? ['Show change', change && paths.change(namespace, change)]
      : ['Show request', seesRequest ? paths.request({ namespace, number: request }) : undefined];
  return (
    <li className="flex min-h-8 items-center gap-2 py-1">
      <OctagonX className={cx('size-3.5 shrink-0', isFailure(cause) || isOrdinary(group[0]) ? 'text-ink-soft' : 'text-warn')} aria-hidden />
      <p className="min-w-0 grow wrap-anywhere">
        <span className="font-medium">{leafOf(namespace)}</span>: {groupText(group)}{' '}
        <span className="text-ink-soft">
          (<Ago time={time} />
          ). {isFailure(cause) ? 'Pipelines need a rollout for it.' : 'Pipelines leave it as it is.'}
        </span>{' '}
        {href === undefined ? null : (
          <Link href={href} className="whitespace-nowrap underline underline-offset-2">
            {label}
          </Link>
        )}
      </p>
      {isEditor ? (
        <Button size="sm" aria-label={`Lift the stop of ${stoppedKeys(group)} in ${namespace}`} onClick={onLift}>
          Lift
        </Button>
      ) : null}
    </li>
  );
}
