/**
 * Takes disks away from nodes, or their membership, and has them come back as new members, as an administrator would: it repeats its
 * request to other nodes until the change has happened. A change that has begun is completed even after all faults were healed.
 */
import type { MemberInfo } from '../../server/state/member-info.ts';
import type { MemberChange } from '../../server/engine/types.ts';
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import type { NemesisContext } from './nemesis.ts';
import type { SimNode } from './sim-node.ts';

const AUTHOR = { actor: { keyId: 'admin', name: 'admin' }, requestId: 'sim' };
const REQUEST_TIMEOUT_MS = 2_000;

export class MemberNemesis {
  readonly #context: NemesisContext;
  /** Invariant: at most one member is on its way out at a time; a majority of disks is never lost. */
  #leaving: { readonly node: SimNode; readonly id: string; readonly kind: 'replace' | 'rejoin' } | null = null;
  #losses = 0;

  constructor(context: NemesisContext) {
    this.#context = context;
  }

  get recovered(): boolean {
    return this.#leaving === null;
  }

  get losses(): number {
    return this.#losses;
  }

  /** Loses the node's disk. It gets an empty one, and replaces its old member in one change. */
  replace(node: SimNode): void {
    if (!this.#begin(node, 'replace')) return;
    node.crash('keep-all');
    this.#bringBack(node);
  }

  /** The member is removed, ends by itself when it hears of it, and comes back with an empty disk. */
  rejoin(node: SimNode): void {
    this.#begin(node, 'rejoin');
  }

  /** Asks once to demote or promote a node. The first three always vote, so that one disk may be lost. */
  changeRole(): void {
    const { nodes, random } = this.#context;
    const node = random.pick(nodes.slice(3));
    this.#requestChange(node, { type: 'role', name: node.name, readReplica: random.chance(0.7) });
  }

  /** Wipes and restarts a node that was removed, such as by a change that was requested twice and made twice. */
  removed(node: SimNode): void {
    this.#context.scheduler.after(0, null, () => {
      node.crash('keep-all');
      this.#bringBack(node);
    });
  }

  #bringBack(node: SimNode): void {
    const { scheduler, random } = this.#context;
    this.#losses += 1;
    node.wipe();
    scheduler.after(random.between(1, 400), null, () => node.boot());
  }

  #begin(node: SimNode, kind: 'replace' | 'rejoin'): boolean {
    if (this.#leaving !== null || !this.#allVote()) return false;
    this.#leaving = { node, id: node.id, kind };
    this.#scheduleStep();
    return true;
  }

  /** Whether all nodes but read replicas vote, as a leader sees it that is up. */
  #allVote(): boolean {
    const { nodes } = this.#context;
    const conf = nodes
      .find((node) => node.leads && !node.paused)
      ?.node?.host?.replica(DEFAULT_GROUP)
      ?.status().confState;
    return (
      conf !== undefined &&
      conf.votersOutgoing.length === 0 &&
      nodes.every(({ id, name }) => conf.voters.includes(id) || (conf.learners.includes(id) && this.#member(name)?.readReplica === true))
    );
  }

  #scheduleStep(): void {
    const { scheduler, random } = this.#context;
    scheduler.after(random.between(100, 800), null, () => this.#step());
  }

  #step(): void {
    const leaving = this.#leaving;
    if (leaving === null) return;
    const member = this.#member(leaving.node.name);
    if (member !== undefined && member.id !== leaving.id) {
      if (member.id === leaving.node.id && leaving.node.serving && this.#allVote()) this.#leaving = null;
    } else this.#requestChange(leaving.node, member === undefined ? this.#add(leaving.node, null) : this.#first(leaving));
    this.#scheduleStep();
  }

  #first({ node, kind }: { readonly node: SimNode; readonly kind: 'replace' | 'rejoin' }): MemberChange {
    return kind === 'replace' ? this.#add(node, node.name) : { type: 'remove', name: node.name };
  }

  #add({ name }: SimNode, replaces: string | null): MemberChange {
    return { type: 'add', name, peer: `${name}:1`, url: `http://${name}`, replaces };
  }

  /** The member of this name, according to the replica that has applied the most. */
  #member(name: string): MemberInfo | undefined {
    const [first] = this.#context.nodes
      .flatMap((node) => node.machine(DEFAULT_GROUP) ?? [])
      .toSorted((a, b) => b.applied().index - a.applied().index);
    return (first?.members() ?? []).find((member) => member.name === name);
  }

  #requestChange(about: SimNode, change: MemberChange): void {
    const { nodes, random, trace } = this.#context;
    const target = random.pick(nodes.filter((node) => node !== about));
    trace(() => `${target.name} is asked for ${JSON.stringify(change)}`);
    target.run(() => {
      void target.node?.changeMembers(change, AUTHOR, REQUEST_TIMEOUT_MS).then(
        (outcome) => trace(() => `${target.name} answers ${JSON.stringify(outcome)}`),
        () => undefined,
      );
    });
  }
}
