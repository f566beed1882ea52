/** A small cluster for tests that script each step. */
import { expect, onTestFinished } from 'vitest';
import type { ClusterStatus } from '../../../lib/contract/cluster.ts';
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import { assert, must } from '../../../lib/kernel/assert.ts';
import { isCutOff } from '../../../server/engine/staleness.ts';
import { LOG_BEGINNING } from '../../../server/external-log/types.ts';
import { encodeCommand } from '../../../server/state/codec.ts';
import { REFERENCE } from '../machines.ts';
import { SimNetwork } from '../network.ts';
import { Random } from '../random.ts';
import { Scheduler } from '../scheduler.ts';
import { LogSimNode, type LogSimNodeOptions } from './log-sim-node.ts';
import { Stores } from './stores.ts';

/** Results of `World.serves`. */
export const EVERYTHING = [true, true, true];
export const NOTHING = [false, false, false];
export const NEVER_MS = 1e9;
const failed = (error: unknown): void => expect.unreachable(String(error));
const bytes = encodeCommand({
  level: 1,
  actor: { keyId: 'k', name: 'k' },
  requestId: 'r',
  idempotency: null,
  body: { type: 'put-namespace', namespace: 'app', description: null, owner: null },
});

/** Nodes on one log, on virtual time. The first one is the writer. */
export class World {
  readonly #random = new Random(7);
  readonly #scheduler = new Scheduler(this.#random.fork('order'));
  readonly #network = this.newNetwork();
  readonly stores = new Stores(this.#scheduler, this.#random.fork('stores'), failed);

  newNetwork(): SimNetwork {
    return new SimNetwork(this.#scheduler, this.#random.fork('network'));
  }

  async add(name: string, network = this.#network, overrides: Partial<LogSimNodeOptions> = {}): Promise<LogSimNode> {
    await this.stores.primary.create({ clusterId: 'c0c0c0c0', lineages: [{ id: '11110000', forkIndex: null }], level: 1 }, LOG_BEGINNING);
    const node = new LogSimNode({
      name,
      network,
      failed,
      scheduler: this.#scheduler,
      stores: this.stores,
      random: this.#random,
      kind: REFERENCE,
      checkpoints: { walBytes: 1e9, aheadBytes: 1e9, restBytes: 0, intervalMs: 10_000 },
      watcher: { applying: () => undefined, applied: () => undefined, point: () => undefined },
      published: () => undefined,
      discardedState: failed,
      trace: () => undefined,
      ...overrides,
    });
    onTestFinished(() => node.close());
    node.boot();
    await this.pass(3_000);
    return node;
  }

  pass(ms: number): Promise<void> {
    return this.#scheduler.run(
      this.#scheduler.nowMs + ms,
      () => undefined,
      () => false,
    );
  }

  async status({ node }: LogSimNode): Promise<{
    readonly verdict: ClusterStatus['cluster']['verdict'];
    readonly canLose: number;
    readonly reasons: readonly string[];
    readonly nodes: readonly string[];
  }> {
    const [{ cluster, nodes }] = await Promise.all([must(node, 'the node runs').status(), this.pass(1_000)]);
    return {
      verdict: cluster.verdict,
      canLose: cluster.canLose,
      reasons: cluster.reasons.map(({ code }) => code),
      nodes: nodes.map(({ id }) => id),
    };
  }

  /** Text and advice of a node's own reason. */
  async advice({ node, name }: LogSimNode, code: string): Promise<string> {
    const [{ cluster }] = await Promise.all([must(node, 'the node runs').status(), this.pass(1_000)]);
    const { text, help } = must(
      cluster.reasons.find((reason) => reason.code === code && reason.node === name),
      `${name} reports ${code}`,
    );
    return `${text} ${help}`;
  }

  async read(through: LogSimNode): Promise<string> {
    let outcome = 'pending';
    through.node?.readIndex(DEFAULT_GROUP, { deadlineMs: through.monotonicMs() + 900, settle: ({ kind }) => void (outcome = kind) });
    await this.pass(1_200);
    return outcome;
  }

  /** Whether a node's responses would be marked as stale for lack of contact. */
  isStale({ node }: LogSimNode): boolean {
    const { role, contactMs } = must(node, 'the node runs').view(DEFAULT_GROUP);
    return isCutOff(role, contactMs, 1_000);
  }

  /** Whether a node is ready, confirms a linearizable read, and acknowledges a write. One that is not ready has to be stale. */
  async serves(through: LogSimNode): Promise<readonly boolean[]> {
    const isReady = (await through.node?.health())?.every(({ ok }) => ok) === true;
    assert(through.node === null || this.isStale(through) !== isReady, () => `readiness and the stale mark of ${through.name} disagree`);
    return [isReady, (await this.read(through)) === 'ok', (await this.write(through)) === 'applied'];
  }

  /** Returns as soon as the write has an outcome. */
  async quickWrite(through: LogSimNode): Promise<string> {
    let outcome = 'pending';
    const proposal = { bytes, deadlineMs: through.monotonicMs() + 4_000, forward: 'always', frees: false, forwarded: false } as const;
    through.node?.propose(DEFAULT_GROUP, { ...proposal, settle: ({ kind }) => void (outcome = kind) });
    await this.#scheduler.run(
      this.#scheduler.nowMs + 5_000,
      () => undefined,
      () => outcome !== 'pending',
    );
    return outcome;
  }

  async write(through: LogSimNode): Promise<string> {
    const endMs = this.#scheduler.nowMs + 5_000;
    const outcome = await this.quickWrite(through);
    await this.pass(endMs - this.#scheduler.nowMs);
    return outcome;
  }
}
