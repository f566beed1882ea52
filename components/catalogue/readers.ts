import { number } from './words.ts';

/** Clients, and the versions that they run. */
export const readersText = {
  label: (environment: string | null) => (environment === null ? 'Clients:' : `Clients in ${environment}:`),
  states: { has: 'up to date', told: 'unconfirmed', behind: 'behind', stalled: 'stopped confirming' },
  others: (n: number) => `and ${number(n)} more`,
  missing: (nodes: readonly string[]) => `clients of ${nodes.join(', ')} not counted`,
  checking: 'Checking clients',
  noneForKey: 'No client is watching this key.',
  none: 'No clients',
  noneHint: 'Programs appear here while they watch this namespace, for example with confman run or confman render.',
  columns: { name: 'Client', state: 'Status', running: 'In use', since: 'Since', reported: 'Last report' },
  disconnected: 'disconnected',
  never: 'Does not report',
  allKeys: 'Show all keys',
} as const;
