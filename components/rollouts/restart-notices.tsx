'use client';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { IDLE_TEXT, conditionLine, downOnHold, fixText, unavailableLine } from '../../lib/changes/restart-text.ts';
import type { RestartHold, Restarts, SourceRestarts } from '../../lib/contract/schemas/restarts.ts';
import { joinTruncated } from '../../lib/kernel/truncate.ts';
import { useOpenRequests } from '../shell/queries/use-open-requests.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { errorText } from '../shell/field-errors.ts';
import { paths } from '../shell/paths.ts';
import { useHasRole } from '../shell/permissions.ts';
import { showAcknowledged } from '../shell/writes/show-acknowledged.ts';
import { Button } from '../ui/button.tsx';
import { Link } from '../ui/link.tsx';
import { Notice } from '../ui/notice.tsx';
import { keys } from '../shell/queries/keys.ts';

const HOLDS_SHOWN_MAX = 3;

export interface RestartNoticesProps {
  readonly namespace: string;
  readonly restarts: Restarts;
}

/** The services of a namespace that are on hold, and the instances that do not run its current values. */
export function RestartNotices({ namespace, restarts }: RestartNoticesProps): ReactElement {
  const { holds, counts, unavailable = [] } = restarts;
  // Every restart makes an instance unavailable for a moment, which matters only if others wait for it.
  const isFailing = unavailable.some(({ state }) => state === 'failing');
  const downText = isFailing || counts.waiting > 0 ? unavailableLine(unavailable) : null;
  const lines = (['fallback', 'held', 'waiting'] as const).flatMap((condition) => conditionLine(restarts, condition) ?? []);
  return (
    <section aria-label={`Restarts in ${namespace}`} className="flex flex-col gap-2 break-words empty:hidden">
      {holds.slice(0, HOLDS_SHOWN_MAX).map((hold) => (
        <HoldNotice
          key={`${hold.service} ${hold.kind} ${hold.since}`}
          hold={hold}
          isBlocked={downOnHold(restarts, hold.service).length > 0}
        />
      ))}
      {holds.length > HOLDS_SHOWN_MAX ? <p className="text-xs text-ink-soft">and {holds.length - HOLDS_SHOWN_MAX} more holds</p> : null}
      {lines.length === 0 ? null : (
        <Notice
          variant={counts.fallback + counts.held > 0 ? 'warn' : 'wait'}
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

/**
 * Notice about a namespace that this one inherits from: the services that it has put on hold, or else its rollout, unless that is among the
 * open change requests that the user sees.
 */
function SourceNotice({
  source: { namespace, rollout, heldServices, holds = [] },
}: {
  readonly source: SourceRestarts;
}): ReactElement | null {
  const isListed = useOpenRequests().some((one) => one.namespace === namespace && one.number === rollout);
  if (heldServices.length > 0)
    return (
      <Notice variant="bad" title={`On hold after a change of ${namespace}: ${joinTruncated(heldServices, HOLDS_SHOWN_MAX)}`}>
        <UndoCommand command={holds.find(({ idle }) => idle !== true)?.undo} />
      </Notice>
    );
  if (rollout === null || isListed) return null;
  return <Notice variant="info" title={`${namespace} #${rollout} is being rolled out, so some instances may run other inherited values`} />;
}

function HoldNotice({
  hold: { namespace, service, status, keys: heldKeys, undo, idle },
  isBlocked,
}: {
  readonly hold: RestartHold;
  readonly isBlocked: boolean;
}): ReactElement {
  const { client } = useConsole().api;
  const queries = useQueryClient();
  const { mutate, isPending, error } = useMutation({
    mutationFn: async () => client.restarts.release(namespace, { service }),
    onSuccess: async () => showAcknowledged(queries, keys.restarts(namespace)),
    onSettled: () => void queries.invalidateQueries({ queryKey: keys.readers(namespace) }),
  });
  const releaseButton = (
    <Button size="sm" aria-disabled={isPending} aria-label={`Release ${service}`} onClick={() => (isPending ? undefined : mutate())}>
      Release
    </Button>
  );
  return (
    <Notice variant="bad" title={`${namespace}: ${status}`} actions={useHasRole('editor', namespace) ? releaseButton : undefined}>
      {idle === true ? `${IDLE_TEXT}.` : `${fixText(heldKeys)}, so that another instance tries the published values.`}
      {isBlocked ? ' None does while too many instances are down (Maximum unavailable).' : null}
      <UndoCommand command={idle === true ? undefined : undo} />
      <p role="alert" className="font-medium text-bad empty:hidden">
        {error && errorText(error)}
      </p>
    </Notice>
  );
}

function UndoCommand({ command }: { readonly command: string | undefined }): ReactElement | null {
  return command === undefined ? null : (
    <p>
      Undo the write: <code className="font-mono select-all">{command}</code>
    </p>
  );
}
