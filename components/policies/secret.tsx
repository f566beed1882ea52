'use client';

import { Eye } from 'lucide-react';
import { type ReactElement, type ReactNode, useState } from 'react';
import { Button } from '../ui/button.tsx';
import { MASK, useMasking } from './secret-masking.tsx';

export interface SecretProps {
  readonly namespace: string;
  readonly entryKey: string;
  /** Values that the children show. They are checked for credentials. */
  readonly values: readonly (string | null | undefined)[];
  /** Masks them whatever the policies of `namespace` say. */
  readonly always?: boolean | undefined;
  /** Whether the button gets the focus at once. */
  readonly takesFocus?: boolean | undefined;
  readonly onReveal?: (() => void) | undefined;
  /** A further button on the mask. */
  readonly action?: ReactNode;
  /** What is shown below the button while the values are masked, except with `always`. */
  readonly preview?: ReactNode;
  readonly children: ReactNode;
}

/** Shows the values of a key. If they are secret, a button shows them first. */
export function Secret(props: SecretProps): ReactElement {
  const { namespace, entryKey, values, always, takesFocus = false, onReveal, action, preview, children } = props;
  const { masked, reveal } = useMasking(namespace, entryKey, values, always);
  const [revealed, setRevealed] = useState(false);
  if (masked) {
    return (
      <>
        <div className="flex min-h-24 flex-1 flex-wrap items-center justify-center gap-3 rounded-lg border bg-surface p-4">
          <span aria-hidden className="text-ink-faint">
            {MASK}
          </span>
          <Button
            // oxlint-disable-next-line jsx-a11y/no-autofocus -- the user has opened this entry, and can continue by keyboard
            autoFocus={takesFocus}
            className="max-w-full"
            onClick={() => {
              setRevealed(true);
              reveal();
              onReveal?.();
            }}
          >
            <Eye aria-hidden />
            <span className="truncate">Show the value of {entryKey}</span>
          </Button>
          {action}
        </div>
        {always === true ? null : preview}
      </>
    );
  }
  if (!revealed) return <>{children}</>;
  return (
    // The focus stays in the place of the button.
    <div ref={focusOnce} tabIndex={-1} className="flex min-h-0 flex-1 flex-col outline-none">
      {children}
    </div>
  );
}

function focusOnce(element: HTMLElement | null): void {
  if (element?.contains(document.activeElement) === false) element.focus();
}
