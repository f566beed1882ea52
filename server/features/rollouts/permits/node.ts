/** Everything that a node keeps for restarts, and the requests between nodes about them. */
import type { LRUCache } from 'lru-cache';
import { CONDITIONS, type Condition } from '../../../../lib/contract/restarts.ts';
import { SILENT_MS } from '../../../../lib/contract/rollouts.ts';
import type { InstanceCondition, Restarts } from '../../../../lib/contract/schemas/restarts.ts';
import { covers } from '../../../../lib/contract/scope.ts';
import type { Sentence } from '../../../../lib/contract/sentence.ts';
import { groupBy } from '../../../../lib/kernel/group-by.ts';
import type { Services } from '../../../services/context.ts';
import { systemCall } from '../../../services/routing/group-client.ts';
import { nodeCaller } from '../../../services/routing/node-call.ts';
import { CLUSTER_GROUP } from '../../../services/routing/placement.ts';
import type { DirectWrite } from '../../../services/write/stages.ts';
import type { Scope } from '../../../state/types.ts';
import { unavailableInstances } from '../conditions.ts';
import { recent } from '../recent.ts';
import { sum } from '../tally.ts';
import { PermitAgent } from './agent.ts';
import { PermitJob } from './job.ts';
import type { Batch, BatchResponse, Obstacle } from './messages.ts';
import { warningsOf } from './warnings.ts';

const RELAY_MS = 1000;
/** Time for which writes wait for the coordinator's obstacles, and for which they share them. */
const OBSTACLES_MS = { timeout: 250, shared: 1000 };
const LISTED_MAX = 1000;

export interface Selector {
  /** Null for all namespaces in the scope. */
  readonly namespace: string | null;
  readonly scope: Scope;
}

type Counts = Pick<Restarts, 'counts' | 'returning'>;
interface Conditions extends Counts, Pick<Restarts, 'instances' | 'unavailable' | 'exits'> {
  /** The id of each of `instances`, or else its name. */
  readonly processes: readonly string[];
}
type ProcessCondition = InstanceCondition & { readonly process?: string };

const matchesSelector = ({ namespace, scope }: Selector, name: string): boolean =>
  namespace === null ? covers(scope, name) : name === namespace;
const countsOf = (count: (condition: Condition) => number): Restarts['counts'] => ({
  fallback: count('fallback'),
  held: 0,
  waiting: count('waiting'),
});
const countAll = (all: readonly InstanceCondition[]): Counts => ({
  counts: countsOf((condition) => all.filter((one) => one.condition === condition).length),
  returning: all.filter(({ kind }) => kind === 'rollback').length,
});

export class RestartNode {
  readonly agent: PermitAgent;
  readonly job: PermitJob;
  /** What other nodes call. These are no HTTP methods, so no client can. */
  readonly methods = {
    PERMITS: (batch: Batch) => this.job.exchange(batch),
    OBSTACLES: () => this.job.coordinator?.obstacles ?? null,
    RESTARTS: (selector: Selector) => this.localConditions(selector),
  };
  /** The clients that run on last known good values. They repeat that report, so it needs no storage. */
  readonly #fallbacks: LRUCache<string, InstanceCondition>;
  readonly #engine: Services['engine'];
  readonly #callNode: <T>(node: string, method: keyof RestartNode['methods'], payload: object, timeoutMs: number) => Promise<T | null>;
  readonly #onChange: (namespace: string) => void;
  #obstacles: {
    readonly untilMs: number;
    readonly response: Promise<readonly Obstacle[] | null>;
  } | null = null;

  /** @param onChange called with the namespaces and sources of an instance whose condition has changed */
  constructor(
    dependencies: ConstructorParameters<typeof PermitJob>[0] & Pick<Services, 'rules'>,
    openMax: number,
    stopping: AbortSignal,
    onChange: (namespaces: readonly string[]) => void,
  ) {
    const { engine, sources } = dependencies;
    const { monotonicMs } = sources;
    const send = async (batch: Batch): Promise<BatchResponse | null> => {
      const { leader } = engine.view(CLUSTER_GROUP);
      return leader === null ? null : this.#callNode<BatchResponse>(leader.node, 'PERMITS', batch, RELAY_MS);
    };
    const hasLeader = (): boolean => {
      const { leader, cutOff, condition } = engine.view(CLUSTER_GROUP);
      return leader !== null && !cutOff && condition === 'ok';
    };
    const id = `${engine.nodeId} ${Buffer.from(sources.randomBytes(6)).toString('hex')}`;
    this.#engine = engine;
    this.#callNode = nodeCaller(engine, systemCall(stopping));
    this.#onChange = (namespace) => onChange([namespace, ...dependencies.rules.sources(namespace)]);
    this.agent = new PermitAgent({ id, send, hasLeader, monotonicMs, stopping, openMax, onChange });
    this.job = new PermitJob(dependencies, stopping);
    dependencies.instances.conditionsOf = (namespace) =>
      this.job.coordinator?.conditions((one) => one === namespace || dependencies.rules.sources(one).includes(namespace)) ?? [];
    this.#fallbacks = recent(SILENT_MS, monotonicMs);
  }

  /** @param failure undefined if the reader runs the values that it was given */
  reportFallback(namespace: string, name: string, failure: InstanceCondition['failure']): void {
    if (failure === undefined && this.#fallbacks.size === 0) return;
    const key = `${namespace} ${name}`;
    if (this.#fallbacks.has(key) !== (failure !== undefined)) this.#onChange(namespace);
    this.#fallbacks.set(key, failure && { namespace, name, condition: 'fallback', failure });
  }

  async writeWarnings({ rules, sources }: Services, write: DirectWrite): Promise<readonly Sentence[]> {
    if (rules.pacing(write.namespace, write.keys) === null) return [];
    const { leader } = this.#engine.view(CLUSTER_GROUP);
    if (leader === null) return [];
    if (this.#obstacles === null || this.#obstacles.untilMs <= sources.monotonicMs()) {
      const response = this.#callNode<Obstacle[]>(leader.node, 'OBSTACLES', {}, OBSTACLES_MS.timeout);
      this.#obstacles = { untilMs: sources.monotonicMs() + OBSTACLES_MS.shared, response };
    }
    return warningsOf(rules, write, (await this.#obstacles.response) ?? []);
  }

  /** For metrics. */
  totals(): Readonly<Record<Condition, number>> {
    const { fallback, waiting } = this.localConditions({ namespace: null, scope: null }).counts;
    return { fallback, waiting };
  }

  /** The instances on this node that do not run the current values. */
  localConditions(selector: Selector): Conditions {
    const waiting = this.agent.waiting.flatMap(({ switchRequest: { instance: process, name, claims }, returning }) =>
      claims.flatMap(({ namespace, kind }): ProcessCondition | [] => {
        if (kind === 'unchanged') return [];
        const kindField = kind === 'candidate' ? {} : { kind: returning.includes(namespace) ? 'rollback' : kind };
        return { process, namespace, name, condition: 'waiting', ...kindField };
      }),
    );
    const all = [...this.#fallbacks.values(), ...waiting].filter(({ namespace }) => matchesSelector(selector, namespace));
    const conditions = this.job.coordinator?.conditions((namespace) => matchesSelector(selector, namespace)) ?? [];
    const vanished = this.job.coordinator?.vanished.filter(({ namespace }) => matchesSelector(selector, namespace)) ?? [];
    const shown = sortAndTruncate<ProcessCondition>(all);
    return {
      ...countAll(all),
      instances: shown.map((one) => ({ ...one, process: undefined })),
      processes: shown.map(({ process, name }) => process ?? name),
      unavailable: [...vanished, ...unavailableInstances(conditions)].slice(0, LISTED_MAX),
      exits: this.job.coordinator?.exits.filter(({ namespace }) => matchesSelector(selector, namespace)).slice(0, LISTED_MAX),
    };
  }

  /** Like `localConditions`, for all nodes. */
  async gather(selector: Selector): Promise<Omit<Restarts, 'holds'>> {
    const engine = this.#engine;
    const others = engine.members().flatMap(({ node }) => (node === engine.nodeId ? [] : node));
    const responses = await Promise.all(others.map(async (node) => this.#callNode<Conditions>(node, 'RESTARTS', selector, RELAY_MS)));
    const parts = [this.localConditions(selector), ...responses.filter((part) => part !== null).map(withHeldAsWaiting)];
    // An instance that has changed its node is listed by both for a while.
    const all = parts.flatMap(({ instances, processes }) =>
      instances.map((one, at) => ({ one, id: one.condition === 'fallback' ? `fallback ${one.name}` : processes[at] })),
    );
    const copies = [...groupBy(all, ({ one, id }) => `${one.namespace} ${id}`).values()];
    const duplicates = copies.flatMap((same) => same.slice(1)).map(({ one }) => one);
    const total = (count: (part: Counts) => number): number => sum(parts, count) - count(countAll(duplicates));
    const exits = parts.flatMap((part) => part.exits ?? []).slice(0, LISTED_MAX);
    return {
      counts: countsOf((condition) => total(({ counts }) => counts[condition])),
      returning: total(({ returning }) => returning),
      instances: sortAndTruncate(copies.flatMap(([first]) => first?.one ?? [])),
      unavailable: parts.flatMap(({ unavailable = [] }) => unavailable).slice(0, LISTED_MAX),
      exits: exits.length === 0 ? undefined : exits,
      missing: others.filter((_, at) => responses[at] === null),
    };
  }
}

/** Nodes of 0.10.0 list some waiting instances as `held`. */
function withHeldAsWaiting({ counts, instances, ...rest }: Conditions): Conditions {
  return {
    ...rest,
    counts: { ...counts, waiting: counts.waiting + counts.held },
    instances: instances.map((one) => (one.condition === 'fallback' ? one : { ...one, condition: 'waiting' })),
  };
}

function sortAndTruncate<T extends InstanceCondition>(all: readonly T[]): T[] {
  const order = ({ condition }: InstanceCondition): number => CONDITIONS.indexOf(condition);
  return all.toSorted((a, b) => order(a) - order(b) || (a.name < b.name ? -1 : 1)).slice(0, LISTED_MAX);
}
