'use client';

import type { ReactElement } from 'react';
import type { Namespace } from '../../../lib/contract/model.ts';
import { ChangesIn } from '../../policies/changes-in.tsx';
import { FormDialog } from '../../shell/writes/form-dialog.tsx';
import { toast } from '../../ui/toast.ts';
import { NamespaceFields, useNamespaceForm } from './namespace-form.tsx';

/** Dialog for the description and the owner of a namespace. */
export function EditNamespace({ about, onClose }: { readonly about: Namespace; readonly onClose: () => void }): ReactElement {
  const { namespace } = about;
  const form = useNamespaceForm(about, () => {
    onClose();
    toast({ title: 'Namespace saved' });
  });
  return (
    <FormDialog
      writesTo={[namespace]}
      where={<ChangesIn namespace={namespace} />}
      title="Edit namespace"
      submit="Save"
      {...form.state}
      onClose={onClose}
    >
      <NamespaceFields form={form} />
    </FormDialog>
  );
}
