'use client';

import { useEffect, useMemo, useRef, useState } from 'react';
import type { Observation } from './timing.ts';
import { LAB_KEY, LAB_NAMESPACE, type Plan, type ReadOutcome, type Run, groupOf, logIndexOf, groupVersionOf } from './run.ts';
import type { ClusterStatus } from '../../lib/contract/cluster.ts';
import { type ConfmanClient, createClient } from '../../lib/client/create-client.ts';
import { ConfmanError, isConfmanError } from '../../lib/client/errors.ts';
import { Session } from '../../lib/client/session.ts';

/** Time limit for a request. It is longer than a node may hold one. */
const REQUEST_TIMEOUT_MS = 10_000;
/** Number of times that each node is polled. Every response makes the times of its steps more exact. */
const POLL_COUNT = 3;
const POLL_TIMEOUT_MS = 1_500;

export type Experiment =
  | { readonly kind: 'idle' }
  | { readonly kind: 'writing'; readonly plan: Plan }
  | { readonly kind: 'reading'; readonly plan: Plan; readonly version: string; readonly sinceMs: number }
  | { readonly kind: 'looking'; readonly plan: Plan }
  | { readonly kind: 'done'; readonly run: Run }
  | { readonly kind: 'failed'; readonly message: string };

export interface ExperimentControls {
  readonly state: Experiment;
  readonly run: (plan: Plan) => void;
}

/**
 * Runs an experiment: writes an entry, reads it at once, and asks every node what it has seen. The experiment has its own session, so that
 * its requests demand exactly what the plan says, and do not affect other pages.
 *
 * @param nodes all nodes of the cluster
 * @param via the node that serves this page
 * @param status latest status that the page knows
 */
export function useExperiment(nodes: readonly string[], via: string, status: ClusterStatus | null): ExperimentControls {
  // The status at the end of a run is needed, and not the one at its start.
  const latestStatus = useRef(status);
  useEffect(() => {
    latestStatus.current = status;
  }, [status]);
  const [state, setState] = useState<Experiment>({ kind: 'idle' });
  const busy = useRef(false);
  const client = useMemo(
    () =>
      createClient({
        endpoints: [''],
        session: new Session(),
        retry: { attemptsMax: 1 },
        timeouts: { totalMs: 60_000, attemptMs: REQUEST_TIMEOUT_MS },
      }),
    [],
  );

  const perform = async (plan: Plan): Promise<void> => {
    const startMs = performance.now();
    const nowMs = (): number => performance.now() - startMs;
    setState({ kind: 'writing', plan });
    const value = `written at ${new Date().toISOString()} on ${plan.writeNode}`;
    const written = await write(client, plan, value, nowMs);
    setState({ kind: 'reading', plan, version: written.version, sinceMs: Date.now() });
    const read = await readBack(client, plan, value, written.token, nowMs);
    setState({ kind: 'looking', plan });
    const group = groupOf(written.version);
    const observations = await pollNodes(client, nodes, { group, index: logIndexOf(written.version) }, nowMs);
    setState({
      kind: 'done',
      run: {
        plan,
        via,
        leader: latestStatus.current?.groups.find(({ id }) => id === group)?.leader ?? null,
        value,
        version: written.version,
        index: logIndexOf(written.version),
        write: written.sent,
        read,
        observations,
      },
    });
  };

  return {
    state,
    run: (plan) => {
      if (busy.current) return;
      busy.current = true;
      perform(plan)
        .catch((error: unknown) => setState({ kind: 'failed', message: error instanceof Error ? error.message : String(error) }))
        .finally(() => {
          busy.current = false;
        });
    },
  };
}

interface WriteResult {
  readonly version: string;
  readonly token: string | null;
  readonly sent: { readonly sentMs: number; readonly respondedMs: number };
}

async function write(client: ConfmanClient, plan: Plan, value: string, nowMs: () => number): Promise<WriteResult> {
  const body = { value, type: 'text', message: 'Consistency lab' } as const;
  const put = async (): Promise<WriteResult> => {
    const sentMs = nowMs();
    const { data, meta } = await client.config.put(LAB_NAMESPACE, LAB_KEY, body, { node: plan.writeNode });
    return { version: data.version, token: meta.token, sent: { sentMs, respondedMs: nowMs() } };
  };
  try {
    return await put();
  } catch (error) {
    // If namespaces are not created automatically, the first write fails, and the namespace has to be created.
    if (!isConfmanError(error, 'namespace-not-found')) throw error;
    await client.namespaces.put(LAB_NAMESPACE, { description: 'Experiments of the consistency lab; may be deleted' });
    return put();
  }
}

async function readBack(client: ConfmanClient, plan: Plan, value: string, token: string | null, nowMs: () => number): Promise<Run['read']> {
  const sentMs = nowMs();
  const readOutcome = async (): Promise<ReadOutcome> => {
    try {
      const { data, meta } = await client.config.get(LAB_NAMESPACE, LAB_KEY, {
        node: plan.readNode,
        session: false,
        consistency: plan.mode,
        timeoutMs: plan.waitMs + REQUEST_TIMEOUT_MS,
        ...(plan.mode === 'read-your-writes' && token !== null ? { minVersion: token } : {}),
        ...(plan.mode === 'eventual' ? {} : { maxWaitMs: plan.waitMs, onTimeout: plan.onTimeout }),
      });
      const replica = meta.replicas[0];
      return {
        kind: data.value === value ? 'new' : 'old',
        value: data.value,
        // This is the version of the state that was read, and not of the entry. It shows how far the node was.
        version: groupVersionOf(meta.version ?? data.version),
        node: replica?.node ?? plan.readNode,
        role: replica?.role ?? '',
        waitedMs: replica?.waitedMs ?? null,
        stale: replica?.stale ?? false,
      };
    } catch (error) {
      if (!(error instanceof ConfmanError)) throw error;
      if (error.code === 'entry-not-found' || error.code === 'namespace-not-found')
        return { kind: 'missing', version: null, waitedMs: null };
      return { kind: 'refused', code: error.code, message: error.message };
    }
  };
  const found = await readOutcome();
  return { sentMs, respondedMs: nowMs(), outcome: found };
}

/** Polls every node several times for the entry's step times. A node that does not respond has no observations. */
async function pollNodes(
  client: ConfmanClient,
  nodes: readonly string[],
  { group, index }: { readonly group: string; readonly index: number },
  nowMs: () => number,
): Promise<ReadonlyMap<string, readonly Observation[]>> {
  const observationsByNode = await Promise.all(
    nodes.map(async (node): Promise<readonly [string, readonly Observation[]]> => {
      const observations: Observation[] = [];
      for (let at = 0; at < POLL_COUNT; at += 1) {
        const sentMs = nowMs();
        try {
          const { data } = await client.cluster.journal(group, { node, index, retry: false, timeoutMs: POLL_TIMEOUT_MS });
          if (data.entry !== null) observations.push({ sentMs, respondedMs: nowMs(), entry: data.entry });
        } catch (error) {
          if (!(error instanceof ConfmanError)) throw error;
          break;
        }
      }
      return [node, observations];
    }),
  );
  return new Map(observationsByNode);
}
