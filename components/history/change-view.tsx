'use client';

import { gapsText } from '../../lib/changes/gaps.ts';
import { useQuery } from '@tanstack/react-query';
import { Undo2 } from 'lucide-react';
import { type ReactElement, useState } from 'react';
import { leafOf } from '../../lib/contract/stages.ts';
import type { TimelineChange, TimelinePart } from '../../lib/contract/schemas/timeline.ts';
import { activeRolloutsOf, isRolloutPart, keysOf, unfinishedRolloutsOf } from '../../lib/contract/timeline.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { ReadNotices } from '../shell/reads/read-notices.tsx';
import { readState } from '../shell/reads/read-state.ts';
import { useRoleCheck } from '../shell/permissions.ts';
import { EditList } from '../entries/review/edit-list.tsx';
import { usePolicies } from '../policies/environment.tsx';
import { paths } from '../shell/paths.ts';
import { Ago } from '../ui/time.tsx';
import { Button, buttonStyle } from '../ui/button.tsx';
import { Link } from '../ui/link.tsx';
import { Notice } from '../ui/notice.tsx';
import { SkeletonLines } from '../ui/skeleton.tsx';
import { pastWriteQuery } from '../entries/queries/change.ts';
import { ChangeOrigin, LINK } from './change-origin.tsx';
import { changeTitle, undoTargetOf, useRevert } from './changes.ts';
import { PublishNowButton, RollBackButton, RolloutDiff } from './rollout-part.tsx';

/** A change with more keys shows one write at a time, because each key takes two reads. */
const EXPANDED_KEYS_MAX = 20;
/** Keys of one write that are read at a time. */
const PAGE_KEYS = 100;

interface ChangeViewProps {
  readonly change: TimelineChange;
  /** The namespace or service whose timeline has the change. */
  readonly path: string;
  readonly isService: boolean;
  /** Whether there is nothing later to undo by a restore. */
  readonly isLatest: boolean;
  /** Whether the address names the change. Otherwise a newer one replaces it. */
  readonly isSelected: boolean;
}

/** One change: its author, its message, and the diff of each of its writes. */
export function ChangeView({ change, path, isService, isLatest, isSelected }: ChangeViewProps): ReactElement {
  const may = useRoleCheck();
  const revert = useRevert(change, path);
  const active = activeRolloutsOf(change);
  const unfinished = unfinishedRolloutsOf(change);
  const parts = [...new Set([...unfinished, ...change.parts.toReversed()])];
  const [shownCount, setShownCount] = useState(keysOf(change).length > EXPANDED_KEYS_MAX ? 1 : Infinity);
  const lastParts = new Map(
    parts
      .filter(({ inherited, kind }) => !inherited && kind !== 'rollout' && kind !== 'backup-restored')
      .map((part) => [part.namespace, part]),
  );
  const renderRestore = ({ namespace, kind, version, time }: TimelinePart): ReactElement | null => {
    const isDeletion = kind === 'namespace-deleted';
    const at = isDeletion ? new Date(Date.parse(time) - 1).toISOString() : kind === 'links' ? time : version;
    const name = isService ? ` ${leafOf(namespace)}` : '';
    const label = may('editor', namespace) ? `Restore${name} to this point` : `Compare${name} with now`;
    return isLatest && !isDeletion ? null : (
      <Link key={namespace} href={paths.changes(namespace, at)} className={buttonStyle()}>
        {isDeletion ? 'Show the keys before the deletion' : label}
      </Link>
    );
  };
  return (
    <section aria-label="Change" className="scroll-thin relative flex min-h-0 flex-1 flex-col gap-3 overflow-auto bg-ground p-4">
      <div className="flex flex-wrap items-start gap-2">
        <div className="min-w-56 flex-1">
          <h2 dir="auto" className="text-base font-semibold break-words">
            {changeTitle(change)}
          </h2>
          <p className="text-sm text-ink-soft">
            {change.author} · <Ago time={change.time} />
          </p>
        </div>
        <RollBackButton parts={unfinished} change={undoTargetOf(change, path)} isSelected={isSelected} />
        {active.map((part) => (
          <PublishNowButton key={part.namespace} part={part} where={active.length > 1 ? ` in ${leafOf(part.namespace)}` : ''} />
        ))}
        {[...lastParts.values()].map(renderRestore)}
        {revert === null ? null : (
          <Button variant={unfinished.length > 0 ? 'plain' : 'primary'} onClick={revert}>
            <Undo2 aria-hidden />
            Revert
          </Button>
        )}
      </div>
      {parts.slice(0, shownCount).map((part) => (
        <Part key={`${part.kind} ${part.namespace} ${part.version}`} part={part} change={change} />
      ))}
      {shownCount < parts.length ? (
        <Button onClick={() => setShownCount(shownCount + 1)}>
          Show batch {shownCount + 1} of {parts.length}
        </Button>
      ) : null}
    </section>
  );
}

interface PartProps {
  readonly part: TimelinePart;
  readonly change: TimelineChange;
}

function Part({ part, change }: PartProps): ReactElement {
  const { kind, namespace, version, keys, request, consumers } = part;
  const [pageCount, setPageCount] = useState(1);
  if (kind === 'backup-restored')
    return (
      <Notice variant="warn" title="Values returned to those of the backup, and later changes are lost">
        The cluster was {change.message}.
      </Notice>
    );
  const pages = Array.from({ length: pageCount }, (_, at) => keys.slice(at * PAGE_KEYS, (at + 1) * PAGE_KEYS));
  const hiddenCount = kind === 'entries' ? keys.length - pageCount * PAGE_KEYS : 0;
  return (
    <div className="flex flex-col gap-1.5">
      {part.gaps === undefined ? null : <Notice variant="warn" title={gapsText(namespace, part.gaps)} />}
      {isRolloutPart(part) ? (
        <RolloutDiff part={part} />
      ) : (
        pages.map((page) => <Write key={page[0]?.key ?? ''} part={{ ...part, keys: page }} change={change} />)
      )}
      {hiddenCount > 0 ? <Button onClick={() => setPageCount(pageCount + 1)}>Show more keys ({hiddenCount} left)</Button> : null}
      <p className="text-xs break-words text-ink-soft">
        <Link href={paths.change(namespace, version)} className={LINK}>
          Version {version}
        </Link>
        {consumers.length === 0 ? null : ` · inherited by ${consumers.join(', ')}`}
        {request === null ? null : <ChangeOrigin namespace={namespace} {...request} rollout={request.rollout && kind !== 'rollout'} />}
      </p>
    </div>
  );
}

function Write({ part, change }: PartProps): ReactElement {
  const { namespace, links } = part;
  const policies = usePolicies([namespace]);
  const sources = policies.get(namespace)?.inherits ?? [];
  const sourceWrites = change.parts.filter((one) => one.kind === 'entries' && sources.includes(one.namespace)).toReversed();
  const options = pastWriteQuery(useConsole().api, part, sourceWrites);
  const query = useQuery({ ...options, enabled: policies.isLoaded || policies.hasFailed });
  const { edits = [], expired = [] } = query.data ?? {};
  const notes = [
    ['Past the history retention, so these keys cannot be shown or reverted', expired],
    [
      'The previous value was purged, so these keys cannot be reverted',
      edits.flatMap(({ key, before }) => (before?.purged === true ? key : [])),
    ],
    ['Only the description changed', part.keys.flatMap(({ key, action }) => (action === 'described' ? key : []))],
  ] as const;
  return (
    <>
      <ReadNotices state={readState(query, null)} queryKey={options.queryKey} />
      {query.isPending ? <SkeletonLines /> : null}
      {notes.map(([text, keys]) => (keys.length === 0 ? null : <Notice key={text} variant="info" title={`${text}: ${keys.join(', ')}`} />))}
      {links === null ? null : (
        <Notice
          variant="info"
          title={`Sources of ${namespace}: ${links.before.join(', ') || 'none'} → ${links.after.join(', ') || 'none'}`}
        >
          An administrator can change them in Settings.
        </Notice>
      )}
      {edits.length === 0 ? null : <EditList namespace={namespace} edits={edits} />}
    </>
  );
}
