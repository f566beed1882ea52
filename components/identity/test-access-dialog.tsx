'use client';

import { type ReactElement, useState } from 'react';
import type { TryAccessAnswer, TryAccessRequest } from '../../lib/contract/schemas/people.ts';
import { grantLines } from '../shell/grant-lines.ts';
import { FormDialog, type FormStateProps } from '../shell/writes/form-dialog.tsx';
import { Notice } from '../ui/notice.tsx';
import { fieldText, TextAreaField } from '../ui/form-fields.tsx';

export interface TestAccessDialogProps extends FormStateProps {
  readonly result: TryAccessAnswer | null;
  readonly onSubmit: (request: TryAccessRequest) => void;
}

/** Tests which access rules match. The administrator enters the text that was shown to a person who could not sign in. */
export function TestAccessDialog({ result, onSubmit, ...state }: TestAccessDialogProps): ReactElement {
  const [fieldError, setFieldError] = useState<string | null>(null);
  const submit = (form: FormData): void => {
    const request = parseClaims(fieldText(form, 'shown'));
    setFieldError(request === null ? 'This is not the text that the sign-in page shows.' : null);
    if (request !== null) onSubmit(request);
  };
  return (
    <FormDialog
      writesTo={null}
      title="Test access rules"
      description="Paste the claims that the sign-in page showed to a rejected user. Nothing is changed."
      cancel="Close"
      submit="Test"
      {...state}
      onSubmit={submit}
    >
      <TextAreaField
        label="Issuer and claims (JSON)"
        error={fieldError}
        name="shown"
        rows={9}
        className="font-mono text-xs"
        spellCheck={false}
      />
      {result === null ? null : (
        <Notice
          variant={result.rules.length === 0 ? 'warn' : 'ok'}
          live="polite"
          title={result.rules.length === 0 ? 'No rule matches: they have no access.' : `Matches: ${result.rules.join(', ')}`}
        >
          {result.grants.length === 0 ? null : grantLines(result.grants).join('; ')}
          {result.misses?.map(({ rule, reason }) => (
            <p key={rule} className="mt-1 wrap-anywhere">
              <span className="font-medium">{rule}</span>: {reason}
            </p>
          ))}
        </Notice>
      )}
    </FormDialog>
  );
}

function parseClaims(text: string): TryAccessRequest | null {
  try {
    const { issuer, claims } = JSON.parse(text) as { readonly issuer?: unknown; readonly claims?: unknown };
    return typeof issuer === 'string' && typeof claims === 'object' && claims !== null
      ? { issuer, claims: claims as Record<string, unknown> }
      : null;
  } catch {
    return null;
  }
}
