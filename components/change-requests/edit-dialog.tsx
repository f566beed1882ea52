'use client';

import type { ReactElement } from 'react';
import { COMMENT_CHARS_MAX, TITLE_CHARS_MAX } from '../../lib/contract/change-requests.ts';
import type { ChangeRequest } from '../../lib/contract/schemas/change-requests.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { LATEST } from '../shell/queries/console-api.ts';
import type { FieldSpecs, Stored } from '../shell/writes/form-draft.ts';
import { useForm } from '../shell/writes/use-form.ts';
import { CheckField, TextAreaField, TextField } from '../ui/form-fields.tsx';
import { editWarning } from './request-changes.tsx';
import { RequestDialog } from './step-dialog.tsx';
import { type RequestProps, useRequestStep } from './use-request-step.ts';

interface Values extends Pick<ChangeRequest, 'title' | 'description'> {
  readonly waits: boolean;
}

const FIELDS: FieldSpecs<Values> = {
  title: { label: 'Title' },
  description: { label: 'Description' },
  waits: { label: 'Wait for the requests that it depends on' },
};

function storedOf({ title, description, iteration }: ChangeRequest): Stored<Values> {
  return { values: { title, description, waits: true }, version: iteration };
}

/** Edits the title and the description of a change request. */
export function EditDialog(props: RequestProps & { readonly onClose: () => void }): ReactElement {
  const { request, iteration, onClose } = props;
  const { changeRequests } = useConsole().api.client;
  const { send } = useRequestStep(props);
  const form = useForm({
    fields: FIELDS,
    stored: storedOf(request),
    read: async () => storedOf((await changeRequests.get(request, LATEST)).data),
    write: async ({ changes: { title, description, waits }, version, options: { idempotencyKey } }) => {
      const texts = { title: title?.trim(), description: description?.trim() };
      const body = { iteration: Number(version), ...texts, dependsOn: waits === false ? [] : undefined };
      await send(async (requests) => requests.edit(request, body, { idempotencyKey }));
    },
    onDone: onClose,
  });
  const state = { ...form.state, disabled: iteration !== request.iteration };
  return (
    <RequestDialog {...props} title="Edit title and description" lead={editWarning(request)} submit="Save" state={state}>
      <TextField {...form.field('title')} required maxLength={TITLE_CHARS_MAX} />
      <TextAreaField {...form.field('description')} rows={5} maxLength={COMMENT_CHARS_MAX} />
      {request.waitsFor === undefined ? null : (
        <CheckField checked={form.values.waits} onChange={(waits) => form.set('waits', waits)}>
          {FIELDS.waits.label}
        </CheckField>
      )}
    </RequestDialog>
  );
}
