'use client';

import type { ReactElement } from 'react';
import { fullClient } from '../../lib/client/create-client.ts';
import type { Webhook, WebhookChange } from '../../lib/contract/schemas/webhooks.ts';
import { DEFAULT_TOPICS, WEBHOOK_FORMATS, WEBHOOK_TOPICS } from '../../lib/contract/webhooks.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { LATEST } from '../shell/queries/console-api.ts';
import { FormDialog } from '../shell/writes/form-dialog.tsx';
import type { FieldSpecs, Stored } from '../shell/writes/form-draft.ts';
import { useForm } from '../shell/writes/use-form.ts';
import { CheckField, FieldError, TextField, SelectField, Options } from '../ui/form-fields.tsx';
import { parseList } from '../../lib/kernel/parse-list.ts';
import { ScopeField } from '../identity/scope-field.tsx';
import { TOPIC_LABELS, FORMAT_LABELS, eventsText } from './webhook-card.tsx';

interface Values extends Pick<Webhook, 'name' | 'host' | 'format' | 'events' | 'batch'> {
  readonly url: string;
  readonly namespaces: string;
}

const FIELDS: FieldSpecs<Values> = {
  name: { label: 'Name', isName: true },
  url: { label: 'URL', isWriteOnly: true },
  host: { label: 'Host' },
  format: { label: 'Format', text: (format) => FORMAT_LABELS[format] },
  events: { label: 'Events', text: eventsText },
  batch: { label: 'One event per batch' },
  namespaces: { label: 'Namespaces' },
};

const NEW_WEBHOOK: Stored<Values> = {
  values: { name: '', url: '', host: '', format: 'json', events: [...DEFAULT_TOPICS], batch: false, namespaces: '' },
  version: null,
};

function storedOf({ name, host, format, events, batch, namespaces, revision }: Webhook): Stored<Values> {
  return { values: { name, url: '', host, format, events, batch, namespaces: namespaces.join('\n') }, version: revision };
}

export interface WebhookDialogProps {
  /** Null for a new webhook. */
  readonly hook: Webhook | null;
  readonly onSaved: (change: WebhookChange) => void;
  /** Also called after a save. */
  readonly onClose: () => void;
}

export function WebhookDialog({ hook, onSaved, onClose }: WebhookDialogProps): ReactElement {
  const { webhooks } = fullClient(useConsole().api.client);
  const form = useForm({
    fields: FIELDS,
    stored: hook === null ? NEW_WEBHOOK : storedOf(hook),
    read: async () => hook && storedOf((await webhooks.get(hook.name, LATEST)).data),
    write: async ({ changes: { url, format, events, batch, namespaces }, values, options }) => {
      const scope = namespaces === undefined ? undefined : parseList(namespaces);
      const body = { url: url?.trim(), format, events, batch, namespaces: scope };
      onSaved((await webhooks.put(values.name.trim(), body, options)).data);
    },
    onDone: onClose,
  });
  const { host, events, batch } = form.values;
  return (
    <FormDialog
      title={hook === null ? 'New webhook' : `Edit ${hook.name}`}
      submit="Save"
      submitting="Working…"
      {...form.state}
      onClose={onClose}
    >
      {hook === null ? <TextField {...form.field('name')} required maxLength={63} spellCheck={false} autoCapitalize="none" /> : null}
      <TextField
        {...form.field('url')}
        hint={hook === null ? 'Treated as a secret: after saving, only its host is shown.' : `Leave empty to keep the URL at ${host}.`}
        type="url"
        required={hook === null}
        autoComplete="off"
        className="font-mono"
      />
      <SelectField {...form.field('format')}>
        <Options values={WEBHOOK_FORMATS} labels={FORMAT_LABELS} />
      </SelectField>
      <fieldset className="grid grid-cols-2 gap-1">
        <legend className="mb-1 text-sm font-medium">Events</legend>
        {[...new Set([...WEBHOOK_TOPICS, ...(hook?.events ?? []), ...events])].map((topic) => (
          <CheckField
            key={topic}
            checked={events.includes(topic)}
            onChange={(on) => form.set('events', on ? [...events, topic] : events.filter((one) => one !== topic))}
          >
            {TOPIC_LABELS[topic] ?? topic}
          </CheckField>
        ))}
        <FieldError error={form.errorOf('events')} />
      </fieldset>
      <CheckField checked={batch} onChange={(on) => form.set('batch', on)}>
        One event per batch, instead of one per key
      </CheckField>
      <ScopeField {...form.field('namespaces')} />
    </FormDialog>
  );
}
