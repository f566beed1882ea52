/** Health and Prometheus metrics of the agent. They contain no keys or values. */
import { jsonReply, type Reply } from './reply.ts';
import type { AgentRoute } from './routes.ts';
import type { ServedStates } from './served.ts';

interface NamespaceStatus {
  readonly namespace: string;
  /** `behind`: newer values or a rollback wait for a permit, or have failed. `refused`: the cluster has withdrawn access. */
  readonly state: 'loading' | 'current' | 'behind' | 'unavailable' | 'refused';
  readonly ageSeconds: number | null;
  /** Code of the error that keeps updates away. */
  readonly error: string | null;
  readonly rollout: string | null;
}

export class Status {
  /** Whether the agent has left rollouts, and follows no more changes. */
  isDraining = false;
  readonly #served: ServedStates;
  readonly #requests = { rest: new Map<number, number>(), consul: new Map<number, number>() };

  constructor(served: ServedStates) {
    this.#served = served;
  }

  count(protocol: 'rest' | 'consul', status: number): void {
    const counts = this.#requests[protocol];
    counts.set(status, (counts.get(status) ?? 0) + 1);
  }

  /** @returns null for any other route */
  respond(route: AgentRoute | null): Reply | null {
    if (route === 'metrics') return { status: 200, headers: ['content-type', 'text/plain; version=0.0.4'], body: this.#metrics() };
    if (route !== 'health' && route !== 'ready') return null;
    const namespaces = this.#namespaces();
    const isLoading = namespaces.some(({ state }) => state === 'loading');
    const isDegraded = namespaces.some(({ state }) => state !== 'current');
    const status = isLoading ? 'loading' : this.isDraining ? 'draining' : isDegraded ? 'degraded' : 'ready';
    // An outage or withdrawn access fails no probe, because the application still gets its values.
    return jsonReply({ status, namespaces }, route === 'ready' && isLoading ? 503 : 200);
  }

  #namespaces(): readonly NamespaceStatus[] {
    const served = this.#served;
    return served.namespaces.map((namespace) => {
      const [current, view] = [served.currentState(namespace), served.views.get(namespace)];
      if (current === null || view === undefined) return { namespace, state: 'loading', ageSeconds: null, error: null, rollout: null };
      const { error } = view;
      const state = error === null ? (current.staleMs === null ? 'current' : 'behind') : error.retryable ? 'unavailable' : 'refused';
      const ageSeconds = Math.round(current.staleMs ?? view.ageMs) / 1000;
      return { namespace, state, ageSeconds, error: error?.code ?? null, rollout: current.snapshot.rollout?.id ?? null };
    });
  }

  #metrics(): string {
    const namespaces = this.#namespaces();
    const samplesOf = (
      value: (status: NamespaceStatus) => number | null,
      extraLabels?: (status: NamespaceStatus) => string,
    ): readonly string[] =>
      namespaces.flatMap((one) => (value(one) === null ? [] : `{namespace="${one.namespace}"${extraLabels?.(one) ?? ''}} ${value(one)}`));
    const requests = Object.entries(this.#requests).flatMap(([protocol, counts]) =>
      [...counts].map(([status, count]) => `{protocol="${protocol}",status="${status}"} ${count}`),
    );
    const families: readonly (readonly [name: string, help: string, samples: readonly string[]])[] = [
      ['confman_agent_age_seconds', 'Time since the cluster confirmed the served values', samplesOf(({ ageSeconds }) => ageSeconds)],
      [
        'confman_agent_state',
        'State of each namespace',
        samplesOf(
          () => 1,
          ({ state }) => `,state="${state}"`,
        ),
      ],
      ['confman_agent_candidate', 'Whether the candidate of a rollout is served', samplesOf(({ rollout }) => Number(rollout !== null))],
      ['confman_agent_waiters', 'Requests that wait for a change or a version', [` ${this.#served.waits.count}`]],
      ['confman_agent_requests_total', 'Responses by protocol and status', requests],
    ];
    const lines = families.flatMap(([name, help, samples]) => [
      `# HELP ${name} ${help}.`,
      `# TYPE ${name} ${name.endsWith('_total') ? 'counter' : 'gauge'}`,
      ...samples.map((sample) => name + sample),
    ]);
    return `${lines.join('\n')}\n`;
  }
}
