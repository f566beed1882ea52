'use client';

import { type ReactElement, type ReactNode, useRef } from 'react';
import { Button } from './button.tsx';
import { Dialog, DialogBody, DialogFooter, type DialogProps } from './dialog.tsx';

export interface InfoDialogProps extends Pick<DialogProps, 'title' | 'description' | 'size' | 'children'> {
  /** Buttons after Close. */
  readonly actions?: ReactNode;
  readonly onClose: () => void;
}

/** Dialog without a form, which shows or explains something. */
export function InfoDialog({ children, actions, onClose, ...dialog }: InfoDialogProps): ReactElement {
  const close = useRef<HTMLButtonElement>(null);
  return (
    <Dialog open onOpenChange={onClose} {...dialog} initialFocus={close}>
      <DialogBody className="flex flex-col gap-3 *:flex-none">{children}</DialogBody>
      <DialogFooter>
        <Button ref={close} onClick={onClose}>
          Close
        </Button>
        {actions}
      </DialogFooter>
    </Dialog>
  );
}
