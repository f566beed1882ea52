/** The promises of read replicas in one group: they have no vote, and are no older than they say. */
import { assert } from '../../lib/kernel/assert.ts';
import type { ReplicaView } from '../../server/node/node-services.ts';
import type { StateMachine } from '../../server/state/types.ts';

export class ReadReplicaChecks {
  /** When each index was first applied on any node, in rising order. */
  readonly #firsts: { readonly index: number; readonly atMs: number }[] = [];

  applied(machine: StateMachine, nowMs: number): void {
    const { index } = machine.applied();
    if (index > (this.#firsts.at(-1)?.index ?? 0)) this.#firsts.push({ index, atMs: nowMs });
    const voting = machine.members().find(({ id, readReplica }) => readReplica === true && machine.confState().voters.includes(id));
    assert(voting === undefined, () => `the read replica ${voting?.name} is a voter at ${index}`);
  }

  published(name: string, { role, contactMs, appliedIndex }: ReplicaView, nowMs: number): void {
    if (role !== 'read-replica' || contactMs === null) return;
    // The clocks of nodes drift.
    const owed = this.#firsts.findLast(({ atMs }) => atMs < nowMs - 1.1 * contactMs - 1)?.index ?? 0;
    assert(appliedIndex >= owed, () => `${name} claims to have been current ${contactMs} ms ago, but has only ${appliedIndex} of ${owed}`);
  }
}
