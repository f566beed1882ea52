import { CircleMinus, CirclePlus, Equal, EqualNot, Pin, Type, Lock } from 'lucide-react';
import type { ReactElement } from 'react';
import { cx } from '../ui/cx.ts';
import type { ComparedRow } from '../../lib/changes/promotion.ts';
import { type Sides, stateText } from './sides.ts';

const variants = {
  same: { Icon: Equal, colour: 'text-ink-faint' },
  value: { Icon: EqualNot, colour: 'text-accent' },
  type: { Icon: Type, colour: 'text-warn' },
  'only-left': { Icon: CirclePlus, colour: 'text-ok' },
  'only-right': { Icon: CircleMinus, colour: 'text-bad' },
  unknown: { Icon: Lock, colour: 'text-ink-faint' },
  own: { Icon: Pin, colour: 'text-ink-faint' },
} as const;

/** Tag that shows with a sign, a word and a colour how a key differs between the sides. */
export function StateTag({ row, sides }: { readonly row: ComparedRow; readonly sides: Sides }): ReactElement {
  const { Icon, colour } = variants[row.own ? 'own' : row.state];
  return (
    <span className={cx('inline-flex min-w-0 items-center gap-1.5 align-middle text-xs', colour)}>
      <Icon className="size-3.5 shrink-0" aria-hidden />
      <span className="truncate">{stateText(row, sides)}</span>
    </span>
  );
}
