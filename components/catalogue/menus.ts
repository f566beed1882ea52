import { number } from './words.ts';

/** What opens from the bar and from the badges of values: fetched with it. */
export const menusText = {
  account: {
    signOut: 'Sign out',
    signOutAtProvider: 'Sign out of SSO too',
    roleMeaning: { viewer: 'can read', editor: 'can read and change entries', admin: 'can do everything' },
  },

  clusterPage: 'Open the cluster page',

  theme: { label: 'Theme', light: 'Light', dark: 'Dark', system: 'System' },

  reading: {
    nodeLabel: 'Read from',
    anyNode: 'The node that serves this page',
    modeLabel: 'Read mode',
    modes: {
      session: 'At least what I have seen',
      eventual: 'Whatever the node has now',
      linearizable: 'The newest in the cluster',
    },
    modeHints: {
      session: 'read-your-writes: waits until the node has your latest changes',
      eventual: 'eventual: never waits, and may miss your latest changes',
      linearizable: 'linearizable: checks with the leader on every read',
    },
  },

  freshness: {
    title: 'Data freshness',
    served: (node: string, role: string) => `Served by ${node} (${role})`,
    version: 'Version',
    mode: 'Read mode',
    waited: 'Waited',
    behind: 'Behind the leader',
    contact: 'Last contact with the leader',
    contactMs: (ms: number) => `${number(ms)} ms earlier`,
    staleMeaning: 'This node has lost contact with the others. What it shows may be out of date.',
    notKnown: 'unknown',
  },
} as const;
