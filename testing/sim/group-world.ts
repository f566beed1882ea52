/** What is known of one group from outside: its one log, the promises kept of it, and what clients were told. */
import { assert } from '../../lib/kernel/assert.ts';
import { GENESIS } from '../../server/replica/loop/genesis.ts';
import { Ledger } from './client.ts';
import { History } from './history.ts';
import type { SimMachine } from './machines.ts';
import { ReadReplicaChecks } from './read-replica-checks.ts';
import { Safety } from './safety.ts';
import type { SimNode } from './sim-node.ts';

export class GroupWorld {
  readonly group: string;
  readonly history: History;
  readonly safety: Safety;
  readonly readReplicas = new ReadReplicaChecks();
  readonly ledger = new Ledger();
  readonly #nodes: readonly SimNode[];
  /** Where states were last compared. */
  readonly #compared = new WeakMap<SimMachine, number>();

  /** @param hasReference whether the reference knows all commands of this group */
  constructor(group: string, nodes: readonly SimNode[], hasReference: boolean) {
    this.group = group;
    this.history = new History(GENESIS.index, hasReference);
    this.safety = new Safety(nodes, this.history, group);
    this.#nodes = nodes;
  }

  /** Hashes are much of the work: a state that has applied nothing since it was last compared is left for the end. */
  compareHashes({ all }: { readonly all: boolean }): void {
    for (const node of this.#nodes) {
      const live = node.stateDisk.group(this.group).live;
      if (live === null) continue;
      const { index } = live.applied();
      if (!all && this.#compared.get(live) === index) continue;
      this.#compared.set(live, index);
      this.history.compareHash(node.name, index, live.hash());
    }
  }

  /** Whether every replica that is to be there has come to the end of the log. */
  get converged(): boolean {
    return this.#nodes.every((node) =>
      node.damaged
        ? node.machine(this.group) === null || !node.serving
        : node.applied(this.group)?.index === this.history.last && node.log(this.group)?.lastIndex() === this.history.last,
    );
  }

  /** At the very end, when nothing happens any more. */
  checkEnd(): void {
    const positions = this.#nodes.map((node) => `${node.name} ${String(node.applied(this.group)?.index)}`);
    assert(this.converged, () => `the replicas of ${this.group} did not converge to ${this.history.last}: ${positions.join(', ')}`);
    this.compareHashes({ all: true });
    this.safety.checkLogs();
    this.safety.checkApplied();
    for (const [scope, position] of this.ledger.acks) {
      assert(this.history.effectOf(scope)?.index === position.index, () => `the acknowledged write ${scope} at ${position.index} is gone`);
    }
    for (const scope of this.ledger.never)
      assert(this.history.effectOf(scope) === null, () => `${scope} was certainly not done, but its effect is there`);
  }
}
