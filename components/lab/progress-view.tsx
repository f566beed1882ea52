'use client';

import { Hourglass } from 'lucide-react';
import type { ReactElement, ReactNode } from 'react';
import { formatNumber } from '../ui/format.ts';
import { useNow } from '../ui/time.tsx';
import { logIndexOf } from './run.ts';

export interface ProgressViewProps {
  readonly label: string;
  /** Information about a read that may be waiting: the version that it waits for, its start, and the progress of its node. */
  readonly wait?:
    | { readonly node: string; readonly version: string; readonly sinceMs: number; readonly appliedIndex: number | null }
    | null
    | undefined;
  readonly action?: ReactNode;
}

/** Delay after which a pending read is shown as waiting. */
const WAIT_MS = 400;
const TICK_MS = 100;

/** Progress of a run. If a read has to wait, it shows for what. */
export function ProgressView({ label, wait = null, action }: ProgressViewProps): ReactElement {
  const nowMs = useNow(TICK_MS);
  const elapsedMs = wait === null ? 0 : Math.max(0, nowMs - wait.sinceMs);
  const isWaiting = wait !== null && elapsedMs > WAIT_MS;
  const requiredIndex = wait === null ? 0 : logIndexOf(wait.version);
  const applied = wait?.appliedIndex ?? null;
  return (
    <div className="flex flex-col items-center gap-3 py-6 text-center">
      <output className="flex items-center gap-2 text-sm font-medium">
        <Hourglass className={isWaiting ? 'size-4 text-warn motion-safe:animate-pulse' : 'size-4 text-ink-faint'} aria-hidden />
        {isWaiting ? waitingText(wait.node, applied, requiredIndex) : label}
      </output>
      {isWaiting ? (
        <>
          <p aria-live="off" className="tnum font-mono text-lg text-warn">
            {(elapsedMs / 1000).toFixed(1)} s
          </p>
          {action}
        </>
      ) : null}
    </div>
  );
}

function waitingText(node: string, applied: number | null, requiredIndex: number): string {
  return applied === null
    ? `${node} has not applied ${formatNumber(requiredIndex)} yet, so the read waits`
    : `${node} has applied ${formatNumber(applied)}, so the read waits for ${formatNumber(requiredIndex)}`;
}
