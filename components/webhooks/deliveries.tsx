'use client';

import { useQuery } from '@tanstack/react-query';
import { type ReactElement, Suspense, useState } from 'react';
import type { Webhook, WebhookDelivery } from '../../lib/contract/schemas/webhooks.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { Button } from '../ui/button.tsx';
import { lazyPart } from '../ui/lazy-part.ts';
import { Ago } from '../ui/time.tsx';
import { Table, Td, TableHead } from '../ui/table.tsx';
import { fullClient } from '../../lib/client/create-client.ts';
import { keys } from '../shell/queries/keys.ts';
import { untilOutageEnds } from '../shell/queries/retry.ts';
import { UNCHANGING } from '../shell/queries/depends-on.ts';

const InfoDialog = lazyPart(async () => (await import('../ui/info-dialog.tsx')).InfoDialog);

export function resultText({ status, error }: WebhookDelivery): string {
  return error ?? `HTTP ${status}`;
}

function Payload({ name, id }: { readonly name: string; readonly id: string }): ReactElement {
  const { webhooks } = fullClient(useConsole().api.client);
  const { data, error } = useQuery({
    queryKey: keys.webhookPayload(name, id),
    meta: UNCHANGING,
    queryFn: async () => webhooks.payload(name, id),
    gcTime: 0,
    refetchInterval: untilOutageEnds,
  });
  return (
    <pre className="font-mono text-xs break-all whitespace-pre-wrap">
      {data === undefined ? (error?.message ?? 'Loading') : JSON.stringify(data.data.body, null, 2)}
    </pre>
  );
}

/** The recent deliveries of a webhook. They are unfolded if the last one failed. */
export function Deliveries({ hook: { name, deliveries } }: { readonly hook: Webhook }): ReactElement {
  const [shownId, setShownId] = useState<string | null>(null);
  if (deliveries.length === 0) return <p className="text-sm text-ink-soft">No deliveries yet.</p>;
  return (
    <details open={deliveries[0]?.ok === false}>
      <summary className="cursor-pointer py-1 text-sm font-medium">Recent deliveries ({deliveries.length})</summary>
      <Table label={`Recent deliveries of ${name}`}>
        <TableHead columns={['Time', 'Event', 'Result']} />
        <tbody>
          {deliveries.map((one) => (
            <tr key={`${one.id} ${one.time}`}>
              <Td>
                <Ago time={one.time} />
              </Td>
              <Td className="font-mono text-[0.8125rem]">
                {one.type}
                <span className="block text-xs break-all text-ink-soft">{[one.namespace, one.key].filter(Boolean).join(' · ')}</span>
              </Td>
              <Td>
                <span className={`mr-2 ${one.ok ? 'text-ok' : 'text-bad'}`}>{resultText(one)}</span>{' '}
                <Button size="sm" onClick={() => setShownId(one.id)}>
                  Payload
                </Button>
              </Td>
            </tr>
          ))}
        </tbody>
      </Table>
      {shownId === null ? null : (
        <Suspense>
          <InfoDialog title={`Payload of ${shownId}`} onClose={() => setShownId(null)}>
            <p className="text-xs text-ink-soft">Rebuilt from the audit log. Its links may name another node than those that were sent.</p>
            <Payload name={name} id={shownId} />
          </InfoDialog>
        </Suspense>
      )}
    </details>
  );
}
