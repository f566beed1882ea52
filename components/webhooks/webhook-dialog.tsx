'use client';

import type { ReactElement, SubmitEvent } from 'react';
import { useRef, useState } from 'react';
import type { PutWebhookRequest, Webhook } from '../../lib/contract/schemas/webhooks.ts';
import { DEFAULT_TOPICS, WEBHOOK_FORMATS, WEBHOOK_TOPICS } from '../../lib/contract/webhooks.ts';
import { text } from '../catalogue.ts';
import { webhookText } from '../catalogue/webhooks.ts';
import { Button } from '../ui/button.tsx';
import { Dialog, DialogBody, DialogFooter } from '../ui/dialog.tsx';
import { Field, fieldText, NativeSelect, TextArea, TextInput } from '../ui/field.tsx';
import { CheckField } from '../ui/form-fields.tsx';
import { Notice } from '../ui/notice.tsx';

const { fields } = webhookText;

export interface WebhookDialogProps {
  /** Null for a new webhook. */
  readonly hook: Webhook | null;
  readonly pending: boolean;
  readonly error: string | null;
  readonly onSubmit: (name: string, body: PutWebhookRequest) => void;
  readonly onClose: () => void;
}

export function WebhookDialog({ hook, pending, error, onSubmit, onClose }: WebhookDialogProps): ReactElement {
  const form = useRef<HTMLFormElement>(null);
  const [events, setEvents] = useState<string[]>(hook?.events ?? [...DEFAULT_TOPICS]);
  const [batch, setBatch] = useState(hook?.batch ?? false);
  const submit = (event: SubmitEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const data = new FormData(event.currentTarget);
    const url = fieldText(data, 'url');
    const namespaces = fieldText(data, 'namespaces').match(/[^\s,]+/g) ?? [];
    const format = fieldText(data, 'format') as Webhook['format'];
    // Only a change is sent, because a node of the previous release refuses the field.
    const batching = batch === (hook?.batch ?? false) ? {} : { batch };
    if (!pending)
      onSubmit(hook?.name ?? fieldText(data, 'name'), { ...(url === '' ? {} : { url }), namespaces, events, format, ...batching });
  };
  return (
    <Dialog
      open
      onOpenChange={(open) => (open ? undefined : onClose())}
      initialFocus={() => form.current?.querySelector('input') ?? null}
      title={hook === null ? webhookText.create : webhookText.editTitle(hook.name)}
    >
      <form ref={form} onSubmit={submit} className="flex min-h-0 flex-col">
        <DialogBody className="flex flex-col gap-4">
          {error === null ? null : (
            <Notice look="bad" live="assertive" title={webhookText.failed}>
              {error}
            </Notice>
          )}
          {hook === null ? (
            <Field label={fields.name}>
              {(control) => <TextInput {...control} name="name" required maxLength={63} spellCheck={false} autoCapitalize="none" />}
            </Field>
          ) : null}
          <Field label={fields.url} hint={hook === null ? fields.urlHint : fields.keepUrl(hook.host)}>
            {(control) => (
              <TextInput {...control} name="url" type="url" required={hook === null} autoComplete="off" className="font-mono" />
            )}
          </Field>
          <Field label={fields.format}>
            {(control) => (
              <NativeSelect {...control} name="format" defaultValue={hook?.format}>
                {WEBHOOK_FORMATS.map((format) => (
                  <option key={format} value={format}>
                    {webhookText.formats[format]}
                  </option>
                ))}
              </NativeSelect>
            )}
          </Field>
          <fieldset className="grid grid-cols-2 gap-1">
            <legend className="mb-1 text-sm font-medium">{fields.events}</legend>
            {[...new Set([...WEBHOOK_TOPICS, ...(hook?.events ?? [])])].map((topic) => (
              <CheckField
                key={topic}
                checked={events.includes(topic)}
                onChange={(on) => setEvents(on ? [...events, topic] : events.filter((one) => one !== topic))}
              >
                {webhookText.topics[topic] ?? topic}
              </CheckField>
            ))}
          </fieldset>
          <CheckField checked={batch} onChange={setBatch}>
            {fields.batch}
          </CheckField>
          <Field label={fields.namespaces} hint={fields.namespacesHint}>
            {(control) => (
              <TextArea
                {...control}
                name="namespaces"
                rows={2}
                className="font-mono"
                spellCheck={false}
                defaultValue={hook?.namespaces.join('\n')}
              />
            )}
          </Field>
        </DialogBody>
        <DialogFooter>
          <Button onClick={onClose}>{text.cancel}</Button>
          <Button type="submit" look="primary" aria-disabled={pending}>
            {pending ? webhookText.working : webhookText.save}
          </Button>
        </DialogFooter>
      </form>
    </Dialog>
  );
}
