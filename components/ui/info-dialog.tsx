'use client';

import type { ReactElement, ReactNode } from 'react';
import { useRef } from 'react';
import { Button } from './button.tsx';
import { Dialog, DialogBody, DialogFooter } from './dialog.tsx';

export interface InfoDialogProps {
  readonly title: string;
  readonly children: ReactNode;
  readonly onClose: () => void;
}

/** Dialog that only explains something. */
export function InfoDialog({ title, children, onClose }: InfoDialogProps): ReactElement {
  const close = useRef<HTMLButtonElement>(null);
  return (
    <Dialog open onOpenChange={onClose} title={title} initialFocus={close}>
      <DialogBody>{children}</DialogBody>
      <DialogFooter>
        <Button ref={close} onClick={onClose}>
          Close
        </Button>
      </DialogFooter>
    </Dialog>
  );
}
