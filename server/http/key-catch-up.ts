/**
 * Makes a new API key usable at once on nodes that have not applied it yet. If a request has an unknown key, and a version that this node
 * has still to apply, the key is judged only after that version.
 *
 * The caller is not authenticated yet, so little is spent on it: the version has to belong to this cluster, and the leader has to confirm
 * that it is committed. Few requests may wait at a time, fewer from one address, and each wait ends when its client leaves.
 */
import { isKeySecret } from '../auth/secret.ts';
import { historyOf } from '../consistency/token-check.ts';
import type { ConsistencyRequest } from '../consistency/request.ts';
import { sourceOf } from '../auth/sign-in-limit.ts';
import type { Engine } from '../engine/types.ts';
import { CLUSTER_GROUP } from '../services/routing/placement.ts';

const WAITING_MAX = 64;
const WAITING_PER_SOURCE_MAX = 4;
const WAIT_MS_MAX = 5_000;
const QUESTION_MS_MAX = 1_000;

export interface KeyCatchUpRequest {
  /** Secret of the API key, as the request sent it. */
  readonly secret: string;
  readonly consistency: ConsistencyRequest;
  readonly address: string;
  readonly gone: () => AbortSignal;
}

export class KeyCatchUp {
  readonly #engine: Engine;
  readonly #waiting = new Map<string, number>();
  #count = 0;

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  /** Index that this node has to apply before it can judge the key; null if it can do so now. */
  #awaited({ secret, consistency }: KeyCatchUpRequest): number | null {
    const identity = this.#engine.identity(CLUSTER_GROUP);
    const { appliedIndex, condition } = this.#engine.view(CLUSTER_GROUP);
    if (identity === null || condition !== 'ok' || !isKeySecret(secret)) return null;
    const history = historyOf(this.#engine, CLUSTER_GROUP);
    const element = consistency.token.find((one) => one.group === CLUSTER_GROUP && (one.history === null || one.history === history));
    const index = Number(element?.index ?? 0n);
    return index > appliedIndex ? index : null;
  }

  /**
   * Waits for the version. Resolves to whether the key should be looked up again; null if there is nothing to wait for or too many are
   * waiting.
   */
  wait(request: KeyCatchUpRequest): Promise<boolean> | null {
    const index = this.#awaited(request);
    const source = sourceOf(request.address);
    const own = this.#waiting.get(source) ?? 0;
    if (index === null || this.#count >= WAITING_MAX || own >= WAITING_PER_SOURCE_MAX) return null;
    this.#count += 1;
    this.#waiting.set(source, own + 1);
    return this.#wait(index, request).finally(() => {
      this.#count -= 1;
      const left = (this.#waiting.get(source) ?? 1) - 1;
      if (left === 0) this.#waiting.delete(source);
      else this.#waiting.set(source, left);
    });
  }

  async #wait(index: number, { consistency, gone }: KeyCatchUpRequest): Promise<boolean> {
    const waitMs = Math.min(consistency.maxWaitMs ?? WAIT_MS_MAX, WAIT_MS_MAX);
    const signal = gone();
    if (waitMs === 0) return false;
    const startedMs = performance.now();
    // An uncommitted version may never arrive, so nobody waits for one without a known key.
    const asked = await this.#engine.readIndex(CLUSTER_GROUP, { timeoutMs: Math.min(waitMs, QUESTION_MS_MAX), signal });
    if (asked.kind !== 'ok' || index > asked.index) return false;
    const leftMs = Math.max(1, waitMs - (performance.now() - startedMs));
    return (await this.#engine.waitApplied(CLUSTER_GROUP, index, { timeoutMs: leftMs, signal })).kind === 'applied';
  }
}
