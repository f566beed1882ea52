import type { ReactElement } from 'react';
import type { TextControl } from '../shell/writes/use-form.ts';
import { CheckField, IDENTIFIER_INPUT, TextField } from '../ui/form-fields.tsx';
import { GRANT_FIELDS } from './grant-form.ts';

interface RevealFieldsProps {
  readonly reveal: boolean;
  readonly onChange: (reveal: boolean) => void;
  /** Absent if the form cannot name sources. */
  readonly sources?: TextControl | undefined;
}

/** The reveal permission, and the sources to which it extends. */
export function RevealFields({ reveal, onChange, sources }: RevealFieldsProps): ReactElement {
  return (
    <>
      <CheckField checked={reveal} onChange={onChange}>
        {GRANT_FIELDS.reveal.label}
      </CheckField>
      {reveal && sources !== undefined ? (
        <TextField
          {...sources}
          {...IDENTIFIER_INPUT}
          label="Also those inherited from these sources (optional)"
          hint="Separated by commas. Only their current values, and nothing below them."
        />
      ) : null}
    </>
  );
}
