'use client';

import { type ReactElement, useState } from 'react';
import { namespaceError } from '../../../lib/contract/names.ts';
import { FormDialog, type FormStateProps } from '../../shell/writes/form-dialog.tsx';
import { fieldText, TextField, TextAreaField, IDENTIFIER_INPUT } from '../../ui/form-fields.tsx';

export interface NewNamespace {
  readonly namespace: string;
  readonly description: string;
  readonly owner: string;
}

export interface NewNamespaceDialogProps extends FormStateProps {
  readonly noun: 'namespace' | 'environment';
  readonly parent: string | undefined;
  readonly onSubmit: (namespace: NewNamespace) => void;
}

export function NewNamespaceDialog({ noun, parent, onSubmit, ...state }: NewNamespaceDialogProps): ReactElement {
  const [nameError, setNameError] = useState<string | null>(null);
  const submit = (form: FormData): void => {
    const namespace = fieldText(form, 'namespace');
    const validationError = namespaceError(namespace);
    setNameError(validationError);
    if (validationError === null) onSubmit({ namespace, description: fieldText(form, 'description'), owner: fieldText(form, 'owner') });
  };
  return (
    <FormDialog title={`New ${noun}`} submit={`Create ${noun}`} {...state} onSubmit={submit}>
      <TextField
        label="Path"
        hint="Up to 8 segments, for example teams/payments/prod"
        error={nameError}
        name="namespace"
        defaultValue={parent === undefined ? '' : `${parent}/`}
        {...IDENTIFIER_INPUT}
        onChange={() => setNameError(null)}
      />
      <TextAreaField label="What is it for? (optional)" name="description" rows={2} maxLength={2000} />
      <TextField label="Who is responsible for it? (optional)" name="owner" maxLength={200} />
    </FormDialog>
  );
}
