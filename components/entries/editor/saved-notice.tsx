import type { ReactElement } from 'react';
import { Notice } from '../../ui/notice.tsx';

export interface SavedNoticeProps {
  readonly version: string;
  readonly replayed: boolean;
  /** Whether the cluster now has another lineage than when the entry was saved, so that nothing is known about the version. */
  readonly restored: boolean;
  /** Number of voters that are known to have applied the version; null if nothing is known yet. */
  readonly spread: { readonly applied: number; readonly of: number } | null;
}

/** Notice about a successful save: the entry is committed permanently, and can already be read on some of the nodes. */
export function SavedNotice({ version, replayed, restored, spread }: SavedNoticeProps): ReactElement {
  if (restored)
    return (
      <Notice
        look="warn"
        live="polite"
        title={<span className="tnum">Saved as version {version}, but the cluster has been restored since</span>}
      >
        Check whether your change is still there, and save it again if it is missing.
      </Notice>
    );
  return (
    <Notice
      look="ok"
      live="polite"
      title={
        <span className="tnum" data-testid="saved" title={`Version ${version}`}>
          Saved
          {spread === null || spread.of === 0 ? null : `, on ${spread.applied} of ${spread.of} nodes`}
        </span>
      }
    >
      {replayed ? 'The first attempt had already saved it.' : undefined}
    </Notice>
  );
}
