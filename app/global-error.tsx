'use client';

import type { ReactElement } from 'react';
import { PAGE_FAILURE_HINT } from '@/components/shell/labels.ts';
import './globals.css';

/** Page that is shown if even the layout has failed. It depends on nothing else. */
export default function GlobalError(): ReactElement {
  return (
    <html lang="en">
      <body>
        <main className="p-8">
          <h1 className="text-xl font-semibold">Something went wrong on this page</h1>
          <p>{PAGE_FAILURE_HINT}</p>
        </main>
      </body>
    </html>
  );
}
