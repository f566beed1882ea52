import type { ReactElement } from 'react';
import { isSecretKey } from '../../../lib/contract/policy.ts';
import { useEnvironment } from '../environment.tsx';
import { cutToDifference, oneLine } from '../one-line.ts';
import { BlankValue } from '../plain-value.tsx';
import { SecretLine } from '../secret.tsx';
import { text } from '../../catalogue.ts';
import { workText } from '../../catalogue/config-work.ts';
import { entryText } from '../../catalogue/entry.ts';
import type { Tone } from '../../ui/badge.tsx';
import { Badge } from '../../ui/badge.tsx';
import { cx } from '../../ui/cx.ts';
import type { ImportKind, ImportRow } from '@/lib/values/import/plan-import.ts';

/** Number of rows that are shown. Nobody reads more, and the numbers above the list count all rows. */
const SHOWN = 200;
const PREVIEW_CHARS = 80;

const tones: Readonly<Record<ImportKind, Tone>> = { added: 'ok', changed: 'warn', equal: 'neutral', refused: 'bad' };
const order: readonly ImportKind[] = ['refused', 'changed', 'added', 'equal'];

export interface ImportPreviewProps {
  readonly namespace: string;
  readonly rows: readonly ImportRow[];
  readonly overwrite: boolean;
}

/** Preview of an import, key by key. Rows that need attention come first. */
export function ImportPreview({ namespace, rows, overwrite }: ImportPreviewProps): ReactElement {
  const environment = useEnvironment(namespace);
  const sorted = order.flatMap((kind) => rows.filter((row) => row.kind === kind));
  return (
    <section aria-label={workText.import.preview} className="flex flex-col gap-2">
      <div className="flex flex-wrap gap-2">
        {order.toReversed().map((kind) => {
          const count = rows.filter((row) => row.kind === kind).length;
          return (
            <Badge key={kind} tone={count === 0 ? 'neutral' : tones[kind]} className="tnum">
              {workText.import.kinds[kind]} {count}
            </Badge>
          );
        })}
      </div>
      {rows.length === 0 ? null : (
        <ul
          // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- the list must scroll by keyboard too
          tabIndex={0}
          aria-label={workText.import.preview}
          className="scroll-thin max-h-72 divide-y overflow-auto rounded-md border text-sm"
        >
          {sorted.slice(0, SHOWN).map((row, at) => (
            <li
              key={at}
              className={cx('flex items-start gap-3 px-3 py-1.5', row.kind === 'changed' && !overwrite && 'text-ink-faint line-through')}
            >
              <Badge tone={tones[row.kind]} className="mt-0.5 w-20 justify-center">
                {workText.import.kinds[row.kind]}
              </Badge>
              <div className="min-w-0 flex-1">
                <div className="font-mono text-[0.8125rem] break-all">{row.key}</div>
                <div className="truncate text-xs text-ink-soft">
                  {row.reason ??
                    (isSecretKey(environment, row.key) ? (
                      <SecretLine entryKey={row.key}>
                        <Values row={row} />
                      </SecretLine>
                    ) : (
                      <Values row={row} />
                    ))}
                </div>
              </div>
            </li>
          ))}
          {sorted.length > SHOWN ? (
            <li className="px-3 py-1.5 text-xs text-ink-soft">{workText.import.shown(sorted.length - SHOWN)}</li>
          ) : null}
        </ul>
      )}
    </section>
  );
}

/** New value of a key, and its current value if the import changes it. */
function Values({ row: { kind, now, wanted } }: { readonly row: ImportRow }): ReactElement {
  const after = oneLine(wanted.value, wanted.type);
  if (kind !== 'changed' || now === null) return <Line value={wanted.value}>{cutToDifference(after, '', PREVIEW_CHARS)[0]}</Line>;
  const before = oneLine(now.value ?? '', now.type);
  if (before === after) {
    return (
      <>{now.type === wanted.type ? workText.import.space : entryText.review.typeChange(text.types[now.type], text.types[wanted.type])}</>
    );
  }
  const [old, young] = cutToDifference(before, after, PREVIEW_CHARS);
  return (
    <>
      {now.type === wanted.type ? null : `${entryText.review.typeChange(text.types[now.type], text.types[wanted.type])} `}
      <Line value={now.value ?? ''}>{old}</Line> <span aria-hidden>→</span>{' '}
      <span className="text-ink">
        <Line value={wanted.value}>{young}</Line>
      </span>
    </>
  );
}

function Line({ value, children }: { readonly value: string; readonly children: string }): ReactElement {
  return children === '' ? <BlankValue value={value} /> : <>{children}</>;
}
