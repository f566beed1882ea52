import type { ReactElement } from 'react';
import { EmptyState } from '@/components/ui/empty-state.tsx';
import { paths } from '@/components/shell/paths.ts';
import { buttonStyle } from '@/components/ui/button.tsx';

export default function NotFound(): ReactElement {
  return (
    <main className="flex min-h-full">
      <EmptyState heading="h1" title="Page not found" lead="The address may be mistyped, or the page may have moved.">
        {/* An ordinary link, which loads the whole page. This page is part of every first load, so it does not import the router. */}
        <a href={paths.home} className={buttonStyle({ variant: 'primary' })}>
          Back to configuration
        </a>
      </EmptyState>
    </main>
  );
}
