'use client';

import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { Plus } from 'lucide-react';
import { type ReactElement, Suspense, useState } from 'react';
import { Button } from '../ui/button.tsx';
import { lazyPart } from '../ui/lazy-part.ts';
import { SkeletonLines } from '../ui/skeleton.tsx';
import type { WriteOptions } from '../../lib/client/types.ts';
import type { Webhook, WebhookChange } from '../../lib/contract/schemas/webhooks.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { showAcknowledged } from '../shell/writes/show-acknowledged.ts';
import { useIdempotent } from '../shell/writes/use-idempotent.ts';
import { keys } from '../shell/queries/keys.ts';
import { ReadNotices } from '../shell/reads/read-notices.tsx';
import { readState } from '../shell/reads/read-state.ts';
import { WebhookCard } from './webhook-card.tsx';
import { ConsolePage } from '../shell/console-page.tsx';
import { writeFailure } from '../shell/writes/write-failure.ts';
import { fullClient } from '../../lib/client/create-client.ts';
import { MatchingRows, useListFilter } from '../ui/list-filter.tsx';
import { bySegment } from '../../lib/contract/name-order.ts';
import { polled } from '../shell/queries/depends-on.ts';

const CONFIRMATIONS = {
  rotate: {
    submit: 'Rotate secret',
    title: (name: string) => `Rotate the signing secret of ${name}?`,
    body: 'For a day, deliveries are signed with both the new and the current secret. Update the receiver in that time.',
  },
  delete: {
    submit: 'Delete',
    title: (name: string) => `Delete the webhook ${name}?`,
    body: 'Events that it has not delivered yet are dropped.',
  },
} as const;

const WebhookDialog = lazyPart(async () => (await import('./webhook-dialog.tsx')).WebhookDialog);
const SecretDialog = lazyPart(async () => (await import('../identity/secret-dialog.tsx')).SecretDialog);
const ConfirmDialog = lazyPart(async () => (await import('../shell/writes/confirm-dialog.tsx')).ConfirmDialog);

const QUERY_KEY = keys.webhooks();
const REFRESH_MS = 2_500;

type OpenDialog = { readonly kind: 'edit'; readonly hook: Webhook | null } | { readonly kind: 'rotate' | 'delete'; readonly hook: Webhook };

export function WebhooksPage(): ReactElement {
  const { webhooks } = fullClient(useConsole().api.client);
  const list = useQuery({ queryKey: QUERY_KEY, queryFn: ({ signal }) => webhooks.list({ signal }), ...polled(REFRESH_MS) });
  const [open, setOpen] = useState<OpenDialog | null>(null);
  const queries = useQueryClient();
  const idempotent = useIdempotent();
  const onChanged = async (): Promise<void> => showAcknowledged(queries, QUERY_KEY);
  const [created, setCreated] = useState<WebhookChange | null>(null);
  const onSaved = (saved: WebhookChange): void => {
    if (saved.secret !== null) setCreated(saved);
    void onChanged();
  };
  const change = useMutation({
    mutationFn: async ([input, send]: [unknown, (options: WriteOptions) => Promise<{ readonly data: WebhookChange }>]) =>
      idempotent(input, send),
    onSuccess: ({ data }) => {
      setOpen(null);
      onSaved(data);
    },
  });
  const show = (next: OpenDialog | null): void => {
    change.reset();
    setOpen(next);
  };
  const hooks = list.data?.data.items.toSorted((a, b) => bySegment(a.name, b.name));
  const { search, renderField } = useListFilter('Filter webhooks');
  return (
    <ConsolePage
      title="Webhooks"
      lead="Notify Slack, a pipeline or your own service of changes. Events never contain values."
      read={list.data?.meta}
      actions={
        <Button variant="primary" onClick={() => show({ kind: 'edit', hook: null })}>
          <Plus aria-hidden />
          New webhook
        </Button>
      }
    >
      <ReadNotices state={readState(list, null)} queryKey={QUERY_KEY} />
      {list.isPending ? <SkeletonLines lines={4} /> : null}
      {hooks?.length === 0 ? <p className="text-ink-soft">No webhooks yet.</p> : null}
      {renderField(hooks?.length ?? 0)}
      <MatchingRows rows={hooks ?? []} search={search} textsOf={(hook) => [hook.name, hook.host, hook.state, hook.namespaces].flat()}>
        {(shown) => (
          <div className="flex flex-col gap-4">
            {shown.map((hook) => (
              <WebhookCard key={hook.name} hook={hook} onOpen={(kind) => show({ kind, hook })} onChanged={onChanged} />
            ))}
          </div>
        )}
      </MatchingRows>
      <Suspense>
        {open?.kind === 'edit' ? <WebhookDialog hook={open.hook} onSaved={onSaved} onClose={() => setOpen(null)} /> : null}
        {open?.kind === 'rotate' || open?.kind === 'delete' ? (
          <ConfirmDialog
            title={CONFIRMATIONS[open.kind].title(open.hook.name)}
            submit={CONFIRMATIONS[open.kind].submit}
            submitting="Working…"
            danger={open.kind === 'delete'}
            pending={change.isPending}
            error={writeFailure(change.error)}
            onSubmit={() =>
              change.mutate([
                [open.kind, open.hook.name, open.hook.revision],
                async (options) => webhooks[open.kind](open.hook.name, options),
              ])
            }
            onClose={() => show(null)}
          >
            <p>{CONFIRMATIONS[open.kind].body}</p>
          </ConfirmDialog>
        ) : null}
        {created === null || open !== null ? null : (
          <SecretDialog
            title={`Signing secret of ${created.name}`}
            name={created.name}
            secret={created.secret}
            onDone={() => setCreated(null)}
          />
        )}
      </Suspense>
    </ConsolePage>
  );
}
