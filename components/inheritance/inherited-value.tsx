'use client';

import { CornerDownRight } from 'lucide-react';
import type { ReactElement, ReactNode } from 'react';
import type { Entry } from '../../lib/contract/model.ts';
import { SecretLine } from '../policies/secret-masking.tsx';
import { RestrictedTag } from '../restricted/restricted-tag.tsx';
import { Badge } from '../ui/badge.tsx';
import { Button } from '../ui/button.tsx';

export interface InheritedValueProps {
  readonly entry: Entry;
  readonly isSecret: boolean;
  /** Name of the cell for screen readers. */
  readonly name: string;
  readonly tabIndex: number;
  /** undefined if the user may not write. */
  readonly onOverride: (() => void) | undefined;
  /** The value. */
  readonly children: ReactNode;
}

/** A cell without an own entry: the inherited value, its origin, and the way to override it. */
export function InheritedValue({ entry, isSecret, name, tabIndex, onOverride, children }: InheritedValueProps): ReactElement {
  const { namespace: origin, restricted } = entry;
  return (
    <span className="@container relative flex h-7 min-w-0 flex-1 items-center gap-2">
      <span className="flex min-w-8 shrink items-center italic">
        {restricted === true ? (
          <RestrictedTag />
        ) : isSecret ? (
          <SecretLine entryKey={name} tabIndex={tabIndex}>
            {children}
          </SecretLine>
        ) : (
          children
        )}
      </span>
      <span title={`Inherited from ${origin}`} className="relative z-1 ml-auto flex">
        <Badge className="border-dashed">
          <CornerDownRight aria-hidden />
          <span className="sr-only">Inherited from</span>
          <span className="@max-xs:sr-only">{origin}</span>
        </Badge>
      </span>
      {onOverride === undefined ? null : (
        <Button
          size="sm"
          tabIndex={tabIndex}
          aria-label={`Override ${name}`}
          onClick={onOverride}
          className="absolute right-8 z-1 opacity-0 focus-visible:opacity-100 in-[tr:hover]:opacity-100 pointer-coarse:static pointer-coarse:opacity-100 @xs:static"
        >
          Override
        </Button>
      )}
    </span>
  );
}
