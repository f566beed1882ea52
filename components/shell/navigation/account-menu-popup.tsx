'use client';

import { KeyRound, LogOut } from 'lucide-react';
import type { ReactElement } from 'react';
import { useTheme } from 'next-themes';
import { useZoneChoice } from '../../ui/time.tsx';
import { choiceOf } from '../../ui/menu-parts.ts';
import { Popup as MenuPopup } from '../../ui/menu-popup.tsx';
import type { PopupProps } from '../../ui/on-demand.tsx';
import { grantLines } from '../grant-lines.ts';
import { useSignOut } from '../sign-in/use-sign-out.ts';
import { LOCAL_ISSUER } from '../../../lib/contract/users.ts';
import { THEME_LABELS, ZONE_LABELS } from './preference-labels.ts';
import { useConsole } from '../console-provider.tsx';

const CHANGE_PASSWORD = '/sign-in/password';

/** Popup with the choices of `AccountMenu`. */
export function Popup({ trigger }: PopupProps): ReactElement {
  const signOut = useSignOut();
  const { choice, choose } = useZoneChoice();
  const { key, grants, issuer } = useConsole().session;
  const { theme, setTheme } = useTheme();
  return (
    <MenuPopup
      trigger={trigger}
      parts={[
        {
          kind: 'note',
          title: key.name,
          lines: grantLines(grants),
        },
        { kind: 'line' },
        choiceOf({
          label: 'Theme',
          value: theme === 'light' || theme === 'dark' ? theme : 'system',
          onChoose: setTheme,
          choices: (['light', 'dark', 'system'] as const).map((value) => ({ value, label: THEME_LABELS[value] })),
        }),
        { kind: 'line' },
        choiceOf({
          label: 'Times',
          value: choice,
          onChoose: choose,
          choices: (['local', 'utc'] as const).map((value) => ({ value, label: ZONE_LABELS[value] })),
        }),
        { kind: 'line' },
        ...(issuer === LOCAL_ISSUER
          ? [{ kind: 'action', label: 'Change password', Icon: KeyRound, onChoose: () => location.assign(CHANGE_PASSWORD) } as const]
          : []),
        { kind: 'action', label: 'Sign out', Icon: LogOut, onChoose: () => void signOut() },
        ...(issuer !== undefined && issuer !== LOCAL_ISSUER
          ? [{ kind: 'action', label: 'Sign out of SSO too', Icon: LogOut, onChoose: () => void signOut(true) } as const]
          : []),
      ]}
    />
  );
}
