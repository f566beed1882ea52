'use client';

import type { ReactElement } from 'react';
import type { Problem } from '../../../lib/contract/schemas/problem.ts';
import { text } from '../../catalogue.ts';
import { useLagOf } from '../live/lag-context.ts';
import { Button } from '../../ui/button.tsx';
import { Notice } from '../../ui/notice.tsx';
import { useHydrated } from '../../ui/use-hydrated.ts';

export interface WaitingProps {
  /** Latest answer `version-not-reached`. */
  readonly problem: Problem;
  /** Content below this notice: nothing yet, an earlier state, the same with the user's saves, or the version that the node lacks. */
  readonly shown: 'nothing' | 'old' | 'saved' | 'required';
  readonly onReadFromLeader: () => void;
}

/**
 * Notice that a node has not reached the version that this browser has already seen. It shows how far behind the node is, and offers to
 * read from the leader. Outdated data is never presented as current.
 */
export function Waiting({ problem, shown, onReadFromLeader }: WaitingProps): ReactElement {
  const report = problem.groups?.[0];
  const lagOf = useLagOf();
  const lag = report === undefined ? undefined : lagOf(report.node);
  const hydrated = useHydrated();
  return (
    <Notice
      look="wait"
      live="polite"
      title={
        report === undefined
          ? text.waiting.plain
          : text.waiting.title(report.node, report.applied, bare(report.required)) +
            (lag === undefined ? '' : ` · ${text.freshness.lag(lag)}`)
      }
      actions={
        <Button size="sm" disabled={!hydrated} onClick={onReadFromLeader}>
          {text.waiting.fromLeader}
        </Button>
      }
    >
      {bodies[shown]}
      {report?.reason === undefined ? null : ` ${text.waiting.reason(report.reason)}`}
    </Notice>
  );
}

const bodies = {
  nothing: text.waiting.body,
  old: text.waiting.bodyOld,
  saved: text.waiting.bodySaved,
  required: text.waiting.bodyRequired,
} as const;

/** Returns a version without its history, in the form that people compare. */
function bare(version: string): string {
  return version.slice(version.indexOf('/') + 1);
}
