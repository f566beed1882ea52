'use client';

import {
  type ComponentType,
  type KeyboardEvent,
  type MouseEvent,
  type ReactElement,
  cloneElement,
  useEffect,
  useEffectEvent,
  useState,
} from 'react';
import { reportMissing } from './missing-parts.ts';

export interface TriggerProps {
  readonly onClick?: ((event: MouseEvent) => void) | undefined;
  readonly onPointerEnter?: (() => void) | undefined;
  readonly onFocus?: (() => void) | undefined;
  readonly onKeyDown?: ((event: KeyboardEvent) => void) | undefined;
  readonly 'aria-haspopup'?: 'menu' | 'dialog' | undefined;
  readonly 'aria-expanded'?: boolean | undefined;
}

export interface PopupProps {
  /** Button that opens the popup. The popup renders it in place of the plain one. */
  readonly trigger: ReactElement;
}

export interface OnDemandProps<P> {
  readonly kind: 'menu' | 'dialog';
  readonly trigger: ReactElement<TriggerProps>;
  /** Loads the popup, which opens at once. */
  readonly load: () => Promise<{ readonly Popup: ComponentType<P & PopupProps> }>;
  readonly popup: P;
}

/** A button whose menu or popover is loaded when it is first opened, so that the first load of a page is smaller. */
export function OnDemand<P extends object>({ kind, trigger, load, popup }: OnDemandProps<P>): ReactElement {
  const [Loaded, setLoaded] = useState<ComponentType<P & PopupProps> | null>(null);
  const [failed, setFailed] = useState(false);
  const open = (): void => {
    load().then(
      ({ Popup }) => setLoaded(() => Popup),
      // The button stays as it is. The page says why, and the next click tries again.
      () => setFailed(true),
    );
  };
  const openAgain = useEffectEvent(open);
  const isMissing = failed && Loaded === null;
  useEffect(() => (isMissing ? reportMissing(() => openAgain()) : undefined), [isMissing]);
  if (Loaded !== null) return <Loaded {...popup} trigger={trigger} />;

  const warmUp = (): void => void load().catch(() => undefined);
  return cloneElement(trigger, {
    'aria-haspopup': kind,
    'aria-expanded': false,
    onPointerEnter: warmUp,
    onFocus: warmUp,
    onClick: open,
    onKeyDown: (event: KeyboardEvent) => {
      if (kind !== 'menu' || event.key !== 'ArrowDown') return;
      event.preventDefault();
      open();
    },
  });
}
