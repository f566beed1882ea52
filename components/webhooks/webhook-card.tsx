'use client';

import { useMutation } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { webhookText as words } from '../catalogue/webhooks.ts';
import { Badge, type Tone } from '../ui/badge.tsx';
import { Button } from '../ui/button.tsx';
import { Panel } from '../ui/page.tsx';
import { toast } from '../ui/toast.ts';
import { Deliveries, resultOf } from './deliveries.tsx';
import type { Webhook } from '../../lib/contract/schemas/webhooks.ts';
import { useConsole } from '../shell/console-provider.tsx';

const TONES: Readonly<Record<Webhook['state'], Tone>> = {
  active: 'ok',
  failing: 'bad',
  paused: 'neutral',
  'paused-after-failures': 'bad',
  'paused-after-410': 'bad',
  'paused-after-restore': 'warn',
};

const onError = ({ message }: Error): void => toast({ title: words.failed, detail: message, look: 'bad' });

export interface WebhookCardProps {
  readonly hook: Webhook;
  readonly onOpen: (dialog: 'edit' | 'rotate' | 'delete') => void;
  readonly onChanged: () => Promise<unknown>;
}

export function WebhookCard({ hook, onOpen, onChanged }: WebhookCardProps): ReactElement {
  const { webhooks } = useConsole().reader.client;
  const { name, state, paused, host, format, events, namespaces } = hook;
  const test = useMutation({ mutationFn: async () => (await webhooks.test(name)).data, onError });
  const pause = useMutation({ mutationFn: (to: boolean) => webhooks.put(name, { paused: to }), onSuccess: onChanged, onError });
  const facts = [
    words.formats[format],
    events.map((event) => words.topics[event] ?? event).join(', '),
    namespaces.join(', ') || words.everywhere,
    ...(hook.batch ? [words.perBatch] : []),
  ];
  return (
    <Panel
      title={
        <span className="flex flex-wrap items-center gap-2 break-all">
          {name} <Badge tone={TONES[state]}>{words.states[state]}</Badge>
        </span>
      }
      actions={
        <div className="flex flex-wrap gap-1">
          <Button size="sm" aria-disabled={test.isPending} onClick={() => (test.isPending ? undefined : test.mutate())}>
            {words.test}
          </Button>
          {state === 'failing' ? (
            <Button size="sm" onClick={() => pause.mutate(false)}>
              {words.retry}
            </Button>
          ) : null}
          <Button size="sm" look="quiet" onClick={() => pause.mutate(!paused)}>
            {paused ? words.resume : words.pause}
          </Button>
          <Button size="sm" look="quiet" onClick={() => onOpen('edit')}>
            {words.edit}
          </Button>
          <Button size="sm" look="quiet" onClick={() => onOpen('rotate')}>
            {words.rotate.submit}
          </Button>
          <Button size="sm" look="quiet" onClick={() => onOpen('delete')}>
            {words.delete.submit}
          </Button>
        </div>
      }
    >
      <p className="font-mono text-sm break-all">{host}</p>
      <p className="text-sm break-words text-ink-soft">{facts.join(' · ')}</p>
      {state === 'paused-after-410' ? <p className="mt-2 text-sm text-bad">{words.gone}</p> : null}
      <output className={`my-2 block text-sm ${test.data?.ok === false ? 'text-bad' : 'text-ok'}`}>
        {test.data === undefined ? null : words.tested(test.data.ok, resultOf(test.data))}
      </output>
      <Deliveries hook={hook} />
    </Panel>
  );
}
