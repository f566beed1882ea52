import type { LogStore } from '../../lib/contract/cluster.ts';

/** The cluster page of a cluster whose log a database keeps in place of the nodes. */
export const logStoreText = {
  needs: (store: LogStore | null) => `Saving needs ${store?.name ?? 'the database that keeps the log'} and one node.`,
  safety: (store: LogStore | null) =>
    store === null
      ? 'The database has not reported yet how safely it keeps changes.'
      : store.replicated
        ? 'It has every saved change on two machines.'
        : store.membersHidden === true
          ? 'It shows its members only to root: it is unknown how many machines have a saved change.'
          : store.name.startsWith('etcd')
            ? 'It has a single member: saved changes are on one machine.'
            : 'It has no synchronous standby of its own: a failover may lose the newest changes.',
  writes: (writer: string) =>
    `${writer} writes: it puts every change into the log that the database keeps, and all nodes read it from there. If ${writer} stops, another node goes on.`,
  nobodyWrites: 'No node is writing right now. One starts as soon as there is something to save and the database answers.',
} as const;
