import type { ReactElement } from 'react';
import { TextField, IDENTIFIER_INPUT } from './form-fields.tsx';

export interface TypedNameProps {
  readonly label: string;
  readonly value: string;
  readonly onChange: (value: string) => void;
}

/** Field for the name of something that will be deleted permanently. Typing the name confirms the deletion. */
export function TypedName({ label, value, onChange }: TypedNameProps): ReactElement {
  return <TextField label={label} data-confirms value={value} onChange={(event) => onChange(event.target.value)} {...IDENTIFIER_INPUT} />;
}
