import type { ReactElement } from 'react';
import type { ImportKind } from '../../lib/changes/plan-import.ts';
import { Badge, type Tone } from '../ui/badge.tsx';
import { formatNumber } from '../ui/format.ts';
import { Notice } from '../ui/notice.tsx';
import type { ImportState } from './use-import.ts';

const KIND_LABELS = { added: 'New', changed: 'Changed', equal: 'Unchanged', refused: 'Invalid' } as const;

/** Invalid rows that are listed. The counts cover all rows. */
const SHOWN_MAX = 20;
const TONES: Readonly<Record<ImportKind, Tone>> = { added: 'ok', changed: 'accent', equal: 'neutral', refused: 'bad' };

type ImportPreviewProps = Pick<ImportState, 'plan' | 'fault' | 'notes' | 'comparing'>;

/** Counts of an import, and the rows that it leaves out. The review lists the others. */
export function ImportPreview({ plan, fault, notes = [], comparing }: ImportPreviewProps): ReactElement | null {
  if (fault !== null) return <Notice variant="bad" live="assertive" title={fault} />;
  if (plan === null) return comparing ? <output className="text-sm text-ink-soft">Comparing with existing keys</output> : null;
  const refused = plan.filter(({ kind }) => kind === 'refused');
  return (
    <section aria-label="Preview" className="flex flex-col gap-2">
      <div className="flex flex-wrap gap-2">
        {(['added', 'changed', 'equal', 'refused'] as const).map((kind) => {
          const { length } = plan.filter((row) => row.kind === kind);
          return (
            <Badge key={kind} tone={length === 0 ? 'neutral' : TONES[kind]} className="tnum">
              {KIND_LABELS[kind]} {length}
            </Badge>
          );
        })}
      </div>
      {notes.length === 0 ? null : (
        <Notice variant="warn" title="Check the document">
          <ul className="break-words">
            {notes.slice(0, SHOWN_MAX).map(({ line, text }, at) => (
              <li key={at}>
                {line === undefined ? null : `Line ${line}: `}
                {text}
              </li>
            ))}
            {notes.length > SHOWN_MAX ? <li>{formatNumber(notes.length - SHOWN_MAX)} more are not listed</li> : null}
          </ul>
        </Notice>
      )}
      {refused.length === 0 ? null : (
        <Notice variant="bad" title="These keys are invalid and will not be imported">
          <ul className="break-words">
            {refused.slice(0, SHOWN_MAX).map(({ key, reason }, at) => (
              <li key={at}>
                <span className="font-mono text-ink">{key}</span>: {reason}
              </li>
            ))}
            {refused.length > SHOWN_MAX ? <li>{formatNumber(refused.length - SHOWN_MAX)} more are not listed</li> : null}
          </ul>
        </Notice>
      )}
    </section>
  );
}
