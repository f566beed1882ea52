'use client';

import { useRouter } from 'next/navigation';
import type { ReactElement } from 'react';
import { Popup as MenuPopup } from '../../ui/menu-popup.tsx';
import type { PopupProps } from '../../ui/on-demand.tsx';
import { useConsole } from '../console-provider.tsx';
import { morePages } from './more-pages.ts';
import { iconOf } from './nav-icons.ts';

export function Popup({ trigger }: PopupProps): ReactElement {
  const router = useRouter();
  const pages = morePages(useConsole().session);
  return (
    <MenuPopup
      trigger={trigger}
      parts={pages.map((page) => ({ kind: 'action', label: page.label, Icon: iconOf(page), onChoose: () => router.push(page.href) }))}
    />
  );
}
