'use client';

import { type ReactNode, createContext } from 'react';

export interface NestedDialog {
  /**
   * Dialog that opens on top of the one that is open, whichever that is; null if there is none. It must be inside the other one, because
   * screen readers would not see it otherwise.
   */
  readonly dialog: ReactNode;
  /** Called when a dialog opens. Returns a function that must be called when it closes. */
  readonly onOpen: () => () => void;
}

export const NestedDialogContext = createContext<NestedDialog | null>(null);
