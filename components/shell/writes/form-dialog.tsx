'use client';

import { type ReactElement, type ReactNode, type RefObject, type SubmitEvent, useRef } from 'react';
import { Button } from '../../ui/button.tsx';
import { Dialog, DialogBody, DialogFooter, DialogNotices, type DialogProps } from '../../ui/dialog.tsx';
import { type Conflict, ConflictNotice, needsChoice } from './conflict-notice.tsx';
import { OutageNotice, UntilOutageEnds } from './outage-notice.tsx';
import { Notice } from '../../ui/notice.tsx';

export interface FormError {
  readonly title: string;
  readonly body?: string | undefined;
  /** `warn` if the change may have been made, or only has to be confirmed. */
  readonly variant?: 'bad' | 'warn' | undefined;
  /** Whether an outage has kept the change from being made. */
  readonly isOutage?: boolean | undefined;
}

export interface FormDialogProps extends Pick<DialogProps, 'title' | 'description' | 'where' | 'size'> {
  /** By default the first text field or button gets the focus. */
  readonly initialFocus?: RefObject<HTMLElement | null> | 'cancel' | undefined;
  readonly children: ReactNode;
  /** The changes that the form confirms. They stay visible above the fields. */
  readonly diff?: ReactNode;
  /** Layout of the fields, in place of one column. */
  readonly layout?: string | undefined;
  /** Notices that stay visible while the fields scroll. */
  readonly notices?: ReactNode;
  /** Namespaces for the outage notice: by default the cluster's own data, and null if nothing is saved. */
  readonly writesTo?: readonly string[] | null;
  /** Further buttons, before Cancel. */
  readonly actions?: ReactNode;
  readonly cancel?: string | undefined;
  readonly submit: string;
  readonly submitting?: string | undefined;
  readonly danger?: boolean | undefined;
  readonly disabled?: boolean | undefined;
  /** Whether the browser leaves all validation to `onSubmit`. */
  readonly noValidate?: boolean | undefined;
  readonly pending: boolean;
  /** Error of the last attempt; null if there was none. */
  readonly error: FormError | string | null;
  /** What somebody else has saved meanwhile. */
  readonly conflict?: Conflict | null | undefined;
  readonly onChange?: ((form: FormData) => void) | undefined;
  readonly onSubmit: (form: FormData) => void;
  readonly onClose: () => void;
}

/** What a dialog passes through from the page that sends its request. */
export type FormStateProps = Pick<FormDialogProps, 'pending' | 'error' | 'onClose'>;

/** Dialog with a form. While `pending`, it can be neither closed nor submitted again. After an error the input is still there. */
export function FormDialog(props: FormDialogProps): ReactElement {
  const { initialFocus, layout = 'flex flex-col gap-4', cancel = 'Cancel', submit, submitting = submit, pending, error, onClose } = props;
  const form = useRef<HTMLFormElement>(null);
  const cancelButton = useRef<HTMLButtonElement>(null);
  const firstControl = (): HTMLElement | null =>
    form.current?.querySelector('input:not([type=radio]), input:checked, textarea, .cm-content, button') ?? null;
  const blocked = pending || props.disabled === true || needsChoice(props.conflict);
  const onSubmit = (event: SubmitEvent<HTMLFormElement>): void => {
    event.preventDefault();
    if (!blocked) props.onSubmit(new FormData(event.currentTarget));
  };
  return (
    <Dialog
      open
      onOpenChange={(open) => (open || pending ? undefined : onClose())}
      initialFocus={initialFocus === 'cancel' ? cancelButton : (initialFocus ?? firstControl)}
      title={props.title}
      description={props.description}
      where={props.where}
      size={props.size}
      losesInput={!pending}
    >
      <DialogNotices>{props.diff}</DialogNotices>
      <form
        ref={form}
        noValidate={props.noValidate}
        onSubmit={onSubmit}
        onChange={(event) => props.onChange?.(new FormData(event.currentTarget))}
        className="flex min-h-0 flex-col"
      >
        <DialogBody className={layout}>{props.children}</DialogBody>
        <DialogNotices>
          {error === null ? null : <ErrorNotice error={typeof error === 'string' ? { title: error } : error} />}
          <ConflictNotice conflict={props.conflict} />
          {props.notices}
          {props.writesTo === null ? null : <OutageNotice namespaces={props.writesTo} />}
        </DialogNotices>
        <DialogFooter>
          {props.actions}
          <Button ref={cancelButton} disabled={pending} onClick={onClose}>
            {cancel}
          </Button>
          {/* A button with `disabled` would lose the focus. */}
          <Button type="submit" variant={props.danger === true ? 'danger' : 'primary'} aria-disabled={blocked}>
            {pending ? submitting : submit}
          </Button>
        </DialogFooter>
      </form>
    </Dialog>
  );
}

export function ErrorNotice({ error: { title, body, variant = 'bad', isOutage } }: { readonly error: FormError }): ReactElement {
  const notice = (
    <Notice variant={variant} live="assertive" title={title}>
      {body}
    </Notice>
  );
  return isOutage === true ? <UntilOutageEnds>{notice}</UntilOutageEnds> : notice;
}
