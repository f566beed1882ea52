'use client';

import { Trash2 } from 'lucide-react';
import type { MouseEvent, ReactElement } from 'react';
import type { Revision } from '../../../lib/contract/model.ts';
import { formatNumber } from '../../ui/format.ts';
import { TypeTag } from '../type-tag.tsx';
import { Ago } from '../../ui/time.tsx';
import { Badge } from '../../ui/badge.tsx';
import { Button } from '../../ui/button.tsx';
import { cx } from '../../ui/cx.ts';
import { Link } from '../../ui/link.tsx';
import { arrowsBetweenLinks } from './arrow-keys.ts';
import type { Pair, Source } from './restore-plan.ts';
import { RevisionValue } from './revision-value.tsx';

const SOURCE_LABELS = { console: 'console', cli: 'command line', sdk: 'client library', api: 'the API' } as const;

export interface TimelineProps {
  /** Revisions, the newest first. */
  readonly revisions: readonly Revision[];
  readonly newest: number;
  readonly pair: Pair;
  /** Program that has written each version, if the audit contains it. */
  readonly sources: ReadonlyMap<string, Source>;
  readonly hrefOf: (revision: number) => string;
  readonly onChoose: (revision: number) => void;
  readonly onOlder: (() => void) | null;
  readonly loading: boolean;
  /** The oldest revision that still exists. */
  readonly oldestKept: number | null;
}

/** Revisions of a key as a timeline. Each revision is a link to its changes, and arrows move between the links. */
export function Timeline({
  revisions,
  newest,
  pair,
  sources,
  hrefOf,
  onChoose,
  onOlder,
  loading,
  oldestKept,
}: TimelineProps): ReactElement {
  const floor = oldestKept ?? 1;
  return (
    <>
      {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-element-interactions -- it handles the keys that are pressed in the links inside */}
      <ol
        onKeyDown={arrowsBetweenLinks}
        className="relative before:absolute before:inset-y-3 before:left-[1.3125rem] before:w-px before:bg-line"
      >
        {revisions.map((revision) => (
          <Line
            key={revision.revision}
            revision={revision}
            current={revision.revision === newest && !revision.deleted}
            role={revision.revision === pair.to ? 'to' : revision.revision === pair.from ? 'from' : null}
            source={sources.get(revision.version) ?? null}
            href={hrefOf(revision.revision)}
            onChoose={onChoose}
          />
        ))}
      </ol>
      {onOlder === null ? (
        <p className="px-4 py-3 text-xs text-ink-faint">
          {floor > 1 ? `Older revisions are no longer kept. The oldest one is ${formatNumber(floor)}.` : 'This is the complete history.'}
        </p>
      ) : (
        <div className="p-3">
          <Button size="sm" className="w-full" onClick={onOlder} disabled={loading}>
            Show older revisions
          </Button>
        </div>
      )}
    </>
  );
}

interface LineProps {
  readonly revision: Revision;
  readonly current: boolean;
  /** Side of the comparison on which the revision is; null if it is not compared. */
  readonly role: 'from' | 'to' | null;
  readonly source: Source | null;
  readonly href: string;
  readonly onChoose: (revision: number) => void;
}

function Line({ revision, current, role, source, href, onChoose }: LineProps): ReactElement {
  const choose = (event: MouseEvent): void => {
    // The browser opens the link in a new tab if the reader asks for one.
    if (event.ctrlKey || event.metaKey || event.shiftKey || event.button !== 0) return;
    event.preventDefault();
    onChoose(revision.revision);
  };
  return (
    <li className={cx('relative flex gap-3 py-2.5 pr-3 pl-4', role === 'to' ? 'bg-accent-wash' : 'hover:bg-ink/4')}>
      <span
        aria-hidden
        className={cx(
          'z-10 mt-1.5 size-3 shrink-0 rounded-full border-2',
          role === 'to' ? 'border-accent bg-accent' : role === 'from' ? 'border-accent bg-surface' : 'border-line-strong bg-surface',
        )}
      />
      <div className="min-w-0 flex-1">
        <div className="flex flex-wrap items-center gap-x-2 gap-y-1">
          <Link
            href={href}
            onClick={choose}
            title={`Version ${revision.version}`}
            aria-current={role === 'to' ? 'true' : undefined}
            className="text-sm font-medium after:absolute after:inset-0 focus-visible:outline-none focus-visible:after:rounded-sm focus-visible:after:outline-2 focus-visible:after:-outline-offset-2 focus-visible:after:outline-accent"
          >
            Revision {formatNumber(revision.revision)}
          </Link>
          {current ? <Badge tone="ok">current</Badge> : null}
          {revision.deleted ? (
            <Badge tone="bad">
              <Trash2 aria-hidden />
              deleted
            </Badge>
          ) : (
            <TypeTag type={revision.type} />
          )}
        </div>
        {revision.deleted ? null : <RevisionValue revision={revision} />}
        <p className={cx('text-sm break-words', revision.message === '' ? 'text-ink-faint' : 'text-ink')}>
          {revision.message === '' ? 'No message' : revision.message}
        </p>
        <p className="text-xs text-ink-soft">
          by {revision.author} · <Ago time={revision.time} />
          {source === null ? null : <> · via {SOURCE_LABELS[source]}</>}
        </p>
      </div>
    </li>
  );
}
