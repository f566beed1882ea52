'use client';

import { useQuery } from '@tanstack/react-query';
import { usePathname } from 'next/navigation';
import { type ReactElement, type ReactNode, useMemo } from 'react';
import { EnvironmentProvider } from './environment.tsx';
import { SecretsProvider } from './secret-masking.tsx';
import type { PolicyContent } from '../../lib/contract/policy.ts';
import { policiesQuery } from './queries.ts';
import { useConsole } from '../shell/console-provider.tsx';

/** Until the policies are loaded, any value may be a secret. */
export const PENDING_POLICIES: ReadonlyMap<string, PolicyContent> = new Map([['', { secret: ['**'] }]]);

/**
 * Loads the policies of all paths for components that show or change values. They contain labels and colours, and tell which values are
 * hidden.
 */
export function PoliciesProvider({ children }: { readonly children: ReactNode }): ReactElement {
  const { api } = useConsole();
  const { data, isPending } = useQuery(policiesQuery(api));
  const policies = useMemo(
    () => (isPending ? PENDING_POLICIES : new Map(data?.data.items.map(({ path, policy }) => [path, policy ?? {}]))),
    [data, isPending],
  );
  return (
    <EnvironmentProvider policies={policies}>
      <SecretsProvider page={usePathname()}>{children}</SecretsProvider>
    </EnvironmentProvider>
  );
}
