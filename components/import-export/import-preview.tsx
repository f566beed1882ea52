import type { ReactElement } from 'react';
import type { ImportKind } from '../../lib/changes/plan-import.ts';
import { joinTruncated } from '../../lib/kernel/truncate.ts';
import { Badge, type Tone } from '../ui/badge.tsx';
import { formatNumber } from '../ui/format.ts';
import { Notice } from '../ui/notice.tsx';
import type { ImportState } from './use-import.ts';

const KIND_LABELS = { added: 'New', changed: 'Changed', equal: 'Unchanged', refused: 'Invalid' } as const;

/** Notes and invalid rows that are listed. The counts cover all rows. */
const SHOWN_MAX = 20;
/** A longer list of invalid rows starts folded, so that it pushes no other notice out of view. */
const UNFOLDED_MAX = 3;
const TONES: Readonly<Record<ImportKind, Tone>> = { added: 'ok', changed: 'accent', equal: 'neutral', refused: 'bad' };

type ImportPreviewProps = Pick<ImportState, 'plan' | 'notes' | 'comparing'>;

/** Counts of an import, and the notes on its document. The review lists the changes. */
export function ImportPreview({ plan, notes = [], comparing }: ImportPreviewProps): ReactElement | null {
  if (plan === null) return comparing ? <output className="text-sm text-ink-soft">Comparing with existing keys</output> : null;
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
    </section>
  );
}

/** Why nothing is imported, or which keys are left out. It belongs beside the button, among the review's notices. */
export function ImportProblems({ plan, fault }: Pick<ImportState, 'plan' | 'fault'>): ReactElement | null {
  if (fault !== null) return <Notice variant="bad" live="assertive" className="wrap-anywhere" title={fault} />;
  const refused = plan?.filter(({ kind }) => kind === 'refused') ?? [];
  if (refused.length === 0) return null;
  const list = (
    <ul>
      {refused.slice(0, SHOWN_MAX).map(({ key, reason }) => (
        <li key={key}>
          <span className="font-mono text-ink">{key}</span>: {reason}
        </li>
      ))}
      {refused.length > SHOWN_MAX ? <li>{formatNumber(refused.length - SHOWN_MAX)} more are not listed</li> : null}
    </ul>
  );
  const names = refused.map(({ key }) => key);
  return (
    <Notice variant="bad" live="polite" className="wrap-anywhere" title="These keys are invalid and will not be imported">
      {refused.length <= UNFOLDED_MAX ? (
        list
      ) : (
        <details>
          <summary className="cursor-pointer">{joinTruncated(names, UNFOLDED_MAX)}</summary>
          {list}
        </details>
      )}
    </Notice>
  );
}
