export const GROUPS_HINT = 'Separated by commas, for access rules of the issuer local';

export const USER_ACTION_LABELS = {
  end: 'End sessions',
  remove: 'Remove access',
  role: 'Change role',
  edit: 'Edit groups',
  reset: 'Reset password',
} as const;
