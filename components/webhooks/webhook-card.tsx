'use client';

import { useMutation } from '@tanstack/react-query';
import { KeyRound, Pencil, Trash2 } from 'lucide-react';
import type { ReactElement } from 'react';
import { Badge, type Tone } from '../ui/badge.tsx';
import { Button } from '../ui/button.tsx';
import { Panel } from '../ui/page.tsx';
import { Ago, Moment } from '../ui/time.tsx';
import { toast } from '../ui/toast.ts';
import { Deliveries, resultText } from './deliveries.tsx';
import type { Webhook } from '../../lib/contract/schemas/webhooks.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { errorText } from '../shell/field-errors.ts';
import { ActionsMenu } from '../shell/actions-menu.tsx';
import { fullClient } from '../../lib/client/create-client.ts';

export const FORMAT_LABELS = { json: 'JSON', slack: 'Slack' } as const;

export const TOPIC_LABELS: Readonly<Record<string, string>> = {
  entries: 'Values',
  requests: 'Change requests',
  rollouts: 'Rollouts',
  policies: 'Policies',
  rules: 'Access rules',
  secrets: 'Reveals and refusals',
};

export const eventsText = (events: readonly string[]): string => events.map((event) => TOPIC_LABELS[event] ?? event).join(', ');

const STATE_LABELS = {
  active: 'Active',
  failing: 'Failing',
  paused: 'Paused',
  'paused-after-failures': 'Paused after a day of failures',
  'paused-after-410': 'Paused: the receiver is gone',
  'paused-after-restore': 'Paused after a restore',
} as const;

const TONES: Readonly<Record<Webhook['state'], Tone>> = {
  active: 'ok',
  failing: 'bad',
  paused: 'neutral',
  'paused-after-failures': 'bad',
  'paused-after-410': 'bad',
  'paused-after-restore': 'warn',
};

const onError = (error: Error): void => toast({ title: 'The request failed', detail: errorText(error), variant: 'bad' });

export interface WebhookCardProps {
  readonly hook: Webhook;
  readonly onOpen: (dialog: 'edit' | 'rotate' | 'delete') => void;
  readonly onChanged: () => Promise<unknown>;
}

export function WebhookCard({ hook, onOpen, onChanged }: WebhookCardProps): ReactElement {
  const { webhooks } = fullClient(useConsole().api.client);
  const { name, state, paused, host, format, events, namespaces } = hook;
  const test = useMutation({ mutationFn: async () => ({ ...(await webhooks.test(name)).data, revision: hook.revision }), onError });
  // An edit or a later delivery says more about the receiver than a test.
  const isTestCurrent = test.data?.revision === hook.revision && test.data.time >= (hook.deliveries[0]?.time ?? '');
  const result = isTestCurrent ? test.data : undefined;
  const pause = useMutation({ mutationFn: (to: boolean) => webhooks.put(name, { paused: to }), onSuccess: onChanged, onError });
  const facts = [
    FORMAT_LABELS[format],
    eventsText(events),
    namespaces.join(', ') || 'All namespaces',
    ...(hook.batch ? ['One event per batch'] : []),
  ];
  return (
    <Panel
      title={
        <span className="flex flex-wrap items-center gap-2 break-all">
          {name} <Badge tone={TONES[state]}>{STATE_LABELS[state]}</Badge>
        </span>
      }
      actions={
        <div className="flex flex-wrap gap-1">
          <Button size="sm" aria-disabled={test.isPending} onClick={() => (test.isPending ? undefined : test.mutate())}>
            Send test
          </Button>
          {state === 'failing' ? (
            <Button size="sm" onClick={() => pause.mutate(false)}>
              Retry now
            </Button>
          ) : null}
          <Button size="sm" variant="quiet" onClick={() => pause.mutate(!paused)}>
            {paused ? 'Resume' : 'Pause'}
          </Button>
          <ActionsMenu
            name={name}
            actions={[
              { label: 'Edit', Icon: Pencil, onChoose: () => onOpen('edit') },
              { label: 'Rotate secret', Icon: KeyRound, onChoose: () => onOpen('rotate') },
              { label: 'Delete', Icon: Trash2, onChoose: () => onOpen('delete') },
            ]}
          />
        </div>
      }
    >
      <p className="font-mono text-sm break-all">{host}</p>
      <p className="text-sm break-words text-ink-soft">{facts.join(' · ')}</p>
      {hook.retryAt === null ? null : (
        <p className="mt-2 text-sm text-bad">
          Next retry at <Moment time={hook.retryAt} />
        </p>
      )}
      {state === 'paused-after-410' ? (
        <p className="mt-2 text-sm text-bad">
          The receiver responded with 410 Gone. Repair it or edit the URL, then resume. Events wait until then.
        </p>
      ) : null}
      <output className={`my-2 block text-sm ${result?.ok === false ? 'text-bad' : 'text-ok'}`}>
        {result === undefined ? null : (
          <>
            Test {result.ok ? 'delivered' : 'failed'}: {resultText(result)} · <Ago time={result.time} />
          </>
        )}
      </output>
      <Deliveries hook={hook} />
    </Panel>
  );
}
