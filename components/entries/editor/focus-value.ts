'use client';

import { useEffect, useState } from 'react';

/** Address of an entry that the user has selected by name, and whose value should get the focus. */
let requestedAddress: string | null = null;

/** Makes the page at an address focus the value when it opens. */
export function focusValueAt(address: string): void {
  requestedAddress = address;
}

/** Returns whether the page at an address should focus the value. This is true only once. */
export function useValueFocus(address: string): boolean {
  const [shouldFocus] = useState(() => requestedAddress === address);
  useEffect(() => {
    requestedAddress = null;
  }, []);
  return shouldFocus;
}
