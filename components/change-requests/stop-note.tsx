'use client';

import type { ReactElement } from 'react';
import { groupText, stopGroups } from '../../lib/changes/stops.ts';
import { isFailure, isOrdinary } from '../../lib/contract/stops.ts';
import { useStops } from '../rollouts/use-stops.ts';
import { paths } from '../shell/paths.ts';
import { Link } from '../ui/link.tsx';
import { applyAdvice } from './apply-advice.ts';
import type { RequestProps } from './use-request-step.ts';

/** Says whether a user has stopped a request, or the keys of an open one, and what that means for its pipeline. */
export function StopNote({ request }: Pick<RequestProps, 'request'>): ReactElement | null {
  const { namespace, number, state, origin, keys = [] } = request;
  const stops = useStops(state === 'open' || state === 'closed' ? [namespace] : [])?.filter(
    (stop) => !isFailure(stop.cause) && (origin === 'apply' || !isOrdinary(stop)),
  );
  if (stops === undefined) return null;
  const [own] = stopGroups(stops.filter((stop) => stop.request === number));
  const [other] = stopGroups(stops.filter((stop) => stop.request !== number && keys.includes(stop.key)));
  const advice = state === 'closed' ? applyAdvice(request, own !== undefined) : undefined;
  return (
    <>
      {own === undefined ? null : (
        <p className="break-words">
          {groupText(own)}. That lasts until the files of a pipeline agree, or an editor{' '}
          <Link href={paths.namespace(namespace)} className="underline underline-offset-2">
            lifts the stop
          </Link>
          {state === 'open' ? ', or continues this request.' : '.'}
        </p>
      )}
      {other === undefined ? null : <p className="break-words">{groupText(other)}.</p>}
      {advice === undefined ? null : <p>{advice}</p>}
    </>
  );
}
