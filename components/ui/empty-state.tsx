import type { ReactElement, ReactNode } from 'react';
import { Logo } from './logo.tsx';

export interface EmptyStateProps {
  readonly title: string;
  readonly lead: ReactNode;
  /** Level of the heading; `h1` if the page has no other one. */
  readonly heading?: 'h1' | 'h2' | undefined;
  readonly children?: ReactNode;
}

/** Message that there is nothing here yet, with the next step. */
export function EmptyState({ title, lead, heading: Heading = 'h2', children }: EmptyStateProps): ReactElement {
  return (
    <div className="flex flex-1 items-center justify-center p-6">
      <div className="flex max-w-md flex-col items-center text-center">
        <Logo className="mb-4 size-10 opacity-60" />
        <Heading className="text-lg font-semibold">{title}</Heading>
        <p className="mb-4 text-ink-soft">{lead}</p>
        {children}
      </div>
    </div>
  );
}
