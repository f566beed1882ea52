export const FORMAT_LABELS = { json: 'JSON', slack: 'Slack' } as const;

export const TOPIC_LABELS: Readonly<Record<string, string>> = {
  entries: 'Values',
  requests: 'Change requests',
  rollouts: 'Rollouts',
  policies: 'Policies',
  rules: 'Access rules',
  secrets: 'Reveals and refusals',
};
