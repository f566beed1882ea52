'use client';

import type { ReactElement } from 'react';
import type { Revision } from '../../lib/contract/model.ts';
import { formatNumber } from '../ui/format.ts';
import { Ago } from '../ui/time.tsx';
import type { RevisionPair } from './revisions.ts';
import { RevisionValue } from '../entries/revision-value.tsx';
import { HistoryItem, HistoryList, type Paging } from './history-list.tsx';
import { TYPE_LABELS } from '../entries/labels.ts';
import type { WriteSource } from '../../lib/contract/text-v06.ts';

const SOURCE_LABELS = { console: 'console', cli: 'command line', sdk: 'client library', api: 'the API' } as const;

export interface TimelineProps extends Paging {
  /** Revisions, the newest first. */
  readonly revisions: readonly Revision[];
  readonly newest: number;
  readonly pair: RevisionPair;
  readonly hrefOf: (revision: number) => string;
  /** The oldest revision that still exists. */
  readonly oldestKept: number | null;
}

/** Revisions of a key as a timeline. Each revision is a link to its changes, and arrows move between the links. */
export function Timeline({ revisions, newest, pair, hrefOf, oldestKept, ...paging }: TimelineProps): ReactElement {
  const floor = oldestKept ?? 1;
  const end = floor > 1 ? `Older revisions are no longer kept. The oldest one is ${formatNumber(floor)}.` : 'This is the complete history.';
  return (
    <HistoryList {...paging} noun="revisions" end={end}>
      {revisions.map((one) => (
        <HistoryItem
          key={one.revision}
          title={titleOf(one)}
          author={one.author}
          time={one.time}
          tag={`Revision ${formatNumber(one.revision)}${one.revision === newest && !one.deleted ? ', current' : ''}`}
          side={one.revision === pair.to ? 'to' : one.revision === pair.from ? 'from' : null}
          href={hrefOf(one.revision)}
        >
          {one.deleted ? 'deleted' : <RevisionValue revision={one} />}
        </HistoryItem>
      ))}
    </HistoryList>
  );
}

function titleOf({ message, deleted, revision }: Revision): string {
  return message || (deleted ? 'Key deleted' : revision === 1 ? 'Key created' : 'Key changed');
}

/** The whole message and the origin of the selected revision. @param source the program that wrote it, if the audit log still says so */
export function RevisionHeading({
  revision,
  source,
}: {
  readonly revision: Revision;
  readonly source: WriteSource | undefined;
}): ReactElement {
  return (
    <div>
      <h2 dir="auto" className="text-base font-semibold break-words">
        {titleOf(revision)}
      </h2>
      <p className="text-sm text-ink-soft">
        {revision.author} · <Ago time={revision.time} /> · Version {revision.version}
        {revision.deleted ? null : ` · ${TYPE_LABELS[revision.type]}`}
        {source && ` · via ${SOURCE_LABELS[source]}`}
      </p>
    </div>
  );
}
