import type { ReactElement } from 'react';
import type { Webhook, WebhookDelivery } from '../../lib/contract/schemas/webhooks.ts';
import { Ago } from '../ui/time.tsx';
import { Table, Td, Th } from '../ui/table.tsx';

export function resultOf({ status, error }: WebhookDelivery): string {
  return error ?? `HTTP ${status}`;
}

/** The recent deliveries of a webhook. They are unfolded if the last one failed. */
export function Deliveries({ hook: { name, deliveries } }: { readonly hook: Webhook }): ReactElement {
  if (deliveries.length === 0) return <p className="text-sm text-ink-soft">No deliveries yet.</p>;
  return (
    <details open={deliveries[0]?.ok === false}>
      <summary className="cursor-pointer py-1 text-sm font-medium">Recent deliveries ({deliveries.length})</summary>
      <Table label={`Recent deliveries of ${name}`}>
        <thead>
          <tr>
            <Th>Time</Th>
            <Th>Event</Th>
            <Th>Result</Th>
            <Th className="max-md:hidden">ID</Th>
          </tr>
        </thead>
        <tbody>
          {deliveries.map((one) => (
            <tr key={`${one.id} ${one.time}`}>
              <Td>
                <Ago time={one.time} />
              </Td>
              <Td className="font-mono text-[0.8125rem]">{one.type}</Td>
              <Td className={one.ok ? 'text-ok' : 'text-bad'}>{resultOf(one)}</Td>
              <Td className="font-mono text-xs text-ink-soft max-md:hidden">{one.id}</Td>
            </tr>
          ))}
        </tbody>
      </Table>
    </details>
  );
}
