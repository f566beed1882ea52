import { headers } from 'next/headers';
import { redirect } from 'next/navigation';
import type { ReactElement, ReactNode } from 'react';
import { paths } from '@/components/shell/paths.ts';
import { ConsoleProvider } from '@/components/shell/console-provider.tsx';
import { LiveProvider } from '@/components/shell/live/live-provider.tsx';
import { firstStatus } from '../_server/first-status.ts';
import { nodeHandle } from '../_server/node-handle.ts';
import { serverApi } from '../_server/server-api.ts';
import { getSignInState } from '../_server/signed-in.ts';
import { ConsoleFrame } from '@/components/console-frame.tsx';
import { LiveUpdates } from '@/components/live-updates.tsx';

/** Layout of all pages for people who are signed in. */
export default async function ConsoleLayout({ children }: { readonly children: ReactNode }): Promise<ReactElement> {
  const [requestHeaders, api, who, status] = await Promise.all([headers(), serverApi(), getSignInState(), firstStatus()]);
  if (who.kind === 'signed-out') redirect(paths.signIn(requestHeaders.get('x-confman-path') ?? paths.home));
  if (who.kind === 'unknown') throw who.error;
  const { clusterId, settings } = nodeHandle();
  return (
    <ConsoleProvider
      clusterId={clusterId() ?? ''}
      clusterName={settings.clusterName}
      command={settings.command}
      session={who.session}
      choice={api.choice}
    >
      <LiveProvider first={status} renderedAt={Date.now()}>
        <LiveUpdates />
        <ConsoleFrame>{children}</ConsoleFrame>
      </LiveProvider>
    </ConsoleProvider>
  );
}
