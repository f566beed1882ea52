import type { ReactElement } from 'react';
import type { DocumentNote } from '../../../lib/values/entry.ts';
import type { ImportKind, ImportRow } from '../../../lib/changes/plan-import.ts';
import { workText } from '../../catalogue/config-work.ts';
import type { Tone } from '../../ui/badge.tsx';
import { Badge } from '../../ui/badge.tsx';
import { Notice } from '../../ui/notice.tsx';

/** Invalid rows that are listed. The counts cover all rows. */
const SHOWN = 20;
const TONES: Readonly<Record<ImportKind, Tone>> = { added: 'ok', changed: 'warn', equal: 'neutral', refused: 'bad' };

export interface ImportPreviewProps {
  /** null until the source is parsed. */
  readonly plan: readonly ImportRow[] | null;
  readonly fault: string | null;
  readonly notes?: readonly DocumentNote[] | undefined;
  readonly comparing: boolean;
}

/** Counts of an import, and the rows that it leaves out. The review lists the others. */
export function ImportPreview({ plan, fault, notes = [], comparing }: ImportPreviewProps): ReactElement | null {
  if (fault !== null) return <Notice look="bad" live="assertive" title={fault} />;
  if (plan === null) return comparing ? <output className="text-sm text-ink-soft">{workText.import.comparing}</output> : null;
  const refused = plan.filter(({ kind }) => kind === 'refused');
  return (
    <section aria-label={workText.import.preview} className="flex flex-col gap-2">
      <div className="flex flex-wrap gap-2">
        {(['added', 'changed', 'equal', 'refused'] as const).map((kind) => {
          const { length } = plan.filter((row) => row.kind === kind);
          return (
            <Badge key={kind} tone={length === 0 ? 'neutral' : TONES[kind]} className="tnum">
              {workText.import.kinds[kind]} {length}
            </Badge>
          );
        })}
      </div>
      {notes.length === 0 ? null : (
        <Notice look="warn" title={workText.import.notes}>
          <ul className="break-words">
            {notes.slice(0, SHOWN).map(({ line, text }, at) => (
              <li key={at}>
                {line === undefined ? null : workText.import.atLine(line)}
                {text}
              </li>
            ))}
            {notes.length > SHOWN ? <li>{workText.import.shown(notes.length - SHOWN)}</li> : null}
          </ul>
        </Notice>
      )}
      {refused.length === 0 ? null : (
        <Notice look="bad" title={workText.import.leftOut}>
          <ul className="break-words">
            {refused.slice(0, SHOWN).map(({ key, reason }, at) => (
              <li key={at}>
                <span className="font-mono text-ink">{key}</span>: {reason}
              </li>
            ))}
            {refused.length > SHOWN ? <li>{workText.import.shown(refused.length - SHOWN)}</li> : null}
          </ul>
        </Notice>
      )}
    </section>
  );
}
