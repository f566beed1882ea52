'use client';

import { ChevronLeft } from 'lucide-react';
import { type ReactElement, type ReactNode, useEffect, useRef } from 'react';
import { useAddress } from '../shell/navigation/use-address.ts';
import { cx } from '../ui/cx.ts';
import { useMinWidth } from '../ui/use-min-width.ts';

/** Tailwind's `lg`, from which the list and the detail are side by side. */
const SIDE_BY_SIDE = '64rem';

/** Returns a function that shows the item at an address. Where an item is a page of its own, the browser's Back returns to the list. */
export function useOpenItem(): (href: string) => void {
  const { write } = useAddress();
  const how = useMinWidth(SIDE_BY_SIDE) ? 'replace' : 'push';
  return (href) => write(href, how);
}

interface ListAndDetailProps {
  readonly label: 'Changes' | 'Revisions';
  /** Address of the list without a chosen item. */
  readonly listHref: string;
  /** Whether the address names an item. */
  readonly isOpen: boolean;
  /** Content above the list that a narrow screen also shows above the detail, such as warnings. */
  readonly head: ReactNode;
  readonly list: ReactNode;
  readonly children: ReactNode;
}

/** A history beside its chosen item. A narrow screen shows either the list or the item, with a way back. */
export function ListAndDetail({ label, listHref, isOpen, head, list, children }: ListAndDetailProps): ReactElement {
  const open = useOpenItem();
  const listPart = useRef<HTMLElement>(null);
  const back = useRef<HTMLButtonElement>(null);
  const opener = useRef<HTMLElement | null>(null);
  // The focus must not stay in the part that has been hidden.
  useEffect(() => {
    const focused = document.activeElement;
    if (matchMedia(`(min-width: ${SIDE_BY_SIDE})`).matches) return;
    if (!isOpen) opener.current?.focus({ preventScroll: true });
    opener.current = isOpen && focused instanceof HTMLElement && listPart.current?.contains(focused) === true ? focused : null;
    if (opener.current !== null) back.current?.focus();
  }, [isOpen]);
  return (
    <div className="grid min-h-0 flex-1 grid-cols-1 grid-rows-[auto_minmax(0,1fr)] lg:grid-cols-[24rem_minmax(0,1fr)]">
      <div className="lg:border-r">
        {isOpen ? (
          <button
            ref={back}
            type="button"
            onClick={() => open(listHref)}
            className="flex h-9 w-full items-center gap-1 border-b px-3 text-sm font-medium text-accent -outline-offset-2 lg:hidden"
          >
            <ChevronLeft className="size-4" aria-hidden />
            All {label.toLowerCase()}
          </button>
        ) : null}
        {head}
      </div>
      {/* An invisible list keeps its scroll position. */}
      <section
        ref={listPart}
        aria-label={label}
        className={cx('scroll-thin col-start-1 row-start-2 overflow-auto lg:border-r', isOpen && 'max-lg:invisible')}
      >
        {list}
      </section>
      <div
        className={cx(
          'scroll-thin col-start-1 row-start-2 flex flex-col overflow-auto lg:col-start-2 lg:row-[1/3]',
          !isOpen && 'max-lg:hidden',
        )}
      >
        {children}
      </div>
    </div>
  );
}
