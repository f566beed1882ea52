'use client';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import { type ReactElement, useState } from 'react';
import { useConsole } from '../shell/console-provider.tsx';
import { showAcknowledged } from '../shell/writes/show-acknowledged.ts';
import { formatNumber, pluralize } from '../ui/format.ts';
import { MessageField } from '../ui/message-field.tsx';
import { ConfirmDialog } from '../shell/writes/confirm-dialog.tsx';
import { Notice } from '../ui/notice.tsx';
import { toast } from '../ui/toast.ts';
import { REDACTED_LENGTH } from '../../lib/contract/redaction.ts';
import { writeFailure } from '../shell/writes/write-failure.ts';
import { fullClient } from '../../lib/client/create-client.ts';
import { TextField, IDENTIFIER_INPUT } from '../ui/form-fields.tsx';

const KIND_LABELS = {
  history: 'History',
  audit: 'Audit log',
  'change-request': 'Change requests',
  description: 'Descriptions',
  'policy-or-rule': 'Policies and access rules',
} as const;

/** Finds a text in all messages, shows where it is, and erases it on a second click. */
export function RedactDialog({ onClose }: { readonly onClose: () => void }): ReactElement {
  const { cluster } = fullClient(useConsole().api.client);
  const queries = useQueryClient();
  const [text, setText] = useState('');
  const [message, setMessage] = useState('');
  const find = useMutation({ mutationFn: async () => (await cluster.dryRunRedact({ text })).data, gcTime: 0 });
  const redact = useMutation({
    mutationFn: async () => (await cluster.redact({ text, message })).data,
    onSuccess: ({ total }) => {
      void showAcknowledged(queries, []);
      toast({
        title: `${pluralize(total, 'text', 'texts')} redacted`,
        detail: 'The nodes now scrub their files. Change a leaked credential: older backups and the receivers of webhooks still have it.',
      });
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
      title="Redact a text"
      submit={plan === undefined ? 'Find' : `Redact ${pluralize(plan.total, 'text', 'texts')}`}
      submitting="Working…"
      pending={find.isPending || redact.isPending}
      disabled={text.trim().length < REDACTED_LENGTH.min}
      error={writeFailure(error)}
      onSubmit={() => (plan === undefined ? find.mutate() : redact.mutate())}
      onClose={onClose}
    >
      <p>
        Masks a text, such as a pasted password, in all messages, change requests, descriptions and audit events. Values are not changed.
        This cannot be undone.
      </p>
      <div className="flex flex-col gap-3 text-sm text-ink">
        <TextField
          label="Text to erase"
          hint={`At least ${REDACTED_LENGTH.min} characters. The match is exact, including case.`}
          value={text}
          readOnly={redact.isPending}
          onChange={({ target }) => edit(target.value)}
          autoComplete="off"
          {...IDENTIFIER_INPUT}
        />
        {plan === undefined ? null : (
          <>
            <Notice variant={plan.total === 0 ? 'info' : 'warn'} live="polite" title={foundText(plan.total)}>
              {plan.places.map(({ kind, namespace, count }) => (
                <span key={`${kind} ${namespace}`} className="block break-words">
                  {KIND_LABELS[kind]}
                  {namespace === null ? '' : ` of ${namespace}`}: {formatNumber(count)}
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

function foundText(n: number): string {
  return n === 0
    ? 'Not found. Redacting still removes old copies from the files of the nodes.'
    : `Found in ${pluralize(n, 'text', 'texts')}`;
}
