import type { ReactElement, ReactNode } from 'react';
import { Environments } from '@/app/_client/environments.tsx';

export default function RequestsLayout({ children }: { readonly children: ReactNode }): ReactElement {
  return <Environments>{children}</Environments>;
}
