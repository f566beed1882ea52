'use client';

import { type ReactElement, useEffect, useMemo, useState } from 'react';
import { secrecyOf } from '../../lib/contract/secrets.ts';
import type { maskFields, EntryVersion } from '../../lib/values/mask-fields.ts';
import { DiffView } from '../ui/editor/diff-view.tsx';
import { useMasks } from './secret-masking.tsx';

export interface MaskedDiffProps {
  readonly namespace: string;
  readonly entryKey: string;
  readonly before: EntryVersion;
  readonly after: EntryVersion;
}

/** Diff of a masked document in which only the secret fields are hidden; nothing if its whole value is secret. */
export function MaskedDiff({ namespace, entryKey, before, after }: MaskedDiffProps): ReactElement | null {
  const [oldValue, newValue, oldType, newType] = [
    before?.value ?? null,
    after?.value ?? null,
    before?.type ?? 'text',
    after?.type ?? 'text',
  ];
  const hasFields = secrecyOf(useMasks(namespace), entryKey, oldValue, newValue) === 'fields';
  const [parser, setParser] = useState<{ readonly maskFields: typeof maskFields } | null>(null);
  useEffect(() => {
    // Without the parser, the value stays masked as a whole.
    if (hasFields) import('../../lib/values/mask-fields.ts').then(setParser, () => undefined);
  }, [hasFields]);
  const masked = useMemo(
    () => (hasFields ? parser?.maskFields({ type: oldType, value: oldValue }, { type: newType, value: newValue }) : null),
    [hasFields, parser, oldValue, newValue, oldType, newType],
  );
  if (masked === null || masked === undefined) return null;
  return <DiffView before={masked.before ?? ''} after={masked.after ?? ''} beforeLabel="Before" afterLabel="After" type="text" />;
}
