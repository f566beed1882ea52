'use client';

import { type ReactElement, type ReactNode, useRef } from 'react';
import { Button } from '../../ui/button.tsx';
import { Dialog, DialogBody, DialogFooter, DialogNotices } from '../../ui/dialog.tsx';
import { OutageNotice } from './outage-notice.tsx';
import { ErrorNotice, type FormDialogProps, type FormError } from './form-dialog.tsx';

export interface ConfirmDialogProps extends Pick<FormDialogProps, 'submit' | 'danger' | 'disabled' | 'pending' | 'writesTo' | 'onClose'> {
  readonly title: string;
  /** Explains in one or two sentences what will happen. */
  readonly children: ReactNode;
  readonly submitting: string;
  /** Error of the last attempt; null if there was none. */
  readonly error: FormError | null;
  readonly onSubmit: () => void;
}

/**
 * Dialog that explains an action and asks for confirmation.
 * The focus is on the button that cancels, and Enter in a field confirms nothing.
 */
export function ConfirmDialog(props: ConfirmDialogProps): ReactElement {
  const { title, children, submit, submitting, danger = false, pending, error, disabled = false, writesTo, onSubmit, onClose } = props;
  const cancel = useRef<HTMLButtonElement>(null);
  return (
    <Dialog open onOpenChange={(open) => (open || pending ? undefined : onClose())} title={title} initialFocus={cancel}>
      <DialogBody className="flex flex-col gap-3 text-ink-soft">{children}</DialogBody>
      <DialogNotices>
        {error === null ? null : <ErrorNotice error={error} />}
        {writesTo === null ? null : <OutageNotice namespaces={writesTo} />}
      </DialogNotices>
      <DialogFooter>
        <Button ref={cancel} variant="quiet" onClick={onClose} disabled={pending}>
          Cancel
        </Button>
        <Button
          variant={danger ? 'danger' : 'primary'}
          aria-disabled={pending || disabled}
          onClick={() => (pending || disabled ? undefined : onSubmit())}
        >
          {pending ? submitting : submit}
        </Button>
      </DialogFooter>
    </Dialog>
  );
}
