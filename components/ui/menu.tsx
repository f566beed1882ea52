'use client';

import type { ReactElement } from 'react';
import type { MenuPart } from './menu-parts.ts';
import { OnDemand, type TriggerProps } from './on-demand.tsx';

const load = () => import('./menu-popup.tsx');

/** A button with a short list of actions or choices. The list is loaded when it is first opened. */
export function Menu({
  trigger,
  parts,
}: {
  readonly trigger: ReactElement<TriggerProps>;
  readonly parts: readonly MenuPart[];
}): ReactElement {
  return <OnDemand kind="menu" load={load} popup={{ parts }} trigger={trigger} />;
}
