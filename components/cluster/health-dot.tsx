import type { ReactElement } from 'react';
import type { Verdict } from '../../lib/contract/cluster.ts';
import { cx } from '../ui/cx.ts';

export const VERDICT_LABELS = { healthy: 'Healthy', degraded: 'Degraded', unavailable: 'Unavailable' } as const;

const colours = { healthy: 'bg-ok-mark', degraded: 'bg-warn-mark', unavailable: 'bg-bad-mark' } as const;

/** Dot in the colour of a verdict. It must always be beside the word for it. */
export function HealthDot({ verdict }: { readonly verdict: Verdict | null }): ReactElement {
  return (
    <span
      aria-hidden
      className={cx('inline-block size-2 shrink-0 rounded-full', verdict === null ? 'bg-ink-faint/50' : colours[verdict])}
    />
  );
}
