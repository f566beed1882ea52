'use client';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { type StopGroup, liftStops, stoppedKeys, stopsWithin } from '../../lib/changes/stops.ts';
import type { Stop } from '../../lib/contract/schemas/stops.ts';
import { groupBy } from '../../lib/kernel/group-by.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { useRoleCheck } from '../shell/permissions.ts';
import { LATEST } from '../shell/queries/console-api.ts';
import { keys } from '../shell/queries/keys.ts';
import { useSnapshot } from '../shell/queries/use-snapshot.tsx';
import { ConfirmDialog } from '../shell/writes/confirm-dialog.tsx';
import { showAcknowledged } from '../shell/writes/show-acknowledged.ts';
import { writeFailure } from '../shell/writes/write-failure.ts';
import { toast } from '../ui/toast.ts';

interface LiftDialogProps {
  readonly group: StopGroup;
  readonly service: string;
  readonly onClose: () => void;
}

function linesOf(stops: readonly Stop[]): readonly string[] {
  return [...groupBy(stops, ({ namespace }) => namespace)].map(([namespace, some]) => `${namespace}: ${stoppedKeys(some)}`);
}

/** Lifts the stops of a change in all namespaces of a service. Stops without a change can only be lifted by key. */
export function LiftDialog({ group, service, onClose }: LiftDialogProps): ReactElement {
  const [{ namespace, change }] = group;
  const { client } = useConsole().api;
  const queries = useQueryClient();
  const may = useRoleCheck();
  const names = [...new Set(group.map(({ key }) => key))];
  const isSelected = (stop: Stop): boolean =>
    change === undefined ? stop.namespace === namespace && names.includes(stop.key) : stop.change === change;
  const { data: all = [], notice } = useSnapshot(async () => stopsWithin(client, service, LATEST));
  const stops = all.filter(isSelected);
  const allowed = stops.filter((stop) => may('editor', stop.namespace));
  const staying = stops.filter((stop) => !allowed.includes(stop));
  const { mutate, isPending, error } = useMutation({
    mutationFn: async () => {
      const lifted = await liftStops(client, allowed, all, {});
      const changed = [...new Set(lifted.flatMap((one) => (one.keys.length > 0 ? one.namespace : [])))];
      toast({
        title: changed.length === 0 ? 'These stops had already ended' : `Stops lifted in ${changed.join(', ')}`,
        detail: 'Nothing was published.',
      });
    },
    onSuccess: onClose,
    onSettled: () => void showAcknowledged(queries, keys.requestsOfKind('stops')),
  });
  return (
    <ConfirmDialog
      title={change === undefined ? 'Lift all stops of these keys?' : 'Lift the stops of this change?'}
      submit="Lift stops"
      submitting="Lifting"
      disabled={allowed.length === 0}
      pending={isPending}
      error={writeFailure(error)}
      writesTo={[...new Set(allowed.map((stop) => stop.namespace))]}
      onSubmit={mutate}
      onClose={onClose}
    >
      {notice ?? (
        <ul className="font-medium wrap-anywhere text-ink">
          {stops.length === 0 ? <li>These stops have already ended.</li> : linesOf(allowed).map((line) => <li key={line}>{line}</li>)}
        </ul>
      )}
      <p>Nothing is published. The next run of a pipeline may change these keys.</p>
      {staying.length === 0 ? null : (
        <p className="wrap-anywhere">These stay, because you are no editor there: {linesOf(staying).join('; ')}</p>
      )}
    </ConfirmDialog>
  );
}
