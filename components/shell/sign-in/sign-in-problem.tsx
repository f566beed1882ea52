'use client';

import type { ReactElement } from 'react';
import { useState } from 'react';
import { signInText } from '../../catalogue/sign-in.ts';
import { Button } from '../../ui/button.tsx';
import { Field, TextArea } from '../../ui/field.tsx';
import { Notice } from '../../ui/notice.tsx';
import { useFragment } from './use-fragment.ts';

/** Formats the claims that the node has put into the fragment. */
function shownText(fragment: string): string {
  try {
    return JSON.stringify(JSON.parse(decodeURIComponent(fragment)), null, 2);
  } catch {
    return '';
  }
}

/** Explains why a sign-in through the provider has failed, and what can be done about it. */
export function SignInProblem({ code }: { readonly code: string }): ReactElement {
  const shown = shownText(useFragment());
  const [copied, setCopied] = useState(false);
  // Only known texts are shown, because anybody can write an address.
  const { title, help } = signInText.problems[code] ?? signInText.failed;
  const isRefused = code === 'no-access' || code === 'groups-left-out';
  return (
    <>
      <Notice look={isRefused ? 'info' : 'bad'} live="assertive" title={title}>
        {help}
      </Notice>
      {!isRefused || shown === '' ? null : (
        <div className="flex flex-col gap-2">
          <Field label={signInText.shownTitle} hint={signInText.shownHint}>
            {(control) => <TextArea {...control} readOnly rows={6} value={shown} className="font-mono text-xs" />}
          </Field>
          <Button
            size="sm"
            onClick={() => {
              navigator.clipboard.writeText(shown).then(
                () => setCopied(true),
                () => setCopied(false),
              );
            }}
          >
            {copied ? signInText.copied : signInText.copy}
          </Button>
        </div>
      )}
    </>
  );
}
