/** What is said where somebody's session has ended. */
export const sessionEndedText = {
  title: 'Signed out',
  lead: 'Your session has ended. Sign in again to continue. What you typed is still here.',
  submit: 'Sign in',
  refused: 'Your session had ended. Please try again.',
} as const;
