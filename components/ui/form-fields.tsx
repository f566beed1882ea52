import { type ReactElement, type ReactNode, useId } from 'react';
import { Field, type FieldProps, TextInput } from './field.tsx';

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
            className="font-mono"
            spellCheck={false}
            autoCapitalize="none"
          />
          {suggestions && (
            <datalist id={list}>
              {suggestions.map((name) => (
                <option key={name}>{name}</option>
              ))}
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
