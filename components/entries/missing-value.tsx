'use client';

import type { ReactElement } from 'react';
import { isProductionIn, usePolicies } from '../policies/environment.tsx';
import { Badge } from '../ui/badge.tsx';

interface MissingValueProps {
  readonly namespace: string;
  readonly isRequired: boolean;
}

const TONES = { 'Missing, required': 'bad', Missing: 'warn' } as const;

/** Returns the words for a value that an environment lacks. It is only *missing* if somebody should add it. */
export function useMissingText({ namespace, isRequired }: MissingValueProps): keyof typeof TONES | 'Not set' {
  const isProduction = isProductionIn(usePolicies([namespace]), namespace);
  return isRequired ? 'Missing, required' : isProduction ? 'Missing' : 'Not set';
}

/** Stands for a value that an environment lacks. */
export function MissingValue(props: MissingValueProps): ReactElement {
  const text = useMissingText(props);
  return text === 'Not set' ? (
    <span className="relative text-ink-faint">
      <span aria-hidden>–</span>
      <span className="sr-only">{text}</span>
    </span>
  ) : (
    <Badge tone={TONES[text]} className="border-dashed">
      {text}
    </Badge>
  );
}
