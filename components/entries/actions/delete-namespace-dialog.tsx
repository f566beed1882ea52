'use client';

import type { ReactElement, SubmitEvent } from 'react';
import { useRef, useState } from 'react';
import type { Namespace } from '../../../lib/contract/model.ts';
import { ChangesIn } from '../../policies/environment.tsx';
import { Button } from '../../ui/button.tsx';
import { Dialog, DialogBody, DialogFooter } from '../../ui/dialog.tsx';
import { pluralize } from '../../ui/format.ts';
import { Notice } from '../../ui/notice.tsx';
import { TypedName } from '../../ui/typed-name.tsx';

export interface DeleteNamespaceDialogProps {
  readonly about: Namespace;
  readonly pending: boolean;
  readonly error: string | null;
  readonly onSubmit: () => void;
  readonly onClose: () => void;
}

/** Dialog that deletes a namespace with all of its entries. Its name has to be typed as a confirmation. */
export function DeleteNamespaceDialog({ about, pending, error, onSubmit, onClose }: DeleteNamespaceDialogProps): ReactElement {
  const field = useRef<HTMLInputElement>(null);
  const [typed, setTyped] = useState('');
  const confirmed = typed.trim() === about.namespace;
  const submit = (event: SubmitEvent<HTMLFormElement>): void => {
    event.preventDefault();
    if (confirmed && !pending) onSubmit();
  };
  return (
    <Dialog
      open
      onOpenChange={(open) => {
        if (!open) onClose();
      }}
      where={<ChangesIn namespace={about.namespace} />}
      initialFocus={field}
      title={`Delete ${about.namespace}?`}
      description={`${deletedEntriesText(about.entries)} You can restore entries from their history.`}
    >
      <form onSubmit={submit} className="flex min-h-0 flex-col">
        <DialogBody className="flex flex-col gap-4">
          {error === null ? null : <Notice look="bad" live="assertive" title={error} />}
          <TypedName label={`Type ${about.namespace} to confirm`} value={typed} onChange={setTyped} inputRef={field} />
        </DialogBody>
        <DialogFooter>
          <Button onClick={onClose}>Cancel</Button>
          <Button type="submit" look="danger" disabled={!confirmed || pending}>
            Delete namespace
          </Button>
        </DialogFooter>
      </form>
    </Dialog>
  );
}

function deletedEntriesText(n: number): string {
  return n === 0 ? 'It has no entries.' : `This also deletes its ${pluralize(n, 'entry', 'entries')}. Services will no longer find them.`;
}
