import { type ComponentProps, type ReactElement, type ReactNode, useId } from 'react';
import { cx } from './cx.ts';
import { NativeSelect, TextInput } from './field.tsx';

/** Attributes of a field for a key, a path or an address. */
export const IDENTIFIER_INPUT = { spellCheck: false, autoCapitalize: 'none', className: 'font-mono' } as const;

export function TextArea({ className, ...rest }: ComponentProps<'textarea'>): ReactElement {
  return <textarea className={cx('field-box py-1.5', className)} {...rest} />;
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
      {isInvalid ? (
        <FieldError id={`${id}-note`} error={error} />
      ) : hint === undefined ? null : (
        <p id={`${id}-note`} className="text-xs text-ink-faint">
          {hint}
        </p>
      )}
    </div>
  );
}

/** Only the first error of a form scrolls. */
function scrollToError(note: HTMLElement | null): void {
  const form = note?.closest('form');
  if (form?.querySelector('[data-field-error]') === note) note?.parentElement?.scrollIntoView({ block: 'nearest' });
}

/** The error of a field or a group of fields. It scrolls into view when it appears. */
export function FieldError({ id, error }: { readonly id?: string; readonly error: string | null }): ReactElement | null {
  return error === null ? null : (
    <p ref={scrollToError} id={id} data-field-error role="alert" className="col-span-full text-xs text-bad">
      {error}
    </p>
  );
}

/** Returns the value of a text field in a form, without spaces at its ends. */
export function fieldText(form: FormData, name: string): string {
  const value = form.get(name);
  return typeof value === 'string' ? value.trim() : '';
}

interface Labelled extends Pick<FieldProps, 'label' | 'hint' | 'error'> {
  /** Classes of the element around the label and the control. */
  readonly layout?: string | undefined;
}

export function TextField({ label, hint, error, layout, ...rest }: Labelled & ComponentProps<'input'>): ReactElement {
  return (
    <Field label={label} hint={hint} error={error} className={layout}>
      {(control) => <TextInput {...control} {...rest} />}
    </Field>
  );
}

export function TextAreaField({ label, hint, error, layout, ...rest }: Labelled & ComponentProps<'textarea'>): ReactElement {
  return (
    <Field label={label} hint={hint} error={error} className={layout}>
      {(control) => <TextArea {...control} {...rest} />}
    </Field>
  );
}

export function SelectField({ label, hint, error, layout, ...rest }: Labelled & ComponentProps<'select'>): ReactElement {
  return (
    <Field label={label} hint={hint} error={error} className={layout}>
      {(control) => <NativeSelect {...control} {...rest} />}
    </Field>
  );
}

export interface NameFieldProps extends Pick<FieldProps, 'label' | 'hint' | 'error' | 'className'> {
  readonly value: string;
  readonly placeholder?: string | undefined;
  readonly suggestions?: readonly string[] | undefined;
  /** Whether the field gets the focus when its review dialog opens. */
  readonly first?: boolean | undefined;
  readonly onChange: (value: string) => void;
}

/** Field for a key or a path. */
export function NameField({ value, placeholder, suggestions, first, onChange, ...field }: NameFieldProps): ReactElement {
  const list = useId();
  return (
    <Field {...field}>
      {(control) => (
        <>
          <TextInput
            {...control}
            data-autofocus={first}
            list={suggestions && list}
            value={value}
            placeholder={placeholder}
            onChange={(event) => onChange(event.target.value)}
            {...IDENTIFIER_INPUT}
          />
          {suggestions && (
            <datalist id={list}>
              <Options values={suggestions} />
            </datalist>
          )}
        </>
      )}
    </Field>
  );
}

export function CheckField({
  checked,
  disabled,
  onChange,
  children,
}: {
  readonly checked: boolean;
  readonly disabled?: boolean;
  readonly onChange: (checked: boolean) => void;
  readonly children: ReactNode;
}): ReactElement {
  return (
    <label className="flex min-h-6 cursor-pointer items-center gap-2 text-sm">
      <input
        type="checkbox"
        className="accent-accent"
        checked={checked}
        disabled={disabled}
        onChange={({ target }) => onChange(target.checked)}
      />
      {children}
    </label>
  );
}

interface OptionsProps<T extends string> {
  readonly values: readonly T[];
  /** By default a value is its own label. */
  readonly labels?: Readonly<Record<T, string>>;
}

export function Options<T extends string>({ values, labels }: OptionsProps<T>): ReactNode {
  return values.map((value) => (
    <option key={value} value={value}>
      {labels?.[value] ?? value}
    </option>
  ));
}
