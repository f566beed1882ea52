/** Samples the status of every node during a run, and checks that none stays "healthy" while no write is acknowledged. */
import { setTimeout as pause } from 'node:timers/promises';
import type { RealCluster } from '../cluster/cluster.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import type { Finding } from './checker.ts';

const SAMPLE_MS = 400;
/** Consecutive samples that are longer together than an election, or than it takes to detect a stall. */
const HIDDEN_SAMPLES = 20;

export interface StatusSample {
  readonly node: string;
  /** Null if the node did not respond. */
  readonly verdict: string | null;
  readonly reasons: number;
  /** Writes that the clients, which never rest, have had acknowledged so far. */
  readonly acknowledged: number;
}

/** @param samples those of one node, in order */
export function* checkStatus(samples: readonly StatusSample[]): Iterable<Finding> {
  let hidden = 0;
  for (const [at, { node, verdict, reasons, acknowledged }] of samples.entries()) {
    if (verdict !== null && verdict !== 'healthy' && reasons === 0)
      yield { rule: 'status', text: `${node} reports ${verdict} without a reason` };
    hidden = verdict === 'healthy' && acknowledged === samples[at - 1]?.acknowledged ? hidden + 1 : 0;
    if (hidden === HIDDEN_SAMPLES)
      yield { rule: 'status', text: `${node} keeps reporting healthy, but no write succeeds after ${acknowledged}` };
  }
}

/** Watches until `signal` aborts. */
export async function watchStatus(cluster: RealCluster, acknowledged: () => number, signal: AbortSignal): Promise<readonly Finding[]> {
  const watch = async (node: NodeProcess): Promise<readonly Finding[]> => {
    const samples: StatusSample[] = [];
    for (; !signal.aborted; await pause(SAMPLE_MS)) {
      const seen = (await cluster.status(node).catch(() => null))?.cluster;
      samples.push({ node: node.id, verdict: seen?.verdict ?? null, reasons: seen?.reasons.length ?? 0, acknowledged: acknowledged() });
    }
    return [...checkStatus(samples)];
  };
  return (await Promise.all(cluster.nodes.map(watch))).flat();
}
