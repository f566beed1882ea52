import type { ReactElement } from 'react';
import { Field, TextInput } from './field.tsx';

export interface TypedNameProps {
  readonly label: string;
  readonly value: string;
  readonly onChange: (value: string) => void;
}

/** Field for the name of something that will be deleted permanently. Typing the name confirms the deletion. */
export function TypedName({ label, value, onChange }: TypedNameProps): ReactElement {
  return (
    <Field label={label}>
      {(control) => (
        <TextInput
          {...control}
          data-confirms
          value={value}
          onChange={(event) => onChange(event.target.value)}
          className="font-mono"
          spellCheck={false}
          autoCapitalize="none"
        />
      )}
    </Field>
  );
}
