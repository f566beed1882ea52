'use client';

import { formatNumber } from '../ui/format.ts';
import { Link } from '../ui/link.tsx';
import type { ReactElement, ReactNode } from 'react';
import type { AuditEvent } from '../../lib/contract/model.ts';
import { MaskedDiff } from '../policies/masked-diff.tsx';
import { Secret } from '../policies/secret.tsx';
import { DiffView } from '../ui/editor/diff-view.tsx';
import { paths } from '../shell/paths.ts';
import { Moment } from '../ui/time.tsx';
import { Button, buttonStyle } from '../ui/button.tsx';
import { SkeletonLines } from '../ui/skeleton.tsx';
import { actorText } from './describe.ts';
import { RestrictedTag } from '../restricted/restricted-tag.tsx';
import { PurgedNotice } from '../restricted/purged.tsx';
import type { AuditFilter } from './filter.ts';
import { type Change, useEventChange } from './use-event-change.ts';
import { messageText } from '../../lib/contract/text-v06.ts';

export interface EventDetailProps {
  readonly event: AuditEvent;
  readonly filter: AuditFilter;
  readonly onFilter: (part: AuditFilter) => void;
}

/** Details of an audit event. */
export function EventDetail({ event, filter, onFilter }: EventDetailProps): ReactElement {
  const change = useEventChange(event);
  const { namespace, key } = event;
  const actorId = event.actorId ?? '';
  // The system and older events have no id.
  const only = actorId === '' ? { actor: event.actor, actorId: undefined } : { actor: undefined, actorId };
  return (
    <div className="flex flex-col gap-3">
      <div className="flex flex-wrap items-start gap-x-6 gap-y-3">
        <dl className="grid min-w-64 flex-1 grid-cols-[auto_1fr] gap-x-4 gap-y-1 text-xs">
          {event.message === '' ? null : (
            <Line term="Message">
              <span dir="auto" className="text-sm whitespace-pre-wrap">
                {messageText(event)}
              </span>
            </Line>
          )}
          <Line term="Time">
            <Moment time={event.time} />
          </Line>
          <Line term="Actor">{actorText(event)}</Line>
          {actorId === '' ? null : (
            <Line term="Account">
              <span className="font-mono">{actorId}</span>
            </Line>
          )}
          <Line term="Group">
            <span className="font-mono">{event.group}</span>
          </Line>
          <Line term="Version">
            <span className="font-mono">{event.version}</span>
          </Line>
          <Line term="Request">
            <span className="font-mono">{event.requestId === '' ? '–' : event.requestId}</span>
          </Line>
          {event.change === undefined ? null : (
            <Line term="Change">
              <span className="font-mono">{event.change}</span>
            </Line>
          )}
          <Line term="Event">
            <span className="font-mono">{event.id}</span>
          </Line>
          <Line term="Clock">
            <span className="font-mono">{event.hlc}</span>
          </Line>
        </dl>
        <div className="flex flex-wrap gap-2">
          {namespace !== null && key !== null ? (
            <Link
              href={paths.history(
                namespace,
                key,
                event.newRevision === null ? undefined : { from: event.oldRevision ?? 0, to: event.newRevision },
              )}
              className={buttonStyle({ size: 'sm' })}
            >
              Open history
            </Link>
          ) : null}
          {event.action === 'namespace.deleted' && namespace !== null ? (
            <Link href={paths.deleted(namespace)} className={buttonStyle({ size: 'sm' })}>
              Deleted keys in this namespace
            </Link>
          ) : null}
          {namespace !== null && key !== null && filter.key !== key ? (
            <Button size="sm" variant="quiet" onClick={() => onFilter({ namespace, key })}>
              Only this key
            </Button>
          ) : null}
          {event.change === undefined || filter.change === event.change ? null : (
            <Button size="sm" variant="quiet" onClick={() => onFilter({ change: event.change })}>
              Only this change
            </Button>
          )}
          {filter.actor === only.actor && filter.actorId === only.actorId ? null : (
            <Button size="sm" variant="quiet" onClick={() => onFilter(only)}>
              Only this actor
            </Button>
          )}
        </div>
      </div>
      <Difference change={change} />
    </div>
  );
}

function Difference({ change }: { readonly change: Change }): ReactElement | null {
  switch (change.kind) {
    case 'none':
      return null;
    case 'gone':
      return <p className="text-sm text-ink-soft">These revisions are no longer kept, so the change cannot be shown.</p>;
    case 'purged':
      return <PurgedNotice revision={change.revision} />;
    case 'failed':
      return <p className="text-sm text-ink-soft">{change.reason}</p>;
    case 'document':
      return (
        <div className="flex min-h-36 flex-col bg-surface">
          <DiffView
            before={change.before}
            after={change.after}
            beforeLabel={change.before === '' ? 'Before it existed' : `Revision ${formatNumber(change.revision - 1)}`}
            afterLabel={revisionLabel(change.revision, change.after === '')}
            type="json"
          />
        </div>
      );
    case 'loading':
      return (
        <output aria-label="Loading the change" className="block min-h-36 rounded-md border bg-surface p-4">
          <SkeletonLines lines={4} />
        </output>
      );
    case 'change': {
      const { before, after } = change;
      if (before?.restricted === true || after.restricted === true)
        return (
          <p>
            <RestrictedTag />
          </p>
        );
      return (
        <div className="flex min-h-36 flex-col bg-surface">
          <Secret
            namespace={after.namespace}
            entryKey={after.key}
            values={[before?.value, after.value]}
            always={before?.secret ?? after.secret}
            preview={<MaskedDiff namespace={after.namespace} entryKey={after.key} before={before} after={after} />}
          >
            <DiffView
              before={before?.value ?? ''}
              after={after.value ?? ''}
              beforeLabel={before === null ? 'Before it existed' : `Revision ${formatNumber(before.revision)}`}
              afterLabel={revisionLabel(after.revision, after.deleted)}
              type={after.type}
            />
          </Secret>
        </div>
      );
    }
  }
}

function Line({ term, children }: { readonly term: string; readonly children: ReactNode }): ReactElement {
  return (
    <>
      <dt className="text-ink-faint">{term}</dt>
      <dd className="tnum min-w-0 break-words">{children}</dd>
    </>
  );
}

function revisionLabel(n: number, deleted: boolean): string {
  return deleted ? `Revision ${formatNumber(n)}, deleted` : `Revision ${formatNumber(n)}`;
}
