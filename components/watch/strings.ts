export const CLIENT_STATE_LABELS = { has: 'up to date', told: 'unconfirmed', behind: 'behind', stalled: 'stopped confirming' } as const;
