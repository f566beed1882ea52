'use client';

import type { ReactElement } from 'react';
import { choiceOf } from '../../ui/menu.tsx';
import { Popup as MenuPopup } from '../../ui/menu-popup.tsx';
import type { PopupProps } from '../../ui/on-demand.tsx';
import { ANY_NODE, READ_MODE_LABELS } from '../navigation/strings.ts';
import { useConsole } from '../console-provider.tsx';
import { useLive } from '../live/live-provider.tsx';

const READ_MODE_HINTS = {
  session: 'read-your-writes: waits until the node has your latest changes',
  eventual: 'eventual: never waits, and may miss your latest changes',
  linearizable: 'linearizable: checks with the leader on every read',
} as const;

const ANY = '*';

/** Popup with the choices of `ReadingMenu`. */
export function Popup({ trigger }: PopupProps): ReactElement {
  const { choice, setChoice } = useConsole();
  const nodes = useLive().status?.nodes.map(({ id }) => id) ?? [];
  const { mode, node } = choice;
  const all = node === null || nodes.includes(node) ? nodes : [...nodes, node];
  return (
    <MenuPopup
      trigger={trigger}
      parts={[
        choiceOf({
          label: 'Read mode',
          value: mode,
          onChoose: (next) => setChoice({ ...choice, mode: next }),
          choices: (['session', 'eventual', 'linearizable'] as const).map((value) => ({
            value,
            label: READ_MODE_LABELS[value],
            hint: READ_MODE_HINTS[value],
          })),
        }),
        { kind: 'line' },
        choiceOf({
          label: 'Read from',
          value: node ?? ANY,
          onChoose: (next) => setChoice({ ...choice, node: next === ANY ? null : next }),
          choices: [{ value: ANY, label: ANY_NODE }, ...all.map((value) => ({ value, label: value }))],
        }),
      ]}
    />
  );
}
