/** What a menu consists of. */
import type { LucideIcon } from 'lucide-react';

/** One of several choices. The current one has a tick. */
export interface MenuChoice {
  readonly kind: 'choice';
  readonly label: string;
  readonly value: string;
  readonly choices: readonly { readonly value: string; readonly label: string; readonly hint?: string }[];
  readonly onChoose: (value: string) => void;
}

/** Part of a menu. The parts are shown from top to bottom. */
export type MenuPart =
  | { readonly kind: 'action'; readonly label: string; readonly Icon?: LucideIcon; readonly onChoose: () => void }
  | MenuChoice
  /** A setting that is on or off. The menu stays open after a click. */
  | { readonly kind: 'toggle'; readonly label: string; readonly checked: boolean; readonly onToggle: (checked: boolean) => void }
  /** Text that cannot be selected. */
  | { readonly kind: 'note'; readonly title: string; readonly lines: readonly string[] }
  | { readonly kind: 'line' };

/** Creates the part for a choice between values of the same type. */
export function choiceOf<T extends string>(choice: {
  readonly label: string;
  readonly value: T;
  readonly choices: readonly { readonly value: T; readonly label: string }[];
  readonly onChoose: (value: T) => void;
}): MenuChoice {
  return { kind: 'choice', ...choice, onChoose: (value) => choice.onChoose(value as T) };
}
