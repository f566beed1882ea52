/** Rolls back the rollouts that are in the way of an undo. */
import type { Services } from '../../services/context.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import type { RequestRow } from '../../state/types.ts';
import type { Turn } from './order.ts';
import { driverCall, stepBody, submit } from './submit.ts';

export async function preempt(services: Services, stopping: AbortSignal, undo: RequestRow, turns: readonly Turn[]): Promise<void> {
  for (const { namespace, number } of turns) {
    const call = driverCall(stopping, null, namespace);
    const query = { type: 'changeRequest', namespace, number, detail: 'head' } as const;
    const { data } = await services.reads.scan(namespace, query, withRestricted(linearizable(call), 'unchecked'));
    if (data?.rollout === undefined) continue;
    const isLinked = namespace !== undo.namespace;
    // Viewers read this text, so it names no other namespace.
    const text = `it made way for ${isLinked ? 'an undo in a linked namespace' : `the undo #${undo.number}`}`;
    const requeues = isLinked || !data.keys.some((key) => undo.keys.includes(key));
    await submit(services, call, stepBody(data, data.iteration, { kind: 'rollout-preempt', id: data.rollout.id, text, requeues }), 'open');
  }
}
