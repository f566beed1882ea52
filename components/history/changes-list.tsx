'use client';

import type { ReactElement } from 'react';
import { changeTitle, type NamespaceChange } from './changes.ts';
import { HistoryItem, HistoryList, type Paging } from './history-list.tsx';
import { joinTruncated } from '../../lib/kernel/truncate.ts';

/** Maximum number of keys that are named. All others are only counted. */
const NAMED = 3;

export interface ChangesListProps extends Paging {
  /** Changes, the newest first. */
  readonly changes: readonly NamespaceChange[];
  /** Version of the selected change; null if none is selected. */
  readonly chosen: string | null;
  readonly hrefOf: (version: string) => string;
  readonly onChoose: (version: string) => void;
}

/** Changes of a namespace as a timeline. Each change is a link to its diff. */
export function ChangesList({ changes, chosen, hrefOf, onChoose, ...paging }: ChangesListProps): ReactElement {
  const isComplete = changes.at(-1)?.first.action === 'namespace.created';
  return (
    <HistoryList {...paging} noun="changes" end={isComplete ? null : 'Older changes are no longer kept, or there are none.'}>
      {changes.map(({ version, first, keys }) => (
        <HistoryItem
          key={first.id}
          title={changeTitle(first, keys.length)}
          author={first.actor}
          time={first.time}
          side={version === chosen ? 'to' : null}
          href={hrefOf(version)}
          onChoose={() => onChoose(version)}
        >
          <span className="font-mono">{joinTruncated(keys, NAMED)}</span>
        </HistoryItem>
      ))}
    </HistoryList>
  );
}
