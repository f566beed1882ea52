'use client';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { useState } from 'react';
import { useConsole } from '../shell/console-provider.tsx';
import { redactionText as words } from '../catalogue/redaction.ts';
import { MessageField } from '../ui/message-field.tsx';
import { ConfirmDialog } from '../ui/confirm-dialog.tsx';
import { Field, TextInput } from '../ui/field.tsx';
import { Notice } from '../ui/notice.tsx';
import { toast } from '../ui/toast.ts';
import { REDACTED_LENGTH } from '../../lib/contract/redaction.ts';

/** Finds a text in all messages, shows where it is, and erases it on a second click. */
export function RedactDialog({ onClose }: { readonly onClose: () => void }): ReactElement {
  const { cluster } = useConsole().reader.client;
  const queries = useQueryClient();
  const [text, setText] = useState('');
  const [message, setMessage] = useState('');
  const find = useMutation({ mutationFn: async () => (await cluster.dryRunRedact({ text })).data, gcTime: 0 });
  const redact = useMutation({
    mutationFn: async () => (await cluster.redact({ text, message })).data,
    onSuccess: ({ total }) => {
      void queries.invalidateQueries();
      toast({ title: words.done(total), detail: words.doneHint });
      onClose();
    },
  });
  const plan = find.data;
  const error = find.error ?? redact.error;
  const edit = (next: string): void => {
    setText(next);
    find.reset();
    redact.reset();
  };
  return (
    <ConfirmDialog
      danger={plan !== undefined}
      title={words.title}
      submit={plan === undefined ? words.find : words.submit(plan.total)}
      submitting={words.working}
      pending={find.isPending || redact.isPending}
      disabled={text.trim().length < REDACTED_LENGTH.min}
      error={error && { title: words.failed, body: error.message }}
      onSubmit={() => (plan === undefined ? find.mutate() : redact.mutate())}
      onClose={onClose}
    >
      <p>{words.lead}</p>
      <div className="flex flex-col gap-3 text-sm text-ink">
        <Field label={words.text} hint={words.textHint(REDACTED_LENGTH.min)}>
          {(control) => (
            <TextInput
              {...control}
              value={text}
              readOnly={redact.isPending}
              onChange={({ target }) => edit(target.value)}
              autoComplete="off"
              autoCapitalize="none"
              spellCheck={false}
              className="font-mono"
            />
          )}
        </Field>
        {plan === undefined ? null : (
          <>
            <Notice look={plan.total === 0 ? 'info' : 'warn'} live="polite" title={words.found(plan.total)}>
              {plan.places.map(({ kind, namespace, count }) => (
                <span key={`${kind} ${namespace}`} className="block break-words">
                  {words.place(words.kinds[kind], namespace, count)}
                </span>
              ))}
            </Notice>
            <MessageField value={message} onChange={setMessage} />
          </>
        )}
      </div>
    </ConfirmDialog>
  );
}
