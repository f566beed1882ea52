'use client';

import type { ReactElement } from 'react';
import type { Entry } from '../../../lib/contract/model.ts';
import { Secret } from '../../policies/secret-masking.tsx';
import { Ago } from '../../ui/time.tsx';
import { Button } from '../../ui/button.tsx';
import { Notice } from '../../ui/notice.tsx';
import { DiffView } from '../../ui/editor/diff-view.tsx';
import { TYPE_LABELS } from '../strings.ts';
import type { Seen } from './changed-since.ts';

export interface ChangedNoticeProps {
  /** Version of the entry that the reader knows. */
  readonly seen: Seen;
  /** Current version, saved by somebody else. */
  readonly entry: Entry;
  readonly onSeen: () => void;
}

/** Notice that somebody else has changed the entry while it was open: who, when, why, and what is different. */
export function ChangedNotice({ seen, entry, onSeen }: ChangedNoticeProps): ReactElement {
  const { value = '', type, updatedBy, updatedAt, message } = entry;
  return (
    <div className="flex shrink-0 flex-col gap-2">
      <Notice
        look="info"
        live="polite"
        title={
          <>
            {updatedBy} changed this entry <Ago time={updatedAt} />
          </>
        }
        actions={
          <Button size="sm" onClick={onSeen}>
            Dismiss
          </Button>
        }
      >
        {message === '' ? null : `“${message}”`}
        {type === seen.type ? null : ` Type: ${TYPE_LABELS[seen.type]} → ${TYPE_LABELS[type]}`}
      </Notice>
      {value === seen.value ? null : (
        <Secret namespace={entry.namespace} entryKey={entry.key} values={[seen.value, value]}>
          <DiffView before={seen.value} after={value} beforeLabel="As you last saw it" afterLabel="As it is now" type={type} />
        </Secret>
      )}
    </div>
  );
}
