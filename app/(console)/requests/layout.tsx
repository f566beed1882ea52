import type { ReactElement, ReactNode } from 'react';
import { SecretsProvider } from '@/components/policies/secret-masking.tsx';

export default function RequestsLayout({ children }: { readonly children: ReactNode }): ReactElement {
  return <SecretsProvider>{children}</SecretsProvider>;
}
