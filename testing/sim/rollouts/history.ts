/** What the replicated state has held at each index of the log. The checks compare programs and responses with it. */
import { isActive } from '../../../lib/contract/rollouts.ts';
import type { TestCluster } from '../../../server/engine/testing/test-cluster.ts';
import type { TestEngine } from '../../../server/engine/testing/test-engine.ts';
import type { RolloutHead } from '../../../server/state/types.ts';
import type { Values } from './program.ts';
import { SOURCE, type Scenario, keysOf, namespacesOf } from './scenario.ts';
import { kernel } from './system/kernel.ts';

export interface Rollout {
  readonly namespace: string;
  readonly number: number;
  readonly key: string;
  readonly value: string;
  head: RolloutHead;
  /** When an instance of each name was last selected. */
  readonly selectedMs: Map<string, number>;
  readonly firstSelectedMs: Map<string, number>;
  /** When a later stage first selected an instance. */
  firstStageEndMs?: number;
}

interface HistoryPoint {
  readonly index: number;
  readonly atMs: number;
  /** With the inherited values, by namespace. */
  readonly published: ReadonlyMap<string, Values>;
  readonly candidates: readonly string[];
}

export interface HistoryListener {
  /** A rollout has changed its state. */
  readonly onRollout: (rollout: Rollout) => void;
  /** A rollout has begun another stage, or is published. */
  readonly onStageEnd: (rollout: Rollout) => void;
}

function endsStage(before: RolloutHead, after: RolloutHead): boolean {
  if (after.state === 'published') return before.state !== 'published';
  // The last stage can be repeated. A resumed one also gets a new sequence, but has no quota at first.
  return after.stage !== before.stage || (after.stageSequence !== before.stageSequence && before.quota !== null && after.quota !== null);
}

export class History {
  readonly rollouts = new Map<string, Rollout>();
  /** When a rollout of each namespace was last rolled back. */
  readonly rolledBackMs = new Map<string, number>();
  readonly #points: HistoryPoint[] = [];
  readonly #selected = new Set<string>();
  readonly #scenario: Scenario;
  readonly #listener: HistoryListener;

  constructor(log: TestCluster, scenario: Scenario, listener: HistoryListener) {
    this.#scenario = scenario;
    this.#listener = listener;
    for (const engine of log.engines) engine.onApplied('default', (index) => void (index > this.index && this.#read(engine, index)));
  }

  get index(): number {
    return this.#points.at(-1)?.index ?? 0;
  }

  get active(): readonly Rollout[] {
    return [...this.rollouts.values()].filter(({ head }) => isActive(head.state));
  }

  published(namespace: string, atMs = Infinity): Values {
    return this.#points.findLast((point) => point.atMs <= atMs)?.published.get(namespace) ?? {};
  }

  /** When a value was published; infinite if it never was. */
  publishedMs(namespace: string, key: string, value: string | undefined): number {
    return this.#points.find(({ published }) => published.get(namespace)?.[key] === value)?.atMs ?? Infinity;
  }

  /** When the published values of a namespace, with the inherited ones, last changed. */
  changedMs(namespace: string): number {
    return Math.max(...Object.entries(this.published(namespace)).map(([key, value]) => this.publishedMs(namespace, key, value)));
  }

  indexAt(atMs: number): number {
    return this.#points.findLast((point) => point.atMs <= atMs)?.index ?? 0;
  }

  /** Whether a value was published, or a candidate on offer, at `index` or later. */
  wasCurrent(namespace: string, key: string, value: string, index: number): boolean {
    return this.#points.some(
      (point) => point.index >= index && (point.published.get(namespace)?.[key] === value || point.candidates.includes(value)),
    );
  }

  #read(engine: TestEngine, index: number): void {
    const namespaces = namespacesOf(this.#scenario);
    const own = (namespace: string): Values =>
      Object.fromEntries(
        keysOf(namespace).flatMap((key) => {
          const value = engine.read('default', { type: 'entry', namespace, key }).data?.value;
          return typeof value === 'string' ? [[key, value]] : [];
        }),
      );
    const inherited = this.#scenario.inherits ? own(SOURCE) : {};
    const published = new Map(namespaces.map((namespace) => [namespace, { ...inherited, ...own(namespace) }]));
    const changed = namespaces.flatMap((namespace) => this.#readRollout(engine, namespace) ?? []);
    this.#points.push({ index, atMs: kernel().nowMs, published, candidates: this.active.map(({ value }) => value) });
    for (const rollout of changed) this.#listener.onRollout(rollout);
  }

  /** @returns the rollout if its state has changed */
  #readRollout(engine: TestEngine, namespace: string): Rollout | null {
    const row = engine.read('default', { type: 'rollout', namespace, number: null, known: null }).data?.rollout;
    if (row === null || row === undefined) return null;
    const { head, number, changes, instances } = row;
    const id = `${namespace} ${head.id}`;
    const known = this.rollouts.get(id);
    const state = known?.head.state;
    const rollout: Rollout = known ?? {
      namespace,
      number,
      key: changes[0]?.key ?? '',
      value: changes[0]?.value ?? '',
      head,
      selectedMs: new Map(),
      firstSelectedMs: new Map(),
    };
    if (endsStage(rollout.head, head)) this.#listener.onStageEnd(rollout);
    rollout.head = head;
    this.rollouts.set(id, rollout);
    for (const { instance, name, stage } of instances) {
      if (this.#selected.has(`${id} ${instance}`)) continue;
      this.#selected.add(`${id} ${instance}`);
      rollout.selectedMs.set(name, kernel().nowMs);
      if (!rollout.firstSelectedMs.has(name)) rollout.firstSelectedMs.set(name, kernel().nowMs);
      if (stage > 1) rollout.firstStageEndMs ??= kernel().nowMs;
      kernel().log('cluster', `${rollout.value} selects ${name} in stage ${stage}`);
    }
    if (state === head.state) return null;
    if (head.state === 'rolled-back') this.rolledBackMs.set(namespace, kernel().nowMs);
    kernel().log('cluster', `${rollout.value} is ${head.state}${head.cause === null ? '' : ` (${head.cause.code}): ${head.cause.text}`}`);
    return rollout;
  }
}
