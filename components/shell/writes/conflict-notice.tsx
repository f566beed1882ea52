import type { ReactElement } from 'react';
import { Button } from '../../ui/button.tsx';
import { Notice } from '../../ui/notice.tsx';

/** What somebody else has saved in a field. */
export interface TheirChange {
  readonly label: string;
  /** Null if the value cannot be read. */
  readonly text: string | null;
  /** Set if the user has changed the field too. */
  readonly choose?: ((side: 'mine' | 'theirs') => void) | undefined;
}

export interface Conflict {
  readonly changes: readonly TheirChange[];
}

export const needsChoice = (conflict: Conflict | null | undefined): boolean =>
  conflict?.changes.some(({ choose }) => choose !== undefined) === true;

/** Shows what somebody else has saved while a form was open. */
export function ConflictNotice({ conflict }: { readonly conflict: Conflict | null | undefined }): ReactElement | null {
  if (conflict === null || conflict === undefined) return null;
  const advice = needsChoice(conflict) ? 'Choose which to keep, then save again.' : 'Their change stays. Check it, then save again.';
  return (
    <Notice variant="warn" live="assertive" title="Not saved: somebody else has changed this meanwhile">
      {advice}
      <ul className="mt-1 flex flex-col gap-2">
        {conflict.changes.map(({ label, text, choose }) => (
          <li key={label} className="flex flex-wrap items-center gap-2">
            <span className="min-w-0 basis-full break-words whitespace-pre-wrap text-ink">
              <span className="font-medium">{label}</span>
              {text === null ? ' may have changed too, but cannot be shown' : text === '' ? ' is now empty' : ` is now: ${text}`}
            </span>
            {choose === undefined ? null : (
              <>
                <Button size="sm" aria-label={`Use theirs: ${label}`} onClick={() => choose('theirs')}>
                  Use theirs
                </Button>
                <Button size="sm" aria-label={`Keep mine: ${label}`} onClick={() => choose('mine')}>
                  Keep mine
                </Button>
              </>
            )}
          </li>
        ))}
      </ul>
    </Notice>
  );
}
