'use client';

import { CSPProvider } from '@base-ui/react/csp-provider';
import { Dialog as Base } from '@base-ui/react/dialog';
import { X } from 'lucide-react';
import { type ReactElement, type ReactNode, type RefObject, useContext, useEffect, useState, useEffectEvent } from 'react';
import { Button, buttonStyle } from './button.tsx';
import { cx } from './cx.ts';
import { useNonce } from './nonce.tsx';
import { NestedDialogContext } from './nested-dialog.ts';

const SIZES = {
  narrow: 'sm:top-[10vh] sm:max-h-[85vh] sm:w-[30rem]',
  medium: 'sm:top-[5vh] sm:max-h-[90vh] sm:w-[min(58rem,94vw)]',
  wide: 'sm:top-[5vh] sm:max-h-[90vh] sm:w-[min(72rem,94vw)]',
} as const;

const INPUT_PROMPT = ['Discard what you have entered?', 'Keep editing', 'Discard input'];
const SECRET_PROMPT = ['Have you copied the secret? It cannot be shown again.', 'Keep open', 'Close anyway'];

export interface DialogProps {
  readonly open: boolean;
  readonly onOpenChange: (open: boolean) => void;
  readonly title: string;
  readonly description?: ReactNode;
  /** Content above the title, such as the environment in which something will change. */
  readonly where?: ReactNode;
  /** Element that gets the focus when the dialog opens. */
  readonly initialFocus: RefObject<HTMLElement | null> | (() => HTMLElement | null);
  /** Width of the dialog. `wide` has room for two texts side by side. */
  readonly size?: 'narrow' | 'medium' | 'wide' | undefined;
  /** Whether closing loses input. Escape, the close button, Back and a reload then ask first, once something was entered. */
  readonly losesInput?: boolean | undefined;
  /** Whether closing keeps input that leaving the page would lose. Back then closes the dialog, and a reload asks first. */
  readonly keepsInput?: boolean | undefined;
  /** Whether it shows the only copy of a secret. Every way of closing then asks first, and no other dialog covers it. */
  readonly losesSecret?: boolean | undefined;
  readonly children: ReactNode;
}

/** A modal dialog. On a phone it fills the screen. A click beside it closes it only until somebody has entered something. */
export function Dialog({
  open,
  onOpenChange,
  title,
  description,
  where,
  initialFocus,
  size = 'narrow',
  losesInput = false,
  keepsInput = false,
  losesSecret = false,
  children,
}: DialogProps): ReactElement {
  const nested = useContext(NestedDialogContext);
  const onOpen = nested?.onOpen;
  useEffect(() => (open ? onOpen?.() : undefined), [open, onOpen]);
  const [hasInput, setHasInput] = useState(false);
  const [confirming, setConfirming] = useState(false);
  const isGuarded = open && (losesSecret || (losesInput && hasInput));
  const [question, keep, discard] = losesSecret ? SECRET_PROMPT : INPUT_PROMPT;
  useLeaveGuard(isGuarded || (open && keepsInput && hasInput), () => (isGuarded ? setConfirming(true) : onOpenChange(false)));
  return (
    <CSPProvider nonce={useNonce()}>
      <Base.Root
        open={open}
        onOpenChange={(next) => (isGuarded && !next ? setConfirming(!confirming) : onOpenChange(next))}
        onOpenChangeComplete={(opened) => (opened ? undefined : setHasInput(false))}
        disablePointerDismissal={hasInput}
      >
        <Base.Portal>
          <Base.Backdrop className="fixed inset-0 z-40 bg-black/45 transition-opacity duration-150 data-ending-style:opacity-0 data-starting-style:opacity-0" />
          <Base.Popup
            initialFocus={initialFocus}
            onInput={() => {
              setHasInput(true);
              setConfirming(false);
            }}
            className={cx(
              'fixed inset-x-0 bottom-0 z-50 flex max-h-[94dvh] flex-col overflow-hidden rounded-t-lg border bg-surface shadow-float transition duration-150 outline-none data-ending-style:translate-y-2 data-ending-style:opacity-0 data-starting-style:translate-y-2 data-starting-style:opacity-0 sm:inset-x-auto sm:bottom-auto sm:left-1/2 sm:-translate-x-1/2 sm:rounded-lg',
              SIZES[size],
            )}
          >
            {where}
            <header className="flex items-start gap-3 border-b px-4 py-3">
              <div className="min-w-0 flex-1">
                <Base.Title className="text-base font-semibold break-words">{title}</Base.Title>
                {description === undefined ? null : (
                  <Base.Description className="mt-0.5 text-sm text-ink-soft">{description}</Base.Description>
                )}
              </div>
              <Base.Close className={buttonStyle({ variant: 'quiet', size: 'icon-sm' })} aria-label="Close">
                <X aria-hidden />
              </Base.Close>
            </header>
            {confirming && isGuarded ? (
              <div role="alert" className="flex flex-wrap items-center gap-2 border-b border-warn/30 bg-warn-wash px-4 py-2 text-sm">
                <span className="mr-auto font-medium max-sm:basis-full">{question}</span>
                <Button size="sm" onClick={() => setConfirming(false)}>
                  {keep}
                </Button>
                <Button size="sm" variant="danger" onClick={() => onOpenChange(false)}>
                  {discard}
                </Button>
              </div>
            ) : null}
            {children}
            {nested === null || losesSecret ? null : <NestedDialogContext value={null}>{nested.dialog}</NestedDialogContext>}
          </Base.Popup>
        </Base.Portal>
      </Base.Root>
    </CSPProvider>
  );
}

export function DialogBody({
  children,
  className,
}: {
  readonly children: ReactNode;
  readonly className?: string | undefined;
}): ReactElement {
  return <div className={cx('scroll-thin min-h-0 flex-1 overflow-auto px-4 py-4', className)}>{children}</div>;
}

/** Failures and warnings that must not scroll away with the body. Its height is limited, so that they displace neither body nor buttons. */
export function DialogNotices({ children }: { readonly children: ReactNode }): ReactElement {
  return (
    // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- a long error must scroll by keyboard too
    <div tabIndex={0} className="flex max-h-[28dvh] shrink-0 flex-col gap-2 overflow-auto px-4 py-2 -outline-offset-2 empty:hidden">
      {children}
    </div>
  );
}

export function DialogFooter({ children }: { readonly children: ReactNode }): ReactElement {
  return <footer className="flex flex-wrap items-center justify-end gap-2 border-t bg-sunken px-4 py-3">{children}</footer>;
}

/**
 * Keeps the user on a page with unsaved input: a reload asks first, and links in dialogs open in a new tab. Back and Forward call
 * `onTraverse` instead, in browsers with the Navigation API.
 */
function useLeaveGuard(isActive: boolean, onTraverse: () => void): void {
  const traverse = useEffectEvent(onTraverse);
  useEffect(() => {
    if (!isActive) return;
    const controller = new AbortController();
    const options = { signal: controller.signal, capture: true };
    const onNavigate = (event: Event): void => {
      if (!event.cancelable || !('navigationType' in event) || event.navigationType !== 'traverse') return;
      event.preventDefault();
      traverse();
    };
    const onClick = ({ target }: Event): void => (target as Element).closest('[role=dialog] a[href]')?.setAttribute('target', '_blank');
    addEventListener('beforeunload', (event) => event.preventDefault(), options);
    addEventListener('click', onClick, options);
    (globalThis as { readonly navigation?: EventTarget }).navigation?.addEventListener('navigate', onNavigate, options);
    return () => controller.abort();
  }, [isActive]);
}
