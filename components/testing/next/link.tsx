/** Stands in for `next/link`. */
import type { ComponentProps, MouseEvent, ReactElement } from 'react';
import { currentRouter } from './router.tsx';

interface LinkProps extends ComponentProps<'a'> {
  readonly href: string;
  readonly replace?: boolean;
  readonly prefetch?: boolean;
  readonly scroll?: boolean;
}

export default function Link({ replace = false, prefetch: _prefetch, scroll: _scroll, children, ...anchor }: LinkProps): ReactElement {
  const follow = (event: MouseEvent<HTMLAnchorElement>): void => {
    anchor.onClick?.(event);
    if (event.defaultPrevented) return;
    event.preventDefault();
    currentRouter()[replace ? 'replace' : 'push'](anchor.href);
  };
  return (
    <a {...anchor} href={anchor.href} onClick={follow}>
      {children}
    </a>
  );
}
