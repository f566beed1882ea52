'use client';

import { KeyRound, LogOut } from 'lucide-react';
import type { ReactElement } from 'react';
import { menusText } from '../../catalogue/menus.ts';
import { signInText } from '../../catalogue/sign-in.ts';
import { text } from '../../catalogue.ts';
import { useZoneChoice } from '../../ui/time.tsx';
import { choiceOf } from '../../ui/menu.tsx';
import { Popup as MenuPopup } from '../../ui/menu-popup.tsx';
import type { PopupProps } from '../../ui/on-demand.tsx';
import type { AccountMenuProps } from './account-menu.tsx';
import { LOCAL_ISSUER } from '../../../lib/contract/users.ts';
import { accessText } from '../../catalogue/access.ts';

const CHANGE_PASSWORD = '/sign-in/password';

/** Popup with the choices of `AccountMenu`. */
export function Popup({ trigger, session, theme, onTheme, onSignOut, onSignOutAtProvider }: AccountMenuProps & PopupProps): ReactElement {
  const { choice, choose } = useZoneChoice();
  const { account, theme: themes } = menusText;
  const { key, grants, issuer } = session;
  return (
    <MenuPopup
      trigger={trigger}
      parts={[
        {
          kind: 'note',
          title: key.name,
          lines: accessText.grants(grants),
        },
        { kind: 'line' },
        choiceOf({
          label: themes.label,
          value: theme,
          onChoose: onTheme,
          choices: (['light', 'dark', 'system'] as const).map((value) => ({ value, label: themes[value] })),
        }),
        { kind: 'line' },
        choiceOf({
          label: text.time.label,
          value: choice,
          onChoose: choose,
          choices: (['local', 'utc'] as const).map((value) => ({ value, label: text.time[value] })),
        }),
        { kind: 'line' },
        ...(issuer === LOCAL_ISSUER
          ? [{ kind: 'action', label: signInText.change.title, Icon: KeyRound, onChoose: () => location.assign(CHANGE_PASSWORD) } as const]
          : []),
        { kind: 'action', label: account.signOut, Icon: LogOut, onChoose: onSignOut },
        ...(issuer !== undefined && issuer !== LOCAL_ISSUER
          ? [{ kind: 'action', label: account.signOutAtProvider, Icon: LogOut, onChoose: onSignOutAtProvider } as const]
          : []),
      ]}
    />
  );
}
