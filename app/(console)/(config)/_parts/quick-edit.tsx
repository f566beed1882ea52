'use client';

import type { ReactElement } from 'react';
import { useReducer, useState } from 'react';
import { useSave } from '@/app/_client/use-save.ts';
import { draftReducer } from '@/components/entry/draft.ts';
import type { Entry } from '@/lib/contract/model.ts';
import type { OpenDialog } from './entry-dialogs.tsx';
import { baseOf, EntryDialogs } from './entry-dialogs.tsx';

export interface QuickEditProps {
  readonly entry: Entry;
  /** The new value. */
  readonly value: string;
  readonly onClose: () => void;
}

/** Reviews, merges and saves a value that was changed in the table, in the same way as the editor. */
export function QuickEdit({ entry, value, onClose }: QuickEditProps): ReactElement {
  const [draft, act] = useReducer(draftReducer, { base: baseOf(entry), value, type: entry.type, newer: null });
  const saving = useSave(entry.namespace, entry.key);
  const [open, setOpen] = useState<OpenDialog>('review');
  return (
    <EntryDialogs
      namespace={entry.namespace}
      entryKey={entry.key}
      entry={entry}
      draft={draft}
      act={act}
      saving={saving}
      open={open}
      onOpen={(next) => {
        setOpen(next);
        if (next === null) onClose();
      }}
      onSaved={onClose}
    />
  );
}
