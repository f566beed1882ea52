'use client';

import type { ReactElement } from 'react';
import { FormDialog } from '../../shell/writes/form-dialog.tsx';
import { IDENTIFIER_INPUT, TextField } from '../../ui/form-fields.tsx';
import { NamespaceFields, useNamespaceForm } from './namespace-form.tsx';

export interface CreateNamespaceProps {
  /** Path below which the namespace is created, unless the user changes that. */
  readonly parent?: string | undefined;
  readonly noun?: 'namespace' | 'environment';
  readonly onClose: () => void;
  readonly onCreated: (namespace: string) => void;
}

/** Dialog that creates a namespace. It does not change an existing one. Afterwards the tree and the namespace are read again. */
export function CreateNamespace({ parent, noun = 'namespace', onClose, onCreated }: CreateNamespaceProps): ReactElement {
  const form = useNamespaceForm(
    { namespace: parent === undefined ? '' : `${parent}/`, description: '', owner: '', version: null },
    onCreated,
  );
  return (
    <FormDialog title={`New ${noun}`} submit={`Create ${noun}`} {...form.state} onClose={onClose}>
      <TextField {...form.field('namespace')} hint="Up to 8 segments, for example teams/payments/prod" {...IDENTIFIER_INPUT} />
      <NamespaceFields form={form} />
    </FormDialog>
  );
}
