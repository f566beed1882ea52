import type { ReactElement, ReactNode } from 'react';
import type { EntryType } from '../../lib/contract/model.ts';
import { oneLine } from './one-line.ts';

const SHOWN_CHARS = 200;

export interface PlainValueProps {
  readonly value: string;
  readonly type: EntryType;
  /** Renders the line so that it is cut off elsewhere than at its end. */
  readonly shorten?: ((line: string) => ReactNode) | undefined;
}

/** A value on one line of a table, which is cut off if it does not fit. */
export function PlainValue({ value, type, shorten }: PlainValueProps): ReactElement {
  const marked = type === 'text' && value.trim() !== '' ? value.replaceAll(/^\s|\s$/g, (end) => (end === '\n' ? '↵' : '␣')) : value;
  const line = oneLine(marked.trimStart().slice(0, SHOWN_CHARS), type);
  return line === '' ? (
    <BlankValue value={value} />
  ) : (
    <span className="block truncate font-mono text-xs text-ink-soft">{shorten?.(line) ?? line}</span>
  );
}

/** Stands for a value that cannot be seen, because it is empty or has only white space. */
export function BlankValue({ value }: { readonly value: string }): ReactElement {
  return <span className="font-sans text-xs text-ink-faint italic">{value === '' ? 'empty' : 'only white space'}</span>;
}
