'use client';

import { CSPProvider } from '@base-ui/react/csp-provider';
import { Toast as Base } from '@base-ui/react/toast';
import { CircleAlert, CircleCheck, X } from 'lucide-react';
import { type ReactElement, useEffect, useEffectEvent, useRef, useState } from 'react';
import { buttonStyle } from './button.tsx';
import { useNonce } from './nonce.tsx';
import type { Toast } from './toast.ts';

const SHOWN_MS = 5000;
const WITH_ACTION_MS = 15_000;

/** Shows each toast once. */
export function ToastList({ toasts }: { readonly toasts: readonly Toast[] }): ReactElement {
  const [manager] = useState(() => Base.createToastManager());
  const shownCount = useRef(0);
  const show = useEffectEvent((all: readonly Toast[]) => {
    for (const { title, detail, variant, action } of all.slice(shownCount.current)) {
      const id: string = manager.add({
        title,
        description: detail,
        type: variant ?? 'ok',
        timeout: action === undefined ? SHOWN_MS : WITH_ACTION_MS,
        ...(action && {
          actionProps: {
            children: action.label,
            onClick: () => {
              manager.close(id);
              action.run();
            },
          },
        }),
        priority: variant === 'bad' ? 'high' : 'low',
      });
    }
    shownCount.current = all.length;
  });
  useEffect(() => show(toasts), [toasts]);
  return (
    <CSPProvider nonce={useNonce()}>
      <Base.Provider toastManager={manager}>
        <Base.Portal>
          <Base.Viewport
            aria-label="Notifications"
            className="fixed right-3 bottom-10 left-3 z-50 has-data-action:z-30 max-sm:bottom-28 flex flex-col-reverse items-end gap-2 sm:left-auto sm:w-80"
          >
            <Toasts />
          </Base.Viewport>
        </Base.Portal>
      </Base.Provider>
    </CSPProvider>
  );
}

function Toasts(): ReactElement {
  const { toasts } = Base.useToastManager();
  return (
    <>
      {toasts.map((toast) => (
        <Base.Root
          key={toast.id}
          toast={toast}
          className="w-full data-limited:hidden rounded-lg border bg-raised shadow-float transition duration-150 data-ending-style:translate-y-2 data-ending-style:opacity-0 data-starting-style:translate-y-2 data-starting-style:opacity-0"
        >
          <Base.Content className="flex items-start gap-2.5 py-2.5 pr-2 pl-3 text-sm">
            {toast.type === 'bad' ? (
              <CircleAlert className="mt-0.5 size-4 shrink-0 text-bad" aria-hidden />
            ) : (
              <CircleCheck className="mt-0.5 size-4 shrink-0 text-ok" aria-hidden />
            )}
            <div className="min-w-0 flex-1">
              <Base.Title className="font-medium" />
              <Base.Description className="text-ink-soft empty:hidden" />
            </div>
            {/* A toast with an action stays long, so it must not cover the next dialog. */}
            <Base.Action data-action className={buttonStyle({ size: 'sm' })} />
            <Base.Close aria-label="Dismiss" className={buttonStyle({ variant: 'quiet', size: 'icon-xs' })}>
              <X aria-hidden />
            </Base.Close>
          </Base.Content>
        </Base.Root>
      ))}
    </>
  );
}
