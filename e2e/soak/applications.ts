/** The processes that follow the configuration during a soak: subscribers and agents. */
import { type ChildProcess, fork, spawn } from 'node:child_process';
import { join } from 'node:path';
import { namespacePath } from '../../lib/contract/api-paths.ts';
import { must } from '../../lib/kernel/assert.ts';
import { until } from '../../testing/harness/until.ts';
import { type RawResponse, rawRequest } from '../cluster/http.ts';
import { CLI } from '../rollouts/fleet.ts';
import { CONSUMER, COUNTER, RELEASE_KEYS } from './layout.ts';
import type { CounterWrite, Survey } from './subscribers.ts';

const AGENTS = 2;
/** One for the consumer, and one for its source. */
const STREAMS_PER_INSTANCE = 2;

export class Applications {
  readonly #agents: { readonly child: ChildProcess; log: string }[] = [];
  readonly #agentUrls: string[] = [];
  readonly #subscribers: ChildProcess[] = [];
  readonly #surveys = new Map<string, Survey>();
  #agentTokenFailure: string | null = null;

  async start(variables: Readonly<Record<string, string>>): Promise<void> {
    const env = variables as NodeJS.ProcessEnv;
    // Instances have their own process, so that the reconnections of the others do not delay their reports.
    for (const kind of ['instances', 'readers']) {
      const child = fork(join(import.meta.dirname, 'subscribers.ts'), [kind], { env });
      this.#subscribers.push(child.on('message', (survey: Survey) => this.#surveys.set(kind, survey)));
    }
    for (let at = 0; at < AGENTS; at++) {
      const flags = ['-n', CONSUMER, '--service', 'agent', '--name', `agent-${at}`, '--listen', '127.0.0.1:0', '--min-uptime', '1s'];
      // The first agent prefers the last node, which is the read replica if there is one.
      const endpoints = (variables['CONFMAN_ENDPOINT'] ?? '').split(',');
      const own = {
        HOME: join(variables['HOME'] ?? '', `agent-${at}`),
        CONFMAN_ENDPOINT: (at === 0 ? endpoints.toReversed() : endpoints).join(),
      };
      const child = spawn(process.execPath, [CLI, 'agent', ...flags], { env: { ...env, ...own }, stdio: ['ignore', 'ignore', 'pipe'] });
      const agent = { child, log: '' };
      child.stderr.on('data', (chunk: Buffer) => (agent.log += chunk.toString()));
      this.#agents.push(agent);
      this.#agentUrls.push(await until('the agent listens', () => must(/agent listening on (\S+)/.exec(agent.log)?.[1], agent.log)));
    }
    await until('all have subscribed', () => this.#surveys.size === this.#subscribers.length, 600_000);
  }

  stop(): void {
    for (const child of [...this.#subscribers, ...this.#agents.map((agent) => agent.child)]) child.kill('SIGKILL');
  }

  get hasStaleInstances(): boolean {
    return this.#surveys.get('instances')?.stale !== 0;
  }

  get retriesPerStream(): number {
    const { retries, total } = must(this.#surveys.get('instances'), 'the instances have subscribed');
    return retries / total / STREAMS_PER_INSTANCE;
  }

  get agentLogs(): readonly string[] {
    return this.#agents.map(({ log }) => log);
  }

  /** The process of the instances, and that of the other subscribers. */
  get subscriberPids(): readonly number[] {
    return this.#subscribers.flatMap(({ pid }) => pid ?? []);
  }

  get agentPids(): readonly number[] {
    return this.#agents.flatMap(({ child }) => child.pid ?? []);
  }

  /** Describes subscribers and agents together. Reading the agents also lets them accept a candidate. */
  async survey(): Promise<Survey> {
    if (this.#subscribers.some(({ connected }) => !connected)) throw new Error('a process of subscribers has ended');
    const parts = [...(await this.#readAgents()).map(surveyOfAgent), ...this.#surveys.values()];
    const sum = (name: 'total' | 'stale' | 'tokenReads' | 'retries'): number => parts.reduce((all, part) => all + part[name], 0);
    return {
      total: sum('total'),
      stale: sum('stale'),
      tokenReads: sum('tokenReads'),
      tokenFailure: parts.find(({ tokenFailure }) => tokenFailure !== null)?.tokenFailure ?? this.#agentTokenFailure,
      retries: sum('retries'),
      lowestCounter: Math.min(...parts.map(({ lowestCounter }) => lowestCounter)),
      releases: [...new Set(parts.flatMap(({ releases }) => releases))],
      violations: parts.flatMap(({ violations }) => violations),
    };
  }

  /** Has some subscribers and the agents read with the token of a write. They have to show it, or say that they cannot. */
  async readAt(write: CounterWrite): Promise<void> {
    for (const child of this.#subscribers) child.send(write);
    if (write.namespace !== CONSUMER) return;
    for (const { status, json, text } of await this.#readAgents({ 'x-confman-min-version': write.token }))
      if (status === 503) this.#agentTokenFailure ??= `${new Date().toISOString()}, an agent at ${write.token}: ${text}`;
      else if (!(Number(json[COUNTER]) >= write.counter))
        throw new Error(`an agent at ${write.token} lacks the counter ${write.counter}: ${status} ${text}`);
  }

  async #readAgents(headers: Readonly<Record<string, string>> = {}): Promise<readonly RawResponse[]> {
    const path = `${namespacePath(CONSUMER)}/resolved?format=json&plain=true`;
    return Promise.all(this.#agentUrls.map(async (url) => rawRequest(`${url}${path}`, { headers })));
  }
}

function surveyOfAgent({ status, text, headers, json }: RawResponse): Survey {
  if (status !== 200) throw new Error(`an agent responds with ${status} ${text}`);
  return {
    total: 1,
    stale: Number(headers['x-confman-replica']?.includes('stale=?1') === true),
    tokenReads: 0,
    tokenFailure: null,
    retries: 0,
    lowestCounter: Number(json[COUNTER]),
    releases: RELEASE_KEYS.map(([, key]) => String(json[key])),
    violations: [],
  };
}
