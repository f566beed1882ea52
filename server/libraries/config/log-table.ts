/** Settings for the location of an external log. Nodes have them, and so do the commands that work on such a log. */
import { nodeTable } from './node-table.ts';

export const logTable = {
  log: nodeTable.log,
  'log-password': nodeTable['log-password'],
  'cluster-name': nodeTable['cluster-name'],
  insecure: nodeTable.insecure,
} as const;
