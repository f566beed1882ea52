/**
 * Reports webhooks that deliver nothing, from the replicated state, so that every node knows them under any leader. It names none: only
 * administrators may list webhooks, and everybody with read access sees the status and the metrics.
 */
import type { Warning } from '../../../lib/contract/cluster.ts';
import type { Webhook } from '../../../lib/contract/schemas/webhooks.ts';
import { cliCommand, helpFields, sentence } from '../../../lib/contract/sentence.ts';
import type { MonotonicMs } from '../../clock/clock.ts';
import { historyOf } from '../../consistency/token-check.ts';
import { reasonSample } from '../../engine/reason-sample.ts';
import type { Engine, MetricSample } from '../../engine/types.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import { failureAt, progressOf, stateOf, WEBHOOK_DOCUMENTS } from './model.ts';
import { tryDecodeWebhook } from './storage.ts';

type State = Webhook['state'];

const FAILING: Warning = {
  code: 'webhook-failing',
  text: 'The deliveries of a webhook fail.',
  ...helpFields(
    sentence`An administrator finds it with "${cliCommand('webhooks list')}", and the error with "${cliCommand('webhooks deliveries NAME')}".`,
  ),
};
const PAUSED: Warning = {
  code: 'webhook-paused',
  text: 'A webhook has paused after failures or a restore, and delivers nothing.',
  ...helpFields(
    sentence`An administrator finds it with "${cliCommand('webhooks list')}". Remove the cause, and run "${cliCommand('webhooks resume NAME')}".`,
  ),
};
const REASONS: Readonly<Record<State, Warning | null>> = {
  active: null,
  failing: FAILING,
  paused: null,
  'paused-after-failures': PAUSED,
  'paused-after-410': PAUSED,
  'paused-after-restore': PAUSED,
};

/** Time for which the states are reused, because reading them decrypts every webhook. */
const CACHE_MS = 1_000;

export class WebhookHealth {
  readonly #engine: Engine;
  readonly #monotonicMs: () => MonotonicMs;
  #cached: { readonly atMs: number; readonly states: readonly State[] | null } | null = null;

  constructor(engine: Engine, monotonicMs: () => MonotonicMs) {
    this.#engine = engine;
    this.#monotonicMs = monotonicMs;
  }

  warnings(): readonly Warning[] {
    return [...new Set(this.#states()?.flatMap((state) => REASONS[state] ?? []))];
  }

  /** Empty if the states are unknown, because zeros would claim that nothing fails. */
  metrics(): readonly MetricSample[] {
    const states = this.#states();
    if (states === null) return [];
    const family = { name: 'confman_webhooks', type: 'gauge', help: 'Webhooks of the cluster, by their state.' } as const;
    return [
      ...Object.keys(REASONS).map((state) => ({ ...family, labels: { state }, value: states.filter((one) => one === state).length })),
      ...this.warnings().map(reasonSample),
    ];
  }

  #states(): readonly State[] | null {
    const nowMs = this.#monotonicMs();
    if (this.#cached === null || nowMs - this.#cached.atMs >= CACHE_MS) this.#cached = { atMs: nowMs, states: readStates(this.#engine) };
    return this.#cached.states;
  }
}

function readStates(engine: Engine): readonly State[] | null {
  try {
    return engine.read(CLUSTER_GROUP, WEBHOOK_DOCUMENTS).data.rows.map((row) => {
      const hook = tryDecodeWebhook(engine, row);
      // A webhook whose stored data was altered delivers nothing.
      if (hook === null) return 'failing';
      const state = stateOf(hook, historyOf(engine, CLUSTER_GROUP));
      if (state !== 'active') return state;
      const progress = progressOf(hook, engine.read(CLUSTER_GROUP, { type: 'webhookProgress', name: row.name }).data);
      return failureAt(progress, row.revision) === null ? state : 'failing';
    });
  } catch {
    // The status has to work without a usable state or encryption key, for which it has other reasons.
    return null;
  }
}
