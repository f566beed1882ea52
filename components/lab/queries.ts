import { queryOptions } from '@tanstack/react-query';
import type { LabState } from '../../lib/contract/schemas/cluster.ts';
import { keys } from '../shell/queries/keys.ts';
import type { Reader } from '../shell/queries/reader.ts';
import { fullClient } from '../../lib/client/create-client.ts';

/** Time limit for one node, so that a dead one does not delay the others' answers. */
const NODE_MS = 1500;

/** Query for the faults that are injected into each node; null for a node that could not be asked. Only for administrators in lab mode. */
export function labQuery(reader: Reader, nodes: readonly string[]) {
  return queryOptions({
    queryKey: [...keys.lab(), ...nodes],
    queryFn: ({ signal }): Promise<readonly { readonly node: string; readonly lab: LabState | null }[]> =>
      Promise.all(
        nodes.map(async (node) => {
          try {
            return { node, lab: (await fullClient(reader.client).lab.state({ node, retry: false, timeoutMs: NODE_MS, signal })).data };
          } catch (error) {
            if (signal.aborted) throw error;
            return { node, lab: null };
          }
        }),
      ),
  });
}
