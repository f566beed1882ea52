import type { ReactElement, ReactNode } from 'react';
import { PoliciesProvider } from '@/components/policies/policies-provider.tsx';

export default function RequestsLayout({ children }: { readonly children: ReactNode }): ReactElement {
  return <PoliciesProvider>{children}</PoliciesProvider>;
}
