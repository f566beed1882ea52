'use client';

import type { ReactElement } from 'react';
import { menusText } from '../../catalogue/menus.ts';
import { choiceOf } from '../../ui/menu.tsx';
import { Popup as MenuPopup } from '../../ui/menu-popup.tsx';
import type { PopupProps } from '../../ui/on-demand.tsx';
import type { ReadingMenuProps } from './reading-menu.tsx';

const ANY = '*';

/** Popup with the choices of `ReadingMenu`. */
export function Popup({ trigger, choice, nodes, onChange }: ReadingMenuProps & PopupProps): ReactElement {
  const { mode, node } = choice;
  const { reading } = menusText;
  const all = node === null || nodes.includes(node) ? nodes : [...nodes, node];
  return (
    <MenuPopup
      trigger={trigger}
      parts={[
        choiceOf({
          label: reading.modeLabel,
          value: mode,
          onChoose: (next) => onChange({ ...choice, mode: next }),
          choices: (['session', 'eventual', 'linearizable'] as const).map((value) => ({
            value,
            label: reading.modes[value],
            hint: reading.modeHints[value],
          })),
        }),
        { kind: 'line' },
        choiceOf({
          label: reading.nodeLabel,
          value: node ?? ANY,
          onChoose: (next) => onChange({ ...choice, node: next === ANY ? null : next }),
          choices: [{ value: ANY, label: reading.anyNode }, ...all.map((value) => ({ value, label: value }))],
        }),
      ]}
    />
  );
}
