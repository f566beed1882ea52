import type { Metadata } from 'next';
import { connection } from 'next/server';
import type { ReactElement } from 'react';
import { nodeHandle } from '../../_server/node-handle.ts';
import { Card } from '@/components/shell/sign-in/sign-in-card.tsx';
import { AcceptInvitation } from '@/components/shell/sign-in/sign-in-page.tsx';

export const metadata: Metadata = { title: 'Set your password' };

export default async function InvitationPage(): Promise<ReactElement> {
  await connection();
  return (
    <Card title="Invitation" lead={`Set a password for the cluster ${nodeHandle().settings.clusterName}`}>
      <AcceptInvitation />
    </Card>
  );
}
