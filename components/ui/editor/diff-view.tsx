'use client';

import { type ReactElement, useEffect, useRef, useState } from 'react';
import { cx } from '../cx.ts';
import { reportMissing } from '../missing-parts.ts';
import { useNonce } from '../nonce.tsx';
import { useMinWidth } from '../use-min-width.ts';
import type { DiffOptions } from './codemirror.ts';

export interface DiffViewProps extends Omit<DiffOptions, 'parent' | 'nonce' | 'sideBySide'> {
  /** Whether the view is as high as its parent, and not limited to a part of the screen. */
  readonly fill?: boolean | undefined;
}

/** Minimum width for two columns. */
const SIDE_BY_SIDE = '860px';

/** Compares two texts: side by side if there is enough room, and otherwise in one column. */
export function DiffView({ before, after, beforeLabel, afterLabel, type, fill = false }: DiffViewProps): ReactElement {
  const nonce = useNonce();
  const container = useRef<HTMLDivElement>(null);
  const wide = useMinWidth(SIDE_BY_SIDE);
  const [failed, setFailed] = useState(false);

  useEffect(() => {
    let unmounted = false;
    let remove = (): void => undefined;
    let clearReport: (() => void) | null = null;
    const show = async (): Promise<void> => {
      try {
        const { createDiff } = await import('./codemirror.ts');
        clearReport?.();
        if (unmounted || container.current === null) return;
        remove();
        setFailed(false);
        remove = createDiff({ parent: container.current, before, after, beforeLabel, afterLabel, type, nonce, sideBySide: wide });
      } catch {
        if (unmounted) return;
        setFailed(true);
        clearReport ??= reportMissing(() => void show());
      }
    };
    void show();
    return () => {
      unmounted = true;
      clearReport?.();
      remove();
    };
  }, [before, after, beforeLabel, afterLabel, type, nonce, wide]);

  return (
    <div className="flex min-h-0 flex-1 flex-col overflow-hidden rounded-md border bg-surface">
      {/* In a single column, these labels explain the colours of the lines. */}
      <div className="flex border-b bg-sunken text-xs text-ink-soft">
        <div className={cx('flex-1 px-3 py-1.5', !wide && 'border-l-2 border-l-bad-mark')}>{beforeLabel}</div>
        <div className={cx('flex-1 border-l px-3 py-1.5', !wide && 'border-l-2 border-l-ok-mark')}>{afterLabel}</div>
      </div>
      <div ref={container} className={cx('scroll-thin min-h-24 overflow-auto', fill ? 'flex-1' : 'max-h-[46vh]')} />
      {failed ? (
        <div className="grid grid-cols-2 font-mono text-xs">
          <textarea readOnly value={before} rows={12} aria-label={beforeLabel} className="resize-none bg-transparent p-3" />
          <textarea readOnly value={after} rows={12} aria-label={afterLabel} className="resize-none border-l bg-transparent p-3" />
        </div>
      ) : null}
      {before.includes('\r\n') === after.includes('\r\n') ? null : (
        <p className="border-t px-3 py-1.5 text-xs text-warn">The line endings differ (CRLF or LF), which this comparison does not show.</p>
      )}
    </div>
  );
}
