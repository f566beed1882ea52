'use client';

import type { RequestName } from '../../lib/client/resources/change-requests.ts';
import { paths } from '../shell/paths.ts';
import { useStoredDraft } from '../shell/use-stored-draft.ts';

export interface CommentDraft {
  readonly typed: string;
  /** `typed` without spaces at its ends. */
  readonly text: string;
  readonly set: (typed: string) => void;
  /** Call it after sending `text`. What was typed meanwhile stays. */
  readonly clear: () => void;
}

/** The unsent comment below a change request. A review takes it along. */
export function useCommentDraft(request: RequestName): CommentDraft {
  const [draft, change] = useStoredDraft<string>(paths.request(request));
  const typed = draft ?? '';
  return {
    typed,
    text: typed.trim(),
    set: (next) => change(() => next || null),
    clear: () => change((current) => (current === draft ? null : current)),
  };
}
