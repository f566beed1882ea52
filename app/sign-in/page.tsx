import type { Metadata } from 'next';
import { redirect } from 'next/navigation';
import type { ReactElement } from 'react';
import { safeNext } from '@/components/shell/paths.ts';
import { nodeHandle } from '../_server/node-handle.ts';
import { getSignInState } from '../_server/signed-in.ts';
import { SignIn } from '@/components/shell/sign-in/sign-in-page.tsx';
import { Card } from '@/components/shell/sign-in/sign-in-card.tsx';

export const metadata: Metadata = { title: 'Sign in' };

type Parameter = string | string[] | undefined;

function textOf(value: Parameter): string | null {
  return typeof value === 'string' && value !== '' ? value : null;
}

export default async function SignInPage({
  searchParams,
}: {
  readonly searchParams: Promise<Record<string, Parameter>>;
}): Promise<ReactElement> {
  const { next, problem } = await searchParams;
  const target = safeNext(textOf(next));
  if ((await getSignInState()).kind === 'signed-in') redirect(target);
  const { clusterName, signIn } = nodeHandle().settings;
  return (
    <Card title="Sign in" lead={`to the cluster ${clusterName}`}>
      <SignIn next={target} {...signIn} passwords={nodeHandle().hasLocalUsers()} problem={textOf(problem)} />
    </Card>
  );
}
