/**
 * The rules by which this node validates changes: who may do what, and the policies of each path. A command that changes a namespace
 * carries the epoch of the rules that it was validated by. A group that knows a later epoch refuses the command, and it is validated again.
 */
import {
  type InForce,
  type PolicyContent,
  type PolicyInForce,
  type PolicyOf,
  policyInForce,
  type ReviewInForce,
  reviewInForce,
  type SchemaRule,
  schemasInForce,
  schemasOfKey,
} from '../../../lib/contract/policy.ts';
import { keyPrefixBelow } from '../../../lib/contract/coverage.ts';
import { namespacesAbove } from '../../../lib/contract/paths.ts';
import { ROOT_NAMESPACE } from '../../../lib/contract/hierarchy.ts';
import type { MonotonicMs } from '../../clock/clock.ts';
import type { Engine } from '../../engine/types.ts';
import { ClientGone, ServiceError } from '../errors.ts';
import { stoppingError } from '../routing/read-errors.ts';
import type { MaxUnavailable } from '../../../lib/contract/instances.ts';
import { type RolloutInForce, pacingInForce, rolloutInForce } from '../../../lib/contract/rollouts.ts';
import type { Restriction } from '../../../lib/contract/restricted.ts';
import { jsonData } from '../../../lib/values/json-data.ts';
import { PolicyIndex } from '../../../lib/contract/policy-selection.ts';

const GROUP = 'default';
/** Longest time that a request takes from its headers to its command. */
const REQUEST_MS_MAX = 120_000;

interface Bounds {
  /** Deadline on the monotonic clock, in milliseconds. */
  readonly deadlineMs: number;
  readonly signal: AbortSignal;
}

/** For each namespace, the starts of keys at which a policy or one of its exceptions begins. */
function foldersOf(policies: ReadonlyMap<string, PolicyContent>): ReadonlyMap<string, readonly string[]> {
  const folders = new Map<string, string[]>();
  const paths = new Set([...policies].flatMap(([path, { except = [], review }]) => [path, ...except, ...(review?.except ?? [])]));
  for (const path of paths) {
    for (const namespace of new Set([ROOT_NAMESPACE, ...namespacesAbove(path)])) {
      const prefix = keyPrefixBelow(path, namespace);
      if (prefix === null || prefix === '') continue;
      if (!folders.has(namespace)) folders.set(namespace, []);
      folders.get(namespace)?.push(prefix);
    }
  }
  return folders;
}

interface Link {
  readonly consumer: string;
  readonly source: string;
}

const NONE: readonly string[] = [];

function consumersOf(links: readonly Link[]): ReadonlyMap<string, readonly string[]> {
  const consumers = new Map<string, string[]>(links.map(({ source }) => [source, []]));
  for (const { consumer, source } of links) consumers.get(source)?.push(consumer);
  return consumers;
}

export class Rules {
  readonly #engine: Pick<Engine, 'read' | 'view' | 'waitApplied'>;
  readonly #monotonicMs: () => MonotonicMs;
  #policies: ReadonlyMap<string, PolicyContent> = new Map();
  #index: PolicyIndex | null = null;
  #revisions: ReadonlyMap<string, number> = new Map();
  #folders: ReadonlyMap<string, readonly string[]> = new Map();
  #restrictions: readonly Restriction[] = [];
  #links: readonly Link[] = [];
  #consumers: ReadonlyMap<string, readonly string[]> = new Map();
  /** By consumer, an epoch at or after the last change of its links. Links that were removed before this process started are unknown. */
  readonly #relinkedEpochs = new Map<string, number>();
  #encryptionKeyId: string | null = null;
  #epoch = 0;
  /** Common index of the replica when the epoch was last read. */
  #lastCommonIndex = -1;
  #changedAtMs = -Infinity;

  constructor(engine: Pick<Engine, 'read' | 'view' | 'waitApplied'>, monotonicMs: () => MonotonicMs) {
    this.#engine = engine;
    this.#monotonicMs = monotonicMs;
  }

  /**
   * Epoch of the rules that this node has applied: the log index in `default` of their last change. To be read before anything is
   * validated.
   */
  epoch(): number {
    const { commonIndex, condition } = this.#engine.view(GROUP);
    if (condition !== 'ok' || commonIndex === this.#lastCommonIndex) return this.#epoch;
    const { data } = this.#engine.read(GROUP, { type: 'guard' });
    this.#lastCommonIndex = commonIndex;
    if (data === this.#epoch) return data;
    const { epoch, rows } = this.#engine.read(GROUP, { type: 'documents', kind: 'policy' }).data;
    const before = { policies: this.#policies, links: this.#links, revisions: this.#revisions };
    this.#revisions = new Map(rows.map(({ name, revision }) => [name, revision]));
    this.#policies = new Map(rows.map(({ name, content }) => [name, jsonData(content ?? '{}') as PolicyContent]));
    this.#index = null;
    this.#folders = foldersOf(this.#policies);
    this.#links = [...this.#policies].flatMap(([consumer, { inherits = [] }]) => inherits.map((source) => ({ consumer, source })));
    this.#consumers = consumersOf(this.#links);
    for (const { consumer } of [...before.links, ...this.#links]) {
      // A revision that this node has skipped may have had other links.
      const hasSkipped = (this.#revisions.get(consumer) ?? 0) > (before.revisions.get(consumer) ?? 0) + 1;
      if (hasSkipped || before.policies.get(consumer)?.inherits?.join() !== this.#policies.get(consumer)?.inherits?.join())
        this.#relinkedEpochs.set(consumer, epoch);
    }
    const restrictions = [...this.#policies].flatMap(([path, { restricted: patterns = [] }]) =>
      patterns.length === 0 ? [] : [{ path, patterns }],
    );
    if (JSON.stringify(restrictions) !== JSON.stringify(this.#restrictions)) this.#restrictions = restrictions;
    // Read after the epoch, so that no command carries an epoch that is newer than its key.
    this.#encryptionKeyId = this.#engine.read(GROUP, { type: 'encryption' }).data.keyId;
    this.#changedAtMs = this.#monotonicMs();
    this.#epoch = epoch;
    return epoch;
  }

  /** The result of the last call of `epoch`, which costs nothing. */
  get knownEpoch(): number {
    return this.#epoch;
  }

  /** Whether this node has applied the rules of an epoch. */
  hasReached(epoch: number): boolean {
    if (this.epoch() >= epoch) return true;
    // The state may be ahead of the view that the engine has published.
    this.#lastCommonIndex = -1;
    return this.epoch() >= epoch;
  }

  /** The restrictions of all policies, as of the last call of `epoch`. The object stays the same until they change. */
  get restrictions(): readonly Restriction[] {
    return this.#restrictions;
  }

  /** `restrictions`, as this node has applied them by now. */
  currentRestrictions(): readonly Restriction[] {
    this.epoch();
    return this.#restrictions;
  }

  /** The active encryption key as of the last call of `epoch`; null if values are not encrypted. */
  get encryptionKeyId(): string | null {
    return this.#encryptionKeyId;
  }

  /** The policy of a path, as of the last call of `epoch`. */
  readonly policyOf: PolicyOf = (path) => this.#policies.get(path);
  readonly paths = (): readonly string[] => [...this.#policies.keys()];

  /** The revision of each policy, by path. The object stays the same until the rules change. */
  revisions(): ReadonlyMap<string, number> {
    this.epoch();
    return this.#revisions;
  }

  /** The index of the policies, as of the last call of `epoch`. */
  get index(): PolicyIndex {
    this.#index ??= new PolicyIndex(this.#policies);
    return this.#index;
  }

  /** Starts of keys, such as `prod/` in `shop`, below which other policies apply than to the rest of the namespace. */
  folders(namespace: string): readonly string[] {
    this.epoch();
    return this.#folders.get(namespace) ?? [];
  }

  links(): readonly Link[] {
    this.epoch();
    return this.#links;
  }

  /** The namespaces from which one inherits. Later ones win. */
  sources(consumer: string): readonly string[] {
    this.epoch();
    return this.#policies.get(consumer)?.inherits ?? NONE;
  }

  /** 0 if the namespace has had no links. */
  relinkedEpoch(consumer: string): number {
    this.epoch();
    return this.#relinkedEpochs.get(consumer) ?? 0;
  }

  consumers(source: string): readonly string[] {
    this.epoch();
    return this.#consumers.get(source) ?? NONE;
  }

  /** The policies in force for a namespace, as this node has applied them. */
  inForce(namespace: string): PolicyInForce {
    this.epoch();
    return policyInForce(namespace, this.policyOf);
  }

  /** The schemas in force for a namespace, or those that one of its keys has to match, as this node has applied them. */
  schemas(namespace: string, key?: string): readonly InForce<SchemaRule>[] {
    this.epoch();
    if (this.#policies.size === 0) return [];
    return key === undefined ? schemasInForce(namespace, this.policyOf) : schemasOfKey(namespace, this.policyOf, key);
  }

  /** The review rules in force for a namespace, or for a change of some of its keys, as this node has applied them. */
  review(namespace: string, keys?: readonly string[]): ReviewInForce {
    return reviewInForce(namespace, this.policyOf, this.folders(namespace).length === 0 ? [] : keys);
  }

  /** The rollout plan in force for a namespace, or for a change of some of its keys, as this node has applied it. */
  rollout(namespace: string, keys?: readonly string[]): RolloutInForce {
    return rolloutInForce(namespace, this.policyOf, this.folders(namespace).length === 0 ? [] : keys);
  }

  /** The limit on restarts after a direct write, like `rollout`; null if no policy paces them. */
  pacing(namespace: string, keys?: readonly string[]): MaxUnavailable | null {
    return pacingInForce(namespace, this.policyOf, this.folders(namespace).length === 0 ? [] : keys);
  }

  /** Whether the rules changed so recently that a request now under way may have been admitted by the old ones. */
  hasChangedRecently(): boolean {
    return this.#monotonicMs() - this.#changedAtMs < REQUEST_MS_MAX;
  }

  /** Waits until this node has applied the rules of an epoch. */
  async waitForEpoch(epoch: number, { deadlineMs, signal }: Bounds): Promise<void> {
    const timeoutMs = Math.max(0, deadlineMs - this.#monotonicMs());
    const waited = await this.#engine.waitApplied(GROUP, epoch, { timeoutMs, signal });
    if (waited.kind === 'aborted') throw new ClientGone();
    if (waited.kind === 'stopping') throw stoppingError();
    if (waited.kind === 'applied' && this.#monotonicMs() < deadlineMs) return;
    throw new ServiceError('rules-changed', 'the rules were changed, and this node did not learn of it in time: nothing was written', {
      retryAfterMs: 100,
    });
  }
}
