/**
 * While this node leads `default`, drives purges and rewrites through all groups, and records when every node has scrubbed. All progress
 * is in the states and every step can be repeated, so a new leader simply continues.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import type { Engine } from '../../engine/types.ts';
import { isMoving } from '../../shards/changes.ts';
import type { QueryResult, EncryptionState } from '../../state/types.ts';
import type { GroupClient } from '../../jobs/group-client.ts';
import { drivePurge } from './purge-job.ts';
import { hasScrubbed, isReachable } from './status.ts';
import { WebhookRewriter } from '../webhooks/reencrypt.ts';
import { fullNodes } from '../../../lib/contract/cluster-health.ts';
import { missingKeyIds } from '../../libraries/encryption/keyring.ts';

/** Longest time that a round rewrites one group, so that a purge does not wait for a rotation. */
const ROUND_MS = 1_000;
/** Pause between two pages, in which other commands have the log to themselves. */
const PAGE_PAUSE_MS = 20;
/** Time for one attempt to hand over leadership, and between two of them. */
const HANDOVER_MS = 2_000;

export class EncryptionJob {
  readonly #engine: Engine;
  readonly #groupClient: GroupClient;
  readonly #webhooks: WebhookRewriter;
  /** Groups in which each unfinished purge is done. */
  #purgedGroups = new Map<number, Set<string>>();
  #nextHandoverMs = 0;

  constructor(engine: Engine, groupClient: GroupClient) {
    this.#engine = engine;
    this.#groupClient = groupClient;
    this.#webhooks = new WebhookRewriter(engine, groupClient);
  }

  leads(): boolean {
    return this.#groupClient.leads();
  }

  /** Makes one round. @returns whether work is left */
  async step(): Promise<boolean> {
    if (!this.leads()) return false;
    const state = this.#engine.read(DEFAULT_GROUP, { type: 'encryption' }).data;
    if (missingKeyIds(state, this.#engine.keyring.ids()).length > 0) await this.#handOver(state);
    if (!state.isScrubDue) return this.#webhooks.step(state);
    // The registry is read last, so it has every group that existed when the work began.
    const purges = this.#engine.read(DEFAULT_GROUP, { type: 'purges' }).data;
    const registry = this.#engine.read(DEFAULT_GROUP, { type: 'registry' }).data;
    const others = registry.groups.flatMap((group) => (group.id === DEFAULT_GROUP || group.state === 'retired' ? [] : group.id));
    const groups = [...others, DEFAULT_GROUP];
    await this.#purge(purges, groups);
    // Previous keys are required only until the rewrite of values has finished, so webhooks come before it.
    if (await this.#webhooks.step(state)) return true;
    if (state.cursor === null && purges.length === 0) await this.#finishScrub(state, groups);
    // Only a recovery can start a rewrite while a move is in progress.
    if (state.cursor !== null && !isMoving(registry)) for (const group of groups) if (!(await this.#rewrite(group, state))) break;
    return true;
  }

  /** A leader that lacks a key cannot drive rewrites, rollouts or automatic publications, so a node that has all keys takes over. */
  async #handOver(state: EncryptionState): Promise<void> {
    if (this.#groupClient.monotonicMs() < this.#nextHandoverMs) return;
    const { cluster, nodes, groups } = await this.#engine.status();
    const replicas = groups.find(({ id }) => id === DEFAULT_GROUP)?.members ?? [];
    const successor = nodes.find(
      (node) =>
        isReachable(node) &&
        !fullNodes(cluster.reasons).has(node.id) &&
        replicas.some((replica) => replica.node === node.id && replica.role === 'follower') &&
        missingKeyIds(state, node.encryption?.keyIds ?? []).length === 0,
    );
    if (successor !== undefined) await this.#engine.transferLeadership(DEFAULT_GROUP, successor.id, { timeoutMs: HANDOVER_MS });
    this.#nextHandoverMs = this.#groupClient.monotonicMs() + HANDOVER_MS;
  }

  async #purge(purges: QueryResult<'purges'>, groups: readonly string[]): Promise<void> {
    this.#purgedGroups = new Map(purges.map(({ id }) => [id, this.#purgedGroups.get(id) ?? new Set()]));
    for (const purge of purges) {
      const doneGroups = this.#purgedGroups.get(purge.id) ?? new Set();
      await drivePurge(
        this.#groupClient,
        purge,
        groups.filter((group) => purge.groups.includes(group) && !doneGroups.has(group)),
        (group) => doneGroups.add(group),
      );
    }
  }

  /** @returns whether all values of the group are encrypted with the active key */
  async #rewrite(group: string, { keyId, epoch }: EncryptionState): Promise<boolean> {
    const groupClient = this.#groupClient;
    const groupState = await groupClient.readLatest(group, { type: 'encryption' });
    if (groupState === null || keyId === null) return false;
    let { index } = groupState.applied;
    if (groupState.data.epoch < epoch) {
      const beginOutcome = await groupClient.propose(group, { type: 'begin-rewrite', keyId, epoch });
      if (beginOutcome.kind !== 'applied') return false;
      ({ index } = beginOutcome.applied.position);
    }
    for (const untilMs = groupClient.monotonicMs() + ROUND_MS; groupClient.leads() && groupClient.monotonicMs() < untilMs;) {
      const page = (await groupClient.read(group, { type: 'rewritePage' }, index))?.data;
      if (page === null) return true;
      // After a newer activation, the groups before this one have to be rewritten again first.
      if (page?.epoch !== epoch) return false;
      const rows = page.rows.map((row) => ({
        id: row.id,
        envelope: this.#engine.keyring.encrypt(keyId, row, row.value).toString('base64'),
      }));
      const outcome = await groupClient.propose(group, { type: 'reencrypt', epoch, from: page.from, to: page.to, rows });
      if (outcome.kind !== 'applied') return false;
      ({ index } = outcome.applied.position);
      if (rows.length > 0) await sleep(PAGE_PAUSE_MS);
    }
    return false;
  }

  async #finishScrub({ scrubIndex }: EncryptionState, groups: readonly string[]): Promise<void> {
    const { nodes } = await this.#engine.status();
    if (nodes.some(({ encryption }) => (encryption?.scrubbed[DEFAULT_GROUP] ?? 0) < scrubIndex)) return;
    const states = new Map<string, QueryResult<'encryption'> | null>();
    for (const group of groups) states.set(group, (await this.#groupClient.readLatest(group, { type: 'encryption' }))?.data ?? null);
    if (nodes.every((node) => hasScrubbed(node, states)))
      await this.#groupClient.propose(DEFAULT_GROUP, { type: 'finish-scrub', scrubIndex });
  }
}
