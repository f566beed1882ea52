'use client';

import type { ReactElement } from 'react';
import type { Namespace } from '../../../lib/contract/model.ts';
import { ChangesIn } from '../../policies/environment.tsx';
import { Field, fieldText, TextArea, TextInput } from '../../ui/field.tsx';
import { FormDialog } from '../../ui/form-dialog.tsx';

export interface EditNamespaceDialogProps {
  readonly about: Namespace;
  readonly pending: boolean;
  readonly error: string | null;
  readonly onSubmit: (about: { readonly description: string; readonly owner: string }) => void;
  readonly onClose: () => void;
}

/** Dialog for the description and the owner of a namespace. */
export function EditNamespaceDialog({ about, pending, error, onSubmit, onClose }: EditNamespaceDialogProps): ReactElement {
  return (
    <FormDialog
      where={<ChangesIn namespace={about.namespace} />}
      title="Edit namespace"
      submit="Save"
      pending={pending}
      error={error}
      onSubmit={(form) => onSubmit({ description: fieldText(form, 'description'), owner: fieldText(form, 'owner') })}
      onClose={onClose}
    >
      <Field label="What is it for? (optional)">
        {(control) => <TextArea {...control} name="description" rows={3} maxLength={2000} defaultValue={about.description} />}
      </Field>
      <Field label="Who is responsible for it? (optional)">
        {(control) => <TextInput {...control} name="owner" maxLength={200} defaultValue={about.owner} />}
      </Field>
    </FormDialog>
  );
}
