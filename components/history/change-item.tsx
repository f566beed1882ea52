'use client';

import { notTestedGap } from '../../lib/changes/gaps.ts';
import { Undo2 } from 'lucide-react';
import type { ReactElement } from 'react';
import type { TimelineChange } from '../../lib/contract/schemas/timeline.ts';
import { isPartlyRolledBack, summaryOf, unfinishedRolloutsOf } from '../../lib/contract/timeline.ts';
import { joinTruncated } from '../../lib/kernel/truncate.ts';
import { STATE_LOOKS } from '../rollouts/state-tone.ts';
import { Badge } from '../ui/badge.tsx';
import { Button } from '../ui/button.tsx';
import { changeTitle, undoTargetOf, useRevert } from './changes.ts';
import { HistoryItem } from './history-list.tsx';
import { lookOf } from './part-state.ts';
import { useRollback } from './use-rollback.ts';

/** Maximum number of environments that are named. All others are only counted. */
const NAMED_MAX = 3;

interface ChangeItemProps {
  readonly change: TimelineChange;
  readonly path: string;
  readonly href: string;
  readonly isChosen: boolean;
}

/** A row of the timeline, with the quickest way to undo it. */
export function ChangeItem({ change, path, href, isChosen }: ChangeItemProps): ReactElement {
  const revert = useRevert(change, path);
  const unfinished = unfinishedRolloutsOf(change);
  const rollback = useRollback(unfinished, undoTargetOf(change, path));
  const { parts, author, time } = change;
  const title = changeTitle(change);
  const reached = parts.flatMap(({ namespace, inherited, consumers }) => (inherited ? consumers : namespace));
  const environments = [...new Set(reached)].map((one) => one.slice(path.length + 1)).filter(Boolean);
  const { request, rollout } =
    unfinished.find((part) => part.rollout.state !== 'waiting') ?? unfinished[0] ?? parts.find((part) => part.request !== null) ?? {};
  const isPartial = unfinished.length === 0 && isPartlyRolledBack(change);
  const look = isPartial ? STATE_LOOKS['partly-rolled-back'] : rollout && lookOf(rollout);
  const state = look?.label ?? (request?.rollout === true ? 'Rollout' : '');
  return (
    <HistoryItem
      {...{ title, author, time, href }}
      side={isChosen ? 'to' : null}
      tag={
        <>
          {parts.every(({ inherited }) => inherited) ? <Badge>inherited</Badge> : null}
          {request ? <Badge tone={look?.tone}>{isPartial ? state : `${state} #${request.number}`.trim()}</Badge> : null}
          {parts.some(({ gaps }) => gaps !== undefined) ? (
            <Badge tone={STATE_LOOKS.untested.tone}>
              {parts.some(({ gaps }) => notTestedGap(gaps) !== undefined) ? 'not tested' : 'gaps'}
            </Badge>
          ) : null}
        </>
      }
      summary={summaryOf(change)}
      action={
        rollback !== null ? (
          <Button
            size="sm"
            className="mr-3"
            aria-label={`${rollback.label} “${title}”`}
            aria-disabled={rollback.isDisabled}
            onClick={rollback.run}
          >
            {rollback.label}
          </Button>
        ) : (
          revert && (
            <Button size="icon-sm" className="mr-3" aria-label={`Revert “${title}”`} title="Revert" onClick={revert}>
              <Undo2 aria-hidden />
            </Button>
          )
        )
      }
    >
      <span className="font-medium text-ink">{joinTruncated(environments, NAMED_MAX)}</span>
    </HistoryItem>
  );
}
