'use client';

import type { ReactElement } from 'react';
import { conditionLine, unavailableLine } from '../../lib/changes/restart-text.ts';
import { CONDITIONS } from '../../lib/contract/restarts.ts';
import type { Restarts, SourceRestarts } from '../../lib/contract/schemas/restarts.ts';
import { useOpenRequests } from '../shell/queries/use-open-requests.ts';
import { paths } from '../shell/paths.ts';
import { Link } from '../ui/link.tsx';
import { Notice } from '../ui/notice.tsx';

export interface RestartNoticesProps {
  readonly namespace: string;
  readonly restarts: Restarts;
}

/** The instances of a namespace that are down, or do not run its current values. */
export function RestartNotices({ namespace, restarts }: RestartNoticesProps): ReactElement {
  const { counts, unavailable = [] } = restarts;
  // Every restart makes an instance unavailable for a moment, which matters only if others wait for it.
  const isFailing = unavailable.some(({ state }) => state === 'failing');
  const downText = isFailing || counts.waiting > 0 ? unavailableLine(unavailable) : null;
  const lines = CONDITIONS.flatMap((condition) => conditionLine(restarts, condition) ?? []);
  return (
    <section aria-label={`Restarts in ${namespace}`} className="flex flex-col gap-2 break-words empty:hidden">
      {lines.length === 0 ? null : (
        <Notice
          variant={counts.fallback > 0 ? 'warn' : 'wait'}
          title={
            <Link href={paths.clients(namespace)} className="underline underline-offset-2">
              Not all instances of {namespace} run the published values
            </Link>
          }
        >
          {lines.join('. ')}.
        </Notice>
      )}
      {downText === null ? null : <Notice variant={isFailing ? 'warn' : 'wait'} title={`${namespace}: ${downText}`} />}
      {restarts.sources?.map((source) => (
        <SourceNotice key={source.namespace} source={source} />
      ))}
    </section>
  );
}

/** Notice about the rollout of a namespace that this one inherits from, unless that is among the open change requests that the user sees. */
function SourceNotice({ source: { namespace, rollout } }: { readonly source: SourceRestarts }): ReactElement | null {
  const isListed = useOpenRequests().some((one) => one.namespace === namespace && one.number === rollout);
  if (rollout === null || isListed) return null;
  return <Notice variant="info" title={`${namespace} #${rollout} is being rolled out, so some instances may run other inherited values`} />;
}
