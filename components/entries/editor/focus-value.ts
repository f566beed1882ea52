'use client';

import { useEffect, useState } from 'react';

/** Address of an entry that the user has selected by name, and whose value should get the focus. */
let wanted: string | null = null;

/** Makes the page at an address focus the value when it opens. */
export function focusValueAt(address: string): void {
  wanted = address;
}

/** Returns whether the page at an address should focus the value. This is true only once. */
export function useValueFocus(address: string): boolean {
  const [asked] = useState(() => wanted === address);
  useEffect(() => {
    wanted = null;
  }, []);
  return asked;
}
