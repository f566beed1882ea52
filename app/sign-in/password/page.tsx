import type { Metadata } from 'next';
import { connection } from 'next/server';
import type { ReactElement } from 'react';
import { signInText } from '../../../components/catalogue/sign-in.ts';
import { Card } from '@/components/shell/sign-in/sign-in-card.tsx';
import { ChangePassword } from '@/components/shell/sign-in/change-password-page.tsx';

const { title, lead } = signInText.change;

export const metadata: Metadata = { title };

/** Outside the console's frame, whose event stream would report the end of the old session. */
export default async function PasswordPage(): Promise<ReactElement> {
  await connection();
  return (
    <Card title={title} lead={lead}>
      <ChangePassword />
    </Card>
  );
}
