'use client';

import { ChevronRight } from 'lucide-react';
import { type ReactElement, type ReactNode, useEffect, useRef, useState } from 'react';

interface SectionProps {
  readonly title: string;
  readonly summary: readonly (string | null)[];
  readonly isEdited: boolean;
  readonly hasError: boolean;
  readonly children: ReactNode;
}

/** Fields that are collapsed to a summary line. An error opens them, and so do unsaved edits from an earlier visit. */
export function Section({ title, summary, isEdited, hasError, children }: SectionProps): ReactElement {
  const details = useRef<HTMLDetailsElement>(null);
  const [startsOpen] = useState(isEdited);
  useEffect(() => {
    if (hasError) details.current?.setAttribute('open', '');
  }, [hasError]);
  return (
    <details ref={details} open={startsOpen} className="group not-last:border-b">
      <summary className="flex h-9 cursor-pointer items-center gap-2 px-3 text-sm -outline-offset-2 hover:bg-ink/4">
        <ChevronRight className="size-4 shrink-0 text-ink-faint group-open:rotate-90" aria-hidden />
        <span className="shrink-0 font-medium sm:w-48">{title}</span>
        <span className="truncate text-ink-soft group-open:hidden">{summary.filter(Boolean).join(' · ') || 'Not set here'}</span>
      </summary>
      <div className="grid grid-cols-1 gap-x-8 gap-y-4 px-4 pt-2 pb-4 sm:grid-cols-2 sm:pl-9">{children}</div>
    </details>
  );
}

/** Opens the section of a field, and focuses it. */
export function focusField(field: HTMLElement | null | undefined): void {
  field?.closest('details')?.setAttribute('open', '');
  field?.focus();
}
