import type { ReactElement, ReactNode } from 'react';
import { Environments } from '@/components/policies/policies-provider.tsx';

export default function RequestsLayout({ children }: { readonly children: ReactNode }): ReactElement {
  return <Environments>{children}</Environments>;
}
