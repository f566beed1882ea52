'use client';

import { type ReactElement, useState } from 'react';
import { writeClipboard } from '../../ui/copy-text.ts';
import { Button } from '../../ui/button.tsx';
import { Notice } from '../../ui/notice.tsx';
import { useFragment } from './use-fragment.ts';
import { TextAreaField } from '../../ui/form-fields.tsx';

const PROBLEMS: Readonly<Record<string, { readonly title: string; readonly help: string }>> = {
  'no-access': { title: 'You have no access yet', help: 'No access rule matches your account.' },
  'groups-left-out': {
    title: 'You have no access yet',
    help: 'The identity provider leaves your groups out, because there are too many. An administrator can assign only some groups to this application, or app roles.',
  },
  'claims-too-large': {
    title: 'The identity provider sends too much data about you',
    help: 'An administrator can have it send less; the log of the node names the largest claim.',
  },
  'provider-unavailable': { title: 'The identity provider is not responding', help: 'Signing in with an API key still works.' },
  'no-leader': { title: 'The cluster accepts no sign-ins at the moment', help: 'Signing in with an API key still works.' },
  unauthenticated: { title: 'This sign-in has expired', help: 'It took too long, or was started in another browser. Start again.' },
};

const UNKNOWN_PROBLEM = {
  title: 'You are not signed in',
  help: 'Try again. An administrator can find the reason in the log of the node.',
} as const;

/** Formats the claims that the node has put into the fragment. */
function claimsText(fragment: string): string {
  try {
    return JSON.stringify(JSON.parse(decodeURIComponent(fragment)), null, 2);
  } catch {
    return '';
  }
}

/** Explains why a sign-in through the provider has failed, and what can be done about it. */
export function SignInProblem({ code }: { readonly code: string }): ReactElement {
  const claims = claimsText(useFragment());
  const [copied, setCopied] = useState(false);
  // Only known texts are shown, because anybody can craft a URL.
  const { title, help } = PROBLEMS[code] ?? UNKNOWN_PROBLEM;
  const isRefused = code === 'no-access' || code === 'groups-left-out';
  return (
    <>
      <Notice variant={isRefused ? 'info' : 'bad'} live="assertive" title={title}>
        {help}
      </Notice>
      {!isRefused || claims === '' ? null : (
        <div className="flex flex-col gap-2">
          <TextAreaField
            label="Your claims from the identity provider"
            hint="Send this text to an administrator: an access rule can use any of it."
            readOnly
            rows={6}
            value={claims}
            className="font-mono text-xs"
          />
          <Button size="sm" onClick={() => void writeClipboard(claims).then(setCopied)}>
            {copied ? 'Copied' : 'Copy'}
          </Button>
        </div>
      )}
    </>
  );
}
