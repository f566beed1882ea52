'use client';

import { useMutation, useQuery, useQueryClient, queryOptions } from '@tanstack/react-query';
import type { ClusterStatus } from '../../lib/contract/cluster.ts';
import type { LabRequest, LabState } from '../../lib/contract/schemas/cluster.ts';
import { errorText } from '../shell/field-errors.ts';
import { keys } from '../shell/queries/keys.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { fullClient } from '../../lib/client/create-client.ts';
import type { ConsoleApi } from '../shell/queries/console-api.ts';
import { polled } from '../shell/queries/depends-on.ts';

/** Time limit for one node, so that a dead one does not delay the others' responses. */
const NODE_TIMEOUT_MS = 1500;

/**
 * Query for the faults that are injected into each node; null for a node that could not be reached. Only for administrators in lab mode.
 */
function labQuery(api: ConsoleApi, nodes: readonly string[]) {
  return queryOptions({
    queryKey: [...keys.lab(), ...nodes],
    ...polled(2000),
    queryFn: ({ signal }): Promise<readonly { readonly node: string; readonly lab: LabState | null }[]> =>
      Promise.all(
        nodes.map(async (node) => {
          try {
            return { node, lab: (await fullClient(api.client).lab.state({ node, retry: false, timeoutMs: NODE_TIMEOUT_MS, signal })).data };
          } catch (error) {
            if (signal.aborted) throw error;
            return { node, lab: null };
          }
        }),
      ),
  });
}

const SET_TIMEOUT_MS = 3_000;

export interface FaultNode {
  readonly id: string;
  readonly isLeader: boolean;
  /** State of the node's faults; null if the node cannot be reached now, so that its faults are unknown. */
  readonly lab: LabState | null;
  /** Whether the other nodes refuse its connections. */
  readonly isolated: boolean;
}

export interface Faults {
  readonly nodes: readonly FaultNode[];
  /** Whether the nodes' faults have been fetched. */
  readonly isLoaded: boolean;
  readonly busy: boolean;
  readonly error: string | null;
  readonly setPaused: (node: string, paused: boolean) => void;
  readonly setIsolated: (node: string, isolated: boolean) => void;
  readonly clock: (node: string, offsetMs: number) => void;
  readonly reset: () => void;
}

interface Change {
  readonly node: string;
  readonly change: LabRequest;
}

/**
 * Returns the faults that are active on the nodes, and functions that change them.
 *
 * To isolate a node, the other nodes drop its connections. They can still be reached through the node that serves this page, so the
 * isolation can be ended. Only the node that serves this page drops its connections itself.
 *
 * @param via the node that serves this page
 */
export function useFaults(status: ClusterStatus | null, via: string, enabled: boolean): Faults {
  const { api } = useConsole();
  const queries = useQueryClient();
  const ids = status?.nodes.map(({ id }) => id) ?? [];
  const leaders = status?.groups.map(({ leader }) => leader) ?? [];
  const { data } = useQuery({ ...labQuery(api, ids), enabled: enabled && ids.length > 0 });
  const labOf = (id: string): FaultNode['lab'] => data?.find(({ node }) => node === id)?.lab ?? null;
  const dropsOf = (id: string): readonly string[] => labOf(id)?.dropPeers ?? [];

  const mutation = useMutation({
    mutationFn: async (changes: readonly Change[]) => {
      // The nodes are changed one after the other, because the first changes may repair the links that the next ones need.
      for (const { node, change } of changes) await fullClient(api.client).lab.set(change, { node, timeoutMs: SET_TIMEOUT_MS });
    },
    onSettled: () => queries.invalidateQueries({ queryKey: keys.lab() }),
  });

  const peersOf = (id: string): readonly string[] => ids.filter((other) => other !== id);
  const isIsolated = (id: string): boolean =>
    dropsOf(id).length > 0 && dropsOf(id).length === peersOf(id).length
      ? true
      : peersOf(id).some((other) => other !== id && labOf(other) !== null && dropsOf(other).includes(id));

  return {
    nodes: ids.map((id) => ({ id, isLeader: leaders.includes(id), lab: labOf(id), isolated: isIsolated(id) })),
    isLoaded: data !== undefined,
    busy: mutation.isPending,
    error: mutation.error && errorText(mutation.error),
    setPaused: (node, holdApply) => mutation.mutate([{ node, change: { holdApply } }]),
    clock: (node, clockOffsetMs) => mutation.mutate([{ node, change: { clockOffsetMs } }]),
    setIsolated: (node, isolated) => {
      if (node === via) return mutation.mutate([{ node, change: { dropPeers: isolated ? [...peersOf(node)] : [] } }]);
      const reachable = peersOf(node).filter((other) => labOf(other) !== null);
      return mutation.mutate(
        reachable.map((other) => {
          const rest = dropsOf(other).filter((id) => id !== node);
          return { node: other, change: { dropPeers: isolated ? [...rest, node] : [...rest] } };
        }),
      );
    },
    // The node that serves this page comes first, because the way to all others leads through it.
    reset: () =>
      mutation.mutate(
        [via, ...peersOf(via).toSorted((a, b) => Number(isIsolated(a)) - Number(isIsolated(b)))].map((node) => ({
          node,
          change: { holdApply: false, dropPeers: [], clockOffsetMs: 0 },
        })),
      ),
  };
}
