export const THEME_LABELS = { light: 'Light', dark: 'Dark', system: 'System' } as const;

export const ZONE_LABELS = { local: 'Local time', utc: 'UTC' } as const;

export const READ_MODE_LABELS = {
  session: 'At least what I have seen',
  eventual: 'Whatever the node has now',
  linearizable: 'The newest in the cluster',
} as const;

export const ANY_NODE = 'The node that serves this page';
