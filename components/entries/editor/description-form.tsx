'use client';

import { useQueryClient } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { storedContentOf } from '../../../lib/changes/edit.ts';
import type { Entry } from '../../../lib/contract/model.ts';
import { useNeedsApproval } from '../../policies/environment.tsx';
import { useConsole } from '../../shell/console-provider.tsx';
import { LATEST_LISTED } from '../../shell/queries/console-api.ts';
import { ConflictNotice, needsChoice } from '../../shell/writes/conflict-notice.tsx';
import { ErrorNotice } from '../../shell/writes/form-dialog.tsx';
import type { Stored } from '../../shell/writes/form-draft.ts';
import { type FormOptions, type Save, useForm } from '../../shell/writes/use-form.ts';
import { Button } from '../../ui/button.tsx';
import { FieldError, TextArea } from '../../ui/form-fields.tsx';
import { openReview } from '../review/proposal.ts';
import { refreshAfterWrite } from '../review/submit.ts';
import { useOwnWrite } from '../review/use-own-write.ts';

export interface Description {
  readonly description: string;
}

/** A description does not change the version of its entry, so its text stands in for one. */
const storedOf = ({ description = '' }: Entry): Stored<Description> => ({ values: { description }, version: description });

interface DescriptionFormProps extends Pick<FormOptions<Description>, 'draft'> {
  readonly entry: Entry;
  readonly takesFocus: boolean;
  readonly onClose: () => void;
}

/** Saves the description of a key, or proposes it where that needs approval. */
export function DescriptionForm({ entry, draft, takesFocus, onClose }: DescriptionFormProps): ReactElement {
  const { namespace, key } = entry;
  const { config } = useConsole().api.client;
  const queries = useQueryClient();
  const recordWrite = useOwnWrite();
  const needsApproval = useNeedsApproval([namespace])(namespace, [entry]);
  const propose = async ({ values }: Save<Description>): Promise<void> => {
    const content = storedContentOf(entry);
    openReview({ edits: [{ namespace, key, before: content, after: content, description: values.description.trim() }], onDone: onClose });
  };
  const save = async ({ values, options: { ifMatch, idempotencyKey } }: Save<Description>): Promise<void> => {
    const description = values.description.trim();
    const operation = { op: 'describe', key, description, ifDescription: ifMatch } as const;
    const { meta } = await config.batch(namespace, { operations: [operation] }, { idempotencyKey });
    const { value = null, updatedBy: author, updatedAt: time } = entry;
    recordWrite(meta, { namespace, revisions: [{ ...entry, value, author, time, deleted: false, description }] });
    refreshAfterWrite(queries, [namespace]);
  };
  const form = useForm({
    fields: { description: { label: 'Description', pointer: '/operations/0/description' } },
    stored: storedOf(entry),
    read: async () => storedOf((await config.get(namespace, key, LATEST_LISTED)).data),
    isConditional: !needsApproval,
    write: needsApproval ? propose : save,
    // The input stays until its review has ended.
    onDone: (isWritten) => (needsApproval && isWritten ? undefined : onClose()),
    draft,
  });
  const { pending, error, conflict, onSubmit } = form.state;
  const { label, error: fieldError, ...control } = form.field('description');
  return (
    <div className="flex flex-col gap-2">
      {/* oxlint-disable-next-line jsx-a11y/no-autofocus -- the user has asked for this field */}
      <TextArea {...control} autoFocus={takesFocus} aria-label={label} aria-invalid={fieldError !== null} rows={3} maxLength={2000} />
      <FieldError error={fieldError} />
      {error === null || fieldError !== null ? null : <ErrorNotice error={error} />}
      <ConflictNotice conflict={conflict} />
      <div className="flex flex-wrap items-center gap-2">
        <p className="flex-1 text-xs text-ink-faint">Changing a description restarts no client.</p>
        <Button size="sm" disabled={pending} onClick={onClose}>
          Cancel
        </Button>
        <Button size="sm" variant="primary" aria-disabled={pending || needsChoice(conflict)} onClick={onSubmit}>
          {needsApproval ? 'Propose' : 'Save'}
        </Button>
      </div>
    </div>
  );
}
