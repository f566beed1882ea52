import { GeistMono } from 'geist/font/mono';
import { GeistSans } from 'geist/font/sans';
import type { Metadata, Viewport } from 'next';
import { cookies, headers } from 'next/headers';
import type { ReactElement, ReactNode } from 'react';
import { decodeZone, ZONE_COOKIE } from '@/components/ui/time-zone.ts';
import { cx } from '@/components/ui/cx.ts';
import { Providers } from '@/components/shell/providers.tsx';
import './globals.css';

export const metadata: Metadata = { title: { default: 'Confman', template: '%s · Confman' } };

export const viewport: Viewport = {
  themeColor: [
    { media: '(prefers-color-scheme: light)', color: '#ffffff' },
    { media: '(prefers-color-scheme: dark)', color: '#14161d' },
  ],
};

/** Layout of all pages. Each page is rendered separately for every request, because each has its own nonce. */
export default async function RootLayout({ children }: { readonly children: ReactNode }): Promise<ReactElement> {
  const [requestHeaders, jar] = await Promise.all([headers(), cookies()]);
  const nonce = requestHeaders.get('x-nonce') ?? '';
  return (
    <html lang="en" className={cx(GeistSans.variable, GeistMono.variable)} suppressHydrationWarning>
      <body>
        <Providers nonce={nonce} renderedAt={Date.now()} zone={decodeZone(jar.get(ZONE_COOKIE)?.value)}>
          {children}
        </Providers>
      </body>
    </html>
  );
}
