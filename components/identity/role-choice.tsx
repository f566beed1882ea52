import type { ReactElement } from 'react';
import { ROLE_LABELS } from '../shell/labels.ts';
import { RadioCards, type RadioCardsProps } from '../ui/radio-cards.tsx';

const TEXTS = {
  viewer: [ROLE_LABELS.viewer, 'can read'],
  editor: [ROLE_LABELS.editor, 'can read and change values'],
  admin: [ROLE_LABELS.admin, 'can do everything'],
  backup: ['Backup', 'can only download backups'],
  '': ['None', 'only what access rules grant'],
} as const;

type RoleChoiceProps<T extends string> = Pick<RadioCardsProps<T>, 'value' | 'onChange'> & { readonly roles: readonly T[] };

/** The role of a user, an API key or an access rule. */
export function RoleChoice<T extends keyof typeof TEXTS>({ roles, ...choice }: RoleChoiceProps<T>): ReactElement {
  return <RadioCards {...choice} legend="Role" name="role" options={roles.map((role) => [role, TEXTS[role][0], TEXTS[role][1]])} />;
}
