'use client';

import { useQuery } from '@tanstack/react-query';
import { type ReactElement, Suspense, useEffect, useRef, useState } from 'react';
import { useConsole } from '../shell/console-provider.tsx';
import { RestrictedTag } from '../restricted/restricted-tag.tsx';
import { PlainValue } from '../entries/plain-value.tsx';
import { SecretLine, useMasks } from '../policies/secret-masking.tsx';
import { isSecretKey } from '../../lib/contract/secrets.ts';
import type { Revision } from '../../lib/contract/model.ts';
import { Restore } from './restore-dialog.tsx';
import { isConfmanError } from '../../lib/client/errors.ts';
import { PurgedNotice, PurgedTag } from '../restricted/purged.tsx';
import { lazyPart } from '../ui/lazy-part.ts';
import { revisionQuery } from '../audit/queries.ts';

const InfoDialog = lazyPart(async () => (await import('../ui/info-dialog.tsx')).InfoDialog);

/** Last value of a deleted key. It is read when its row becomes visible. */
export function LastValue({ deletion }: { readonly deletion: Revision }): ReactElement {
  const { namespace, key } = deletion;
  const element = useRef<HTMLSpanElement>(null);
  const isSeen = useHasBeenVisible(element);
  const { data, error } = useLastRevision(deletion, isSeen);
  const isSecret = isSecretKey(useMasks(namespace), key, data?.data.value) || data?.data.secret === true;
  const last = data?.data;
  const value = last === undefined ? null : <PlainValue value={last.value ?? ''} type={last.type} />;
  return (
    <span ref={element} className="block min-h-5">
      {error === null ? null : isConfmanError(error, 'revision-purged') ? (
        <PurgedTag />
      ) : (
        <span className="text-xs text-ink-faint">no longer kept</span>
      )}
      {last?.restricted === true ? <RestrictedTag /> : value !== null && isSecret ? <SecretLine entryKey={key}>{value}</SecretLine> : value}
    </span>
  );
}

/** Restores a deleted key with its last value. */
export function RestoreLast({ deletion, onClose }: { readonly deletion: Revision; readonly onClose: () => void }): ReactElement | null {
  const { data, error } = useLastRevision(deletion, true);
  if (error !== null)
    return (
      <Suspense>
        <InfoDialog onClose={onClose} title={`Restore ${deletion.key}`}>
          {isConfmanError(error, 'revision-purged') ? <PurgedNotice revision={deletion.revision - 1} /> : error.message}
        </InfoDialog>
      </Suspense>
    );
  return data === undefined ? null : <Restore newest={deletion} chosen={data.data} onClose={onClose} onRestored={() => undefined} />;
}

function useLastRevision({ namespace, key, revision }: Revision, enabled: boolean) {
  const { api } = useConsole();
  return useQuery({ ...revisionQuery(api, namespace, key, revision - 1), enabled: enabled && revision > 1 });
}

/** Returns whether an element has ever been visible. */
function useHasBeenVisible(element: { readonly current: Element | null }): boolean {
  const [isSeen, setSeen] = useState(false);
  useEffect(() => {
    if (element.current === null) return;
    const observer = new IntersectionObserver((entries) => {
      if (!entries.some(({ isIntersecting }) => isIntersecting)) return;
      setSeen(true);
      observer.disconnect();
    });
    observer.observe(element.current);
    return () => observer.disconnect();
  }, [element]);
  return isSeen;
}
