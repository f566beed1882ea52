import { type ComponentProps, type ReactElement, type ReactNode, useId } from 'react';
import { cx } from './cx.ts';

export function TextInput({ className, ...rest }: ComponentProps<'input'>): ReactElement {
  return <input className={cx('field-box field-line', className)} autoComplete="off" {...rest} />;
}

export function TextArea({ className, ...rest }: ComponentProps<'textarea'>): ReactElement {
  return <textarea className={cx('field-box py-1.5', className)} {...rest} />;
}

/** The browser's own select field, which works with all keyboards, screen readers and phones. */
export function NativeSelect({ className, ...rest }: ComponentProps<'select'>): ReactElement {
  return <select className={cx('field-box field-line cursor-pointer pr-1', className)} {...rest} />;
}

export interface FieldProps {
  readonly label: string;
  readonly hint?: string | undefined;
  readonly error?: string | null | undefined;
  readonly className?: string | undefined;
  /** Renders the control. It gets the ids that connect it with the label, hint and error. */
  readonly children: (control: {
    readonly id: string;
    readonly 'aria-describedby': string | undefined;
    readonly 'aria-invalid': true | undefined;
  }) => ReactNode;
}

/** A control with its label, a hint, and an error if its value is wrong. */
export function Field({ label, hint, error, className, children }: FieldProps): ReactElement {
  const id = useId();
  const isInvalid = error !== null && error !== undefined;
  const note = isInvalid ? error : hint;
  return (
    <div className={cx('flex flex-col gap-1', className)}>
      <label htmlFor={id} className="text-sm font-medium">
        {label}
      </label>
      {children({ id, 'aria-describedby': note === undefined ? undefined : `${id}-note`, 'aria-invalid': isInvalid ? true : undefined })}
      {note === undefined ? null : (
        <p id={`${id}-note`} className={cx('text-xs', isInvalid ? 'text-bad' : 'text-ink-faint')} role={isInvalid ? 'alert' : undefined}>
          {note}
        </p>
      )}
    </div>
  );
}

/** Returns the value of a text field in a form, without spaces at its ends. */
export function fieldText(form: FormData, name: string): string {
  const value = form.get(name);
  return typeof value === 'string' ? value.trim() : '';
}
