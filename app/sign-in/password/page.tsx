import type { Metadata } from 'next';
import { connection } from 'next/server';
import type { ReactElement } from 'react';
import { Card } from '@/components/shell/sign-in/sign-in-card.tsx';
import { ChangePassword } from '@/components/shell/sign-in/change-password-page.tsx';

export const metadata: Metadata = { title: 'Change password' };

/** Outside the console's frame, whose event stream would report the end of the old session. */
export default async function PasswordPage(): Promise<ReactElement> {
  await connection();
  return (
    <Card title="Change password" lead="This ends your other sessions. Personal access tokens stay valid.">
      <ChangePassword />
    </Card>
  );
}
