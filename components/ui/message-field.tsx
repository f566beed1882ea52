import type { ReactElement, RefObject } from 'react';
import { TextField } from './form-fields.tsx';

export interface MessageFieldProps {
  readonly value: string;
  readonly onChange: (message: string) => void;
  readonly field?: RefObject<HTMLInputElement | null> | undefined;
}

/** Field for the reason of a change. */
export function MessageField({ value, onChange, field }: MessageFieldProps): ReactElement {
  return (
    <TextField
      label="Why are you making this change? (optional)"
      {...(field === undefined ? {} : { ref: field })}
      value={value}
      onChange={(event) => onChange(event.target.value)}
      maxLength={1000}
      placeholder="Shown in the history"
    />
  );
}
