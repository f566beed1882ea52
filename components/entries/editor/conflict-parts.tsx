import { type ReactElement, useId } from 'react';
import { Button } from '../../ui/button.tsx';
import { cx } from '../../ui/cx.ts';
import { formatNumber } from '../../ui/format.ts';
import { TYPE_LABELS } from '../labels.ts';
import type { ConflictPart, MergeChoice } from './merge.ts';
import type { Merge } from './use-merge.ts';

const SIDE_LABELS = { theirs: 'Theirs', mine: 'Mine' } as const;

/** Places that both sides have changed, each with the base, their and my version, and a choice between them. */
export function ConflictParts({ merge }: { readonly merge: Merge }): ReactElement | null {
  const { conflicts, choices, types, type, byHand: disabled } = merge;
  if (conflicts.length === 0 && types === null) return null;
  return (
    <div className="flex flex-col gap-3">
      {types === null ? null : (
        <fieldset className="flex flex-wrap items-center gap-x-4 gap-y-1 rounded-lg border px-3 py-2 text-sm">
          <legend className="sr-only">You both changed the type</legend>
          <span aria-hidden className="font-medium">
            You both changed the type
          </span>
          {(['theirs', 'mine'] as const).map((side) => (
            <label key={side} className="flex cursor-pointer items-center gap-1.5">
              <input
                type="radio"
                name="merged-type"
                className="accent-accent"
                checked={type === types[side]}
                onChange={() => merge.chooseType(types[side])}
              />
              {SIDE_LABELS[side]}: {TYPE_LABELS[types[side]]}
            </label>
          ))}
        </fieldset>
      )}
      {conflicts.length > 1 ? (
        <div className="flex flex-wrap items-center gap-2 text-sm text-ink-soft">
          For all places:
          {(['theirs', 'mine'] as const).map((choice) => (
            <Button key={choice} size="sm" disabled={disabled} onClick={() => merge.chooseAll(choice)}>
              {SIDE_LABELS[choice]}
            </Button>
          ))}
        </div>
      ) : null}
      {conflicts.map((conflict, at) => (
        <Conflict
          key={at}
          title={conflicts.length === 1 ? 'Changed by both' : `Place ${formatNumber(at + 1)} of ${formatNumber(conflicts.length)}`}
          conflict={conflict}
          choice={choices[at] ?? null}
          disabled={disabled}
          onChoose={(choice) => merge.choose(at, choice)}
        />
      ))}
    </div>
  );
}

interface ConflictProps {
  readonly title: string;
  readonly conflict: ConflictPart;
  readonly choice: MergeChoice | null;
  readonly disabled: boolean;
  readonly onChoose: (choice: MergeChoice) => void;
}

function Conflict({ title, conflict, choice, disabled, onChoose }: ConflictProps): ReactElement {
  const name = useId();
  const radio = (value: MergeChoice, label: string): ReactElement => (
    <label className="flex cursor-pointer items-center gap-1.5 text-sm font-medium">
      <input
        type="radio"
        name={name}
        value={value}
        checked={choice === value}
        disabled={disabled}
        onChange={() => onChoose(value)}
        className="accent-accent"
      />
      {label}
    </label>
  );
  return (
    <fieldset className="min-w-0 overflow-hidden rounded-lg border" aria-label={title}>
      <div className="flex flex-wrap items-center justify-between gap-x-4 gap-y-1 border-b bg-sunken px-3 py-1.5">
        <span className="text-xs font-medium text-ink-soft">{title}</span>
        {radio('both', 'Both, theirs first')}
      </div>
      <div className="grid divide-y md:grid-cols-3 md:divide-x md:divide-y-0">
        <Side content={conflict.base} head={<span className="text-sm text-ink-soft">Original</span>} />
        <Side content={conflict.theirs} chosen={choice === 'theirs' || choice === 'both'} head={radio('theirs', 'Theirs')} />
        <Side content={conflict.mine} chosen={choice === 'mine' || choice === 'both'} head={radio('mine', 'Mine')} />
      </div>
    </fieldset>
  );
}

function Side({
  content,
  head,
  chosen = false,
}: {
  readonly content: string;
  readonly head: ReactElement;
  readonly chosen?: boolean;
}): ReactElement {
  return (
    <div className={cx('min-w-0 grid-cols-[4.5rem_minmax(0,1fr)] items-baseline px-3 py-2 max-md:grid', chosen && 'bg-accent-wash')}>
      {head}
      {content === '' ? (
        <p className="mt-1 text-xs text-ink-faint">nothing</p>
      ) : (
        <pre className="mt-1 max-h-40 overflow-auto font-mono text-xs leading-5 break-words whitespace-pre-wrap">{content}</pre>
      )}
    </div>
  );
}
