'use client';

import { type ReactElement, useState } from 'react';
import { namespaceError } from '../../../lib/contract/names.ts';
import { Field, fieldText, TextArea, TextInput } from '../../ui/field.tsx';
import { FormDialog } from '../../shell/writes/form-dialog.tsx';

export interface NewNamespace {
  readonly namespace: string;
  readonly description: string;
  readonly owner: string;
}

export interface NewNamespaceDialogProps {
  readonly noun: 'namespace' | 'environment';
  readonly parent: string | undefined;
  readonly pending: boolean;
  readonly error: string | null;
  readonly onSubmit: (namespace: NewNamespace) => void;
  readonly onClose: () => void;
}

export function NewNamespaceDialog({ noun, parent, pending, error, onSubmit, onClose }: NewNamespaceDialogProps): ReactElement {
  const [nameError, setNameError] = useState<string | null>(null);
  const submit = (form: FormData): void => {
    const namespace = fieldText(form, 'namespace');
    const validationError = namespaceError(namespace);
    setNameError(validationError);
    if (validationError === null) onSubmit({ namespace, description: fieldText(form, 'description'), owner: fieldText(form, 'owner') });
  };
  return (
    <FormDialog title={`New ${noun}`} submit={`Create ${noun}`} pending={pending} error={error} onSubmit={submit} onClose={onClose}>
      <Field label="Path" hint="Up to 8 segments, for example teams/payments/prod" error={nameError}>
        {(control) => (
          <TextInput
            {...control}
            name="namespace"
            defaultValue={parent === undefined ? '' : `${parent}/`}
            className="font-mono"
            spellCheck={false}
            autoCapitalize="none"
            onChange={() => setNameError(null)}
          />
        )}
      </Field>
      <Field label="What is it for? (optional)">
        {(control) => <TextArea {...control} name="description" rows={2} maxLength={2000} />}
      </Field>
      <Field label="Who is responsible for it? (optional)">{(control) => <TextInput {...control} name="owner" maxLength={200} />}</Field>
    </FormDialog>
  );
}
