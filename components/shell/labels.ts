export const PAGE_FAILURE_HINT = 'What you typed is kept in this browser. Reloading the page often helps.';

export const ROLE_LABELS = { viewer: 'Viewer', editor: 'Editor', admin: 'Admin' } as const;

export const SESSION_ENDED = 'Your session has ended. Sign in again to continue. What you typed is still here.';
