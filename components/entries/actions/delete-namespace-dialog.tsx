'use client';

import { type ReactElement, useState } from 'react';
import type { Namespace } from '../../../lib/contract/model.ts';
import { FormDialog, type FormStateProps } from '../../shell/writes/form-dialog.tsx';
import { pluralize } from '../../ui/format.ts';
import { TypedName } from '../../ui/typed-name.tsx';
import { ChangesIn } from '../../policies/changes-in.tsx';

export interface DeleteNamespaceDialogProps extends FormStateProps {
  readonly about: Namespace;
  readonly onSubmit: () => void;
}

/** Dialog that deletes a namespace with all of its entries. Its name has to be typed as a confirmation. */
export function DeleteNamespaceDialog({ about, onSubmit, ...state }: DeleteNamespaceDialogProps): ReactElement {
  const [typed, setTyped] = useState('');
  return (
    <FormDialog
      writesTo={[about.namespace]}
      where={<ChangesIn namespace={about.namespace} />}
      title={`Delete ${about.namespace}?`}
      description={`${deletedEntriesText(about.entries)} You can restore keys from their history.`}
      submit="Delete namespace"
      danger
      disabled={typed.trim() !== about.namespace}
      {...state}
      onSubmit={() => onSubmit()}
    >
      <TypedName label={`Type ${about.namespace} to confirm`} value={typed} onChange={setTyped} />
    </FormDialog>
  );
}

function deletedEntriesText(n: number): string {
  return n === 0 ? 'It has no keys.' : `This also deletes its ${pluralize(n, 'key', 'keys')}. Services will no longer find them.`;
}
