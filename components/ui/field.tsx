import type { ComponentProps, ReactElement } from 'react';
import { cx } from './cx.ts';

export function TextInput({ className, ...rest }: ComponentProps<'input'>): ReactElement {
  return <input className={cx('field-box field-line', className)} autoComplete="off" {...rest} />;
}

/** The browser's own select field, which works with all keyboards, screen readers and phones. */
export function NativeSelect({ className, ...rest }: ComponentProps<'select'>): ReactElement {
  return <select className={cx('field-box field-line cursor-pointer pr-1', className)} {...rest} />;
}

export function FilterInput({ label, ...rest }: ComponentProps<'input'> & { readonly label: string }): ReactElement {
  return <TextInput type="search" placeholder={label} aria-label={label} {...rest} />;
}
