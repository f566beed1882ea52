'use client';

import type { ReactElement } from 'react';
import { isProductionIn, usePolicies } from '../policies/environment.tsx';
import { Badge } from '../ui/badge.tsx';

/** Stands for a value that an environment lacks. It has a colour only if somebody should add the value. */
export function MissingValue({ namespace, isRequired }: { readonly namespace: string; readonly isRequired: boolean }): ReactElement {
  const isProduction = isProductionIn(usePolicies([namespace]), namespace);
  return isRequired || isProduction ? (
    <Badge tone={isRequired ? 'bad' : 'warn'} className="border-dashed">
      {isRequired ? 'Missing, required' : 'Missing'}
    </Badge>
  ) : (
    <span title="Not set" className="relative text-ink-faint">
      <span aria-hidden>–</span>
      <span className="sr-only">Not set</span>
    </span>
  );
}
