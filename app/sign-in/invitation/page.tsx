import type { Metadata } from 'next';
import { connection } from 'next/server';
import type { ReactElement } from 'react';
import { signInText } from '../../../components/catalogue/sign-in.ts';
import { nodeHandle } from '../../_server/node-handle.ts';
import { Card } from '@/components/shell/sign-in/sign-in-card.tsx';
import { AcceptInvitation } from '@/components/shell/sign-in/sign-in-page.tsx';

const { title, lead } = signInText.invitation;

export const metadata: Metadata = { title };

export default async function InvitationPage(): Promise<ReactElement> {
  await connection();
  return (
    <Card title={title} lead={lead(nodeHandle().settings.clusterName)}>
      <AcceptInvitation />
    </Card>
  );
}
