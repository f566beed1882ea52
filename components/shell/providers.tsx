'use client';

import { QueryClientProvider } from '@tanstack/react-query';
import { ThemeProvider } from 'next-themes';
import { type ReactElement, type ReactNode, useEffect, useState } from 'react';
import { TimeProvider } from '../ui/time.tsx';
import type { TimeZone } from '../ui/time-zone.ts';
import { ignoreKeyRepeats } from '../ui/key-repeat.ts';
import { NonceProvider } from '../ui/nonce.tsx';
import { deleteOwnerlessDrafts } from './draft-store.ts';
import { createQueryClient } from './queries/query-client.ts';

/** Providers that all pages need, even those for people who are not signed in. */
export function Providers({
  nonce,
  renderedAt,
  zone,
  children,
}: {
  readonly nonce: string;
  readonly renderedAt: number;
  readonly zone: TimeZone;
  readonly children: ReactNode;
}): ReactElement {
  const [queries] = useState(createQueryClient);
  useEffect(deleteOwnerlessDrafts, []);
  useEffect(ignoreKeyRepeats, []);
  return (
    <NonceProvider value={nonce}>
      <ThemeProvider attribute="class" defaultTheme="system" enableSystem disableTransitionOnChange nonce={nonce}>
        <QueryClientProvider client={queries}>
          <TimeProvider renderedAt={renderedAt} zone={zone}>
            {children}
          </TimeProvider>
        </QueryClientProvider>
      </ThemeProvider>
    </NonceProvider>
  );
}
