'use client';

import { type ReactElement, useState } from 'react';
import type { PutWebhookRequest, Webhook } from '../../lib/contract/schemas/webhooks.ts';
import { DEFAULT_TOPICS, WEBHOOK_FORMATS, WEBHOOK_TOPICS } from '../../lib/contract/webhooks.ts';
import { FormDialog, type FormStateProps } from '../shell/writes/form-dialog.tsx';
import { CheckField, fieldText, TextField, SelectField, Options } from '../ui/form-fields.tsx';
import { parseNames } from '../identity/key-state.ts';
import { ScopeField } from '../identity/scope-field.tsx';
import { TOPIC_LABELS, FORMAT_LABELS } from './webhook-card.tsx';

export interface WebhookDialogProps extends FormStateProps {
  /** Null for a new webhook. */
  readonly hook: Webhook | null;
  readonly onSubmit: (name: string, body: PutWebhookRequest) => void;
}

export function WebhookDialog({ hook, onSubmit, ...state }: WebhookDialogProps): ReactElement {
  const [events, setEvents] = useState<string[]>(hook?.events ?? [...DEFAULT_TOPICS]);
  const [batch, setBatch] = useState(hook?.batch ?? false);
  const submit = (form: FormData): void => {
    const url = fieldText(form, 'url');
    const namespaces = [...parseNames(fieldText(form, 'scope'))];
    const format = fieldText(form, 'format') as Webhook['format'];
    onSubmit(hook?.name ?? fieldText(form, 'name'), { ...(url === '' ? {} : { url }), namespaces, events, format, batch });
  };
  return (
    <FormDialog
      title={hook === null ? 'New webhook' : `Edit ${hook.name}`}
      submit="Save"
      submitting="Working…"
      {...state}
      onSubmit={submit}
    >
      {hook === null ? <TextField label="Name" name="name" required maxLength={63} spellCheck={false} autoCapitalize="none" /> : null}
      <TextField
        label="URL"
        hint={hook === null ? 'Treated as a secret: after saving, only its host is shown.' : `Leave empty to keep the URL at ${hook.host}.`}
        name="url"
        type="url"
        required={hook === null}
        autoComplete="off"
        className="font-mono"
      />
      <SelectField label="Format" name="format" defaultValue={hook?.format}>
        <Options values={WEBHOOK_FORMATS} labels={FORMAT_LABELS} />
      </SelectField>
      <fieldset className="grid grid-cols-2 gap-1">
        <legend className="mb-1 text-sm font-medium">Events</legend>
        {[...new Set([...WEBHOOK_TOPICS, ...(hook?.events ?? [])])].map((topic) => (
          <CheckField
            key={topic}
            checked={events.includes(topic)}
            onChange={(on) => setEvents(on ? [...events, topic] : events.filter((one) => one !== topic))}
          >
            {TOPIC_LABELS[topic] ?? topic}
          </CheckField>
        ))}
      </fieldset>
      <CheckField checked={batch} onChange={setBatch}>
        One event per batch, instead of one per key
      </CheckField>
      <ScopeField initial={hook?.namespaces} />
    </FormDialog>
  );
}
