'use client';

import { Eye, EyeOff } from 'lucide-react';
import { type ReactElement, type ReactNode, useState } from 'react';
import { useConsole } from '../shell/console-provider.tsx';
import { RestrictedTag } from './restricted-tag.tsx';
import { Button } from '../ui/button.tsx';
import { copyText } from '../ui/copy-text.ts';
import { Notice } from '../ui/notice.tsx';
import { useHydrated } from '../ui/use-hydrated.ts';
import { type RevisionName, mayReveal } from '../../lib/contract/restricted.ts';
import { MissingPermission } from '../shell/missing-permission.tsx';

export interface RestrictedValueProps {
  /** Give the component a new `key` when this changes. */
  readonly of: RevisionName;
  /** Further actions. */
  readonly children?: ReactNode;
}

/** Fetches one restricted value on request. It stays in this component, and reaches neither the query cache nor any storage. */
export function RestrictedValue({ of: { namespace, key, revision }, children }: RestrictedValueProps): ReactElement {
  const { api, session } = useConsole();
  const [value, setValue] = useState<string | null>(null);
  const [error, setError] = useState<string | null>(null);
  const hydrated = useHydrated();
  const isPermitted = mayReveal(session.grants, namespace);
  const toggle = async (): Promise<void> => {
    setError(null);
    try {
      setValue(value === null ? (await api.client.config.getRevision(namespace, key, revision)).data.value : null);
    } catch (failure) {
      setError(failure instanceof Error ? failure.message : String(failure));
    }
  };
  return (
    <section aria-label={`Value of revision ${revision}`} className="flex shrink-0 flex-col gap-3 rounded-lg border bg-surface p-4">
      <div className="flex flex-wrap items-center gap-2">
        <div className="min-w-56 flex-1">
          <p className="flex items-center gap-3 text-sm font-medium">
            Value of revision {revision}
            <RestrictedTag />
          </p>
          <p className="text-sm text-ink-soft">
            This value is restricted.{' '}
            {isPermitted ? 'Revealing it is recorded in the audit log.' : <MissingPermission namespace={namespace} needs="reveal" />}
          </p>
        </div>
        {value === null ? null : <Button onClick={() => void copyText(value)}>Copy</Button>}
        {isPermitted ? (
          <Button disabled={!hydrated} onClick={() => void toggle()}>
            {value === null ? <Eye aria-hidden /> : <EyeOff aria-hidden />}
            {value === null ? 'Reveal' : 'Hide'}
          </Button>
        ) : null}
        {children}
      </div>
      {error === null ? null : <Notice variant="bad" live="assertive" title={error} />}
      {value === null ? null : <pre className="rounded-md bg-ground p-3 font-mono text-xs break-all whitespace-pre-wrap">{value}</pre>}
    </section>
  );
}
