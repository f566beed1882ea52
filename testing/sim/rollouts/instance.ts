/** One process of a pod: the real `confman run`, `render`, `agent` or `client.subscribe`, and the simulated program that it drives. */
import { createClient } from '../../../lib/client/create-client.ts';
import { isConfmanError } from '../../../lib/client/errors.ts';
import type { Fetch } from '../../../lib/client/transport/fetch.ts';
import type { Snapshot } from '../../../lib/client/view/state.ts';
import type { Resolved } from '../../../lib/contract/schemas/entries.ts';
import { agent } from '../../../server/cli/commands/applications/agent/agent.ts';
import { render } from '../../../server/cli/commands/applications/render/render.ts';
import type { ProgramOptions } from '../../../server/cli/commands/applications/run/program.ts';
import { runProgram } from '../../../server/cli/commands/applications/run/run.ts';
import { type Connection, connect } from '../../../server/cli/connect.ts';
import type { Run } from '../../../server/cli/declaration.ts';
import { createOutputs } from '../../../server/cli/output.ts';
import { TEST_ADMIN_SECRET } from '../../../server/engine/testing/test-cluster.ts';
import type { Random } from '../random.ts';
import { ENDPOINTS } from './cluster.ts';
import type { Link, Network } from './network.ts';
import { type Pod, Program, type ProgramListener, type Values } from './program.ts';
import { KEYS, SOURCE, type Service, describe, follows, hostOf, keysOf } from './scenario.ts';
import { type Handler, type Headers, type Reply, collect } from './system/http.ts';
import { Process, kernel } from './system/kernel.ts';
import { type Child, containers } from './system/modules.ts';

export type AcceptedReport = Readonly<Record<'namespace' | 'rollout', string>>;

export interface InstanceListener extends ProgramListener {
  /** A node has responded to its request for a permit, which was sent at `sentMs`. */
  readonly onPermit: (program: Program, status: string, state: string, sentMs: number) => void;
  /** It has reported that the values with which it was serving work. */
  readonly onWorked: (program: Program, values: Values) => void;
  /** It reports that it works with the candidate of a rollout. */
  readonly onAccepted: (program: Program, report: AcceptedReport) => void;
  /** Its agent has responded to a read without a requirement. */
  readonly onRead: (instance: Instance, reply: Reply, values: Values) => void;
}

const ALL_KEYS = [...new Set(Object.keys(KEYS).flatMap(keysOf))].toSorted();
/** Pause before an application beside an agent or `render` is started again. */
const RESTART_MS = 8000;
/** Time from SIGUSR2 to SIGTERM. */
const DRAIN_MS = 15_000;
const TEMPLATE = '/values.liquid';
const FILE = '/values.json';
const CRASH = new Error('the values do not work');

/** Keeps the known keys, in one order. */
function valuesOf(valueOf: (key: string) => string | undefined): Values {
  return Object.fromEntries(ALL_KEYS.flatMap((key) => [valueOf(key) ?? []].flat().map((value) => [key, value])));
}

function templateOf(service: Service): string {
  const keys = [...ALL_KEYS, 'host'].filter((key) => follows(service, key));
  return `{ ${keys.map((key) => `{% if config.${key} %}"${key}": "{{ config.${key} }}", {% endif %}`).join('')}"": "" }`;
}

/** As the guides require, it covers the time until a reload takes effect, and without a health check the start and an early crash. */
export function minUptimeMs({ checked, reloadMs, startMs, minUptimeMs: chosenMs }: Service): number {
  return chosenMs ?? (checked ? reloadMs + 2000 : startMs + 4000);
}

/** What a command of the CLI gets besides its arguments. The caller closes `connections`. */
export function commandOf(
  options: Run['options'],
  endpoints: readonly string[],
  interrupted: AbortSignal,
  onText: (stream: 'out' | 'err', text: string) => void,
): Run & { readonly connections: readonly Connection[] } {
  const connections: Connection[] = [];
  const to = (stream: 'out' | 'err') => ({ isTerminal: false, columns: 80, write: async (text: unknown) => onText(stream, String(text)) });
  const stdin = { isTerminal: false, readAll: async () => new Uint8Array(), readLine: async () => null };
  const io = {
    env: { XDG_STATE_HOME: '/state' },
    cwd: '/',
    programs: '/',
    interrupted,
    stdin,
    ...createOutputs({ stdout: to('out'), stderr: to('err') }, {}),
  };
  return {
    io,
    flags: { endpoint: endpoints.join(), key: TEST_ADMIN_SECRET },
    kind: 'text',
    options,
    publishing: { kind: 'direct' },
    explicit: (name) => options[name] !== undefined,
    connections,
    async connect() {
      const connection = await connect(this);
      connections.push(connection);
      return connection;
    },
  };
}

export class Instance implements Link {
  readonly process: Process;
  readonly program: Program;
  cutUntilMs = 0;
  readonly #service: Service;
  /** The namespace in which its program finds all keys. */
  readonly #namespace: string;
  readonly #listener: InstanceListener;
  readonly #fetch: Fetch;
  readonly #endpoints: readonly string[];
  readonly #interrupted = new AbortController();
  readonly #onExit: () => void;
  #agent: Handler | null = null;
  /** What the application has last read from its agent. */
  #fetched: Values | null = null;

  constructor(pod: Pod, random: Random, network: Network, listener: InstanceListener, onExit: () => void) {
    this.process = new Process(random, pod.disk);
    this.program = new Program(pod, listener);
    this.#service = pod.service;
    this.#namespace = pod.service.hosts === 'inheriting' ? hostOf(pod.service, pod.number) : pod.service.namespace;
    this.#listener = listener;
    this.#onExit = onExit;
    this.#endpoints = random.shuffle(ENDPOINTS);
    this.#fetch = this.#observedFetch(network.fetchOf(this));
    pod.disk.set(TEMPLATE, templateOf(pod.service)).delete(FILE);
    containers.set(this.process, {
      fetch: this.#fetch,
      check: () => this.program.check(),
      reload: () => this.#reload(),
      spawn: (options) => this.#spawn(options),
      listen: (handler) => {
        this.#agent = handler;
        void (pod.service.readsKeys === true ? this.#pollKeys() : this.#poll());
      },
    });
    this.#schedule(0, () => {
      this.#main().then(
        (status) => this.#exit(`exits with ${status}`),
        (error: unknown) => kernel().fail(error),
      );
    });
  }

  terminate(): void {
    if (this.program.isLeaving) return;
    this.#log('gets SIGTERM');
    [this.program.isLeaving, this.program.pod.leftMs] = [true, kernel().nowMs];
    const { drains = false } = this.#service;
    if (drains) this.#schedule(0, () => this.#signal('SIGUSR2'));
    this.#schedule(drains ? DRAIN_MS : 0, () => {
      this.#interrupted.abort('SIGTERM');
      this.#signal('SIGTERM');
    });
    kernel().after(30_000, kernel().world, () => this.kill());
  }

  kill(): void {
    if (!this.process.alive) return;
    this.program.pod.troubleMs = kernel().nowMs;
    this.#exit('is killed');
  }

  /** What a liveness probe does. Beside an agent or `render`, it restarts only the application. */
  endProgram(signal: 'SIGTERM' | 'SIGKILL'): void {
    this.#log('fails its liveness probe');
    if (['agent', 'render'].includes(this.#service.driver)) this.#restartApplication();
    else if (signal === 'SIGTERM') this.terminate();
    else this.kill();
  }

  /** Sends a request to its agent. */
  requestAgent(method: string, path: string, headers: Headers, onReply: (reply: Reply) => void): void {
    const handler = this.#agent;
    const request = {
      method,
      url: `/api/v1/namespaces/${encodeURIComponent(this.#namespace)}${path}`,
      headers: { ...headers, host: 'localhost' },
    };
    if (handler !== null) this.#schedule(1, () => void collect(handler, request).then(onReply));
  }

  #schedule(ms: number, run: () => void): void {
    kernel().after(ms, this.process, run);
  }

  #signal(name: NodeJS.Signals): void {
    for (const listener of this.process.signals.get(name) ?? []) listener(name);
  }

  #log(text: string): void {
    kernel().log(this.program.pod.name, text);
  }

  #exit(how: string): void {
    if (!this.process.alive) return;
    this.#log(how);
    this.program.isLeaving = true;
    this.program.stop();
    this.process.end();
    this.#onExit();
  }

  /** Wraps `fetch` so that the checks see the instance's reports and the cluster's responses about permits. */
  #observedFetch(fetch: Fetch): Fetch {
    let logged = '';
    return async (url, init) => {
      const sentMs = kernel().nowMs;
      const { isServing, values: served } = this.program;
      if (isServing && served !== null && /"status":"(?:healthy|proven)"/.test(init.body ?? ''))
        this.#listener.onWorked(this.program, served);
      if (url.endsWith('/permits') && init.body?.includes('"stopped"') === true) this.program.hasReportedExit = true;
      if (url.endsWith('/readers') && init.body?.includes('"accepted"') === true)
        this.#listener.onAccepted(this.program, JSON.parse(init.body) as AcceptedReport);
      const response = await fetch(url, init);
      if (!url.endsWith('/permits') || response.status !== 200) return response;
      const text = await response.text();
      const { state } = JSON.parse(text) as { readonly state: string };
      const { status, values } = JSON.parse(init.body ?? '') as { readonly status: string; readonly values: string };
      const line = `permit: ${status} ${values} -> ${state}`;
      if (line !== logged) this.#log(line);
      logged = line;
      this.#listener.onPermit(this.program, status, state, sentMs);
      return { ...response, body: null, text: async () => text };
    };
  }

  async #main(): Promise<number> {
    const { driver } = this.#service;
    if (driver === 'run') return runProgram(this.#command(), ['server']).catch((error: unknown) => this.#failedStart(error));
    if (driver === 'render') return render(this.#command(), [`${TEMPLATE}:${FILE}`]).catch((error: unknown) => this.#failedStart(error));
    return driver === 'agent' ? agent(this.#command(), []).catch((error: unknown) => this.#failedStart(error)) : this.#subscribe();
  }

  /** Only a shutdown may keep a command from starting. */
  #failedStart(error: unknown): number {
    if (!this.program.isLeaving) throw error;
    return 1;
  }

  #command(): Run {
    const { name, driver, checked, fallback, ignores, startupTimeoutMs, hosts, listsSource, splayMs = 0, signals } = this.#service;
    const host = hosts === 'listed' ? [hostOf(this.#service, this.program.pod.number)] : [];
    const options = {
      namespace: [...(listsSource === true ? [SOURCE] : []), this.#namespace, ...host],
      own: listsSource,
      splay: `${splayMs}ms`,
      ...(signals === true && { signal: 'HUP', template: [`${TEMPLATE}:${FILE}`] }),
      reloadUrl: driver === 'render' ? 'http://program.invalid/reload' : undefined,
      name: this.program.pod.name,
      service: name,
      fallback,
      minUptime: `${minUptimeMs(this.#service)}ms`,
      only: ignores === null ? undefined : ALL_KEYS.filter((key) => key !== ignores),
      healthHttp: checked ? 'http://program.invalid/health' : undefined,
      startupTimeout: startupTimeoutMs === null ? undefined : `${startupTimeoutMs}ms`,
    };
    return commandOf(options, this.#endpoints, this.#interrupted.signal, (_, text) => this.#log(text.trim()));
  }

  /** The values in the rendered file, and the others from `variableOf`. */
  #withFile(variableOf: (key: string) => string | undefined): Values {
    const rendered = JSON.parse(this.process.disk.get(FILE) ?? '{}') as Values;
    return valuesOf((key) => rendered[key] ?? variableOf(key));
  }

  #reload(): void {
    const { program } = this;
    const isChild = this.#service.driver === 'run';
    const values = this.#withFile((key) => (isChild ? program.values?.[key] : undefined));
    if (!isChild) this.#switchTo(values, () => this.#afterCrash());
    else if (!program.isStopped) program.reload(values);
  }

  /** The program of `run`. */
  #spawn({ env, onEnd }: ProgramOptions): Child {
    const { program } = this;
    let end: ProgramOptions['onEnd'] = () => undefined;
    const exited = new Promise<void>((resolve) => {
      end = (status, by) => {
        end = () => undefined;
        this.#schedule(20, () => resolve(onEnd(status, by)));
      };
    });
    program.start(
      this.#withFile((key) => env[key.toUpperCase()]),
      () => (this.#service.diesWithProgram === true ? this.kill() : end(1, null)),
    );
    const signal = (name: NodeJS.Signals): void => {
      if (program.isLeaving) program.stop();
      else if (!program.isStopped) program.interrupt();
      end(143, name);
    };
    return { signal, exited };
  }

  /** The application behind an agent has a watcher that reads its values, and reloads or restarts it a while later. */
  async #poll(): Promise<void> {
    const { pollMs } = this.#service;
    for (let etag = '"none"'; ; await kernel().sleep(pollMs)) {
      const headers = { 'if-none-match': etag, ...(pollMs === 0 ? { prefer: 'wait=55' } : {}) };
      const reply = await new Promise<Reply>((resolve) => this.requestAgent('GET', '/resolved?format=entries', headers, resolve));
      if (reply.status !== 200 && reply.status !== 304) await kernel().sleep(1000);
      if (reply.status !== 200) continue;
      const { entries } = JSON.parse(reply.body.toString()) as Resolved;
      const values = valuesOf((key) => entries.find((entry) => entry.key === key)?.value ?? undefined);
      etag = reply.headers['etag'] ?? '';
      this.#listener.onRead(this, reply, values);
      this.#onFetched(values);
    }
  }

  async #pollKeys(): Promise<void> {
    const read = async (key: string): Promise<Reply> =>
      new Promise((resolve) => this.requestAgent('GET', `/config/${key}`, { accept: 'text/plain' }, resolve));
    for (; ; await kernel().sleep(this.#fetched === null ? 1000 : this.#service.pollMs)) {
      const replies = await Promise.all(ALL_KEYS.map(read));
      const texts = replies.map(({ status, body }) => (status === 200 ? body.toString() : undefined));
      if (replies.every(({ status }) => status < 500)) this.#onFetched(valuesOf((key) => texts[ALL_KEYS.indexOf(key)]));
    }
  }

  #onFetched(values: Values): void {
    if (describe(values) === describe(this.#fetched ?? {})) return;
    this.#schedule(this.#fetched === null ? 0 : this.#service.reloadMs, () => this.#switchTo(values, () => this.#afterCrash()));
    this.#fetched = values;
  }

  #afterCrash(): void {
    this.#schedule(RESTART_MS, () => void (this.program.isStopped && this.#restartApplication()));
  }

  #restartApplication(): void {
    const { program } = this;
    if (program.isLeaving || program.values === null) return;
    program.stop();
    program.start(program.values, () => this.#afterCrash());
  }

  #switchTo(values: Values, onCrash: () => void): void {
    const { program } = this;
    const { driver, drains, restarts } = this.#service;
    // An application outlasts `render`, and the drain of its agent.
    if (program.isLeaving && driver !== 'render' && drains !== true) return;
    if (!program.isStopped && !restarts) return program.reload(values);
    if (!program.isStopped) program.interrupt();
    program.start(values, onCrash);
  }

  /** A program with the client library. `apply` returns once it has started with the values, and throws if they crash it at once. */
  async #subscribe(): Promise<number> {
    const { program } = this;
    const { name, fallback, startMs, restarts, startupTimeoutMs } = this.#service;
    const headers = { 'x-confman-client': program.pod.name };
    const client = createClient({ endpoints: this.#endpoints, key: TEST_ADMIN_SECRET, fetch: this.#fetch, headers });
    const { signal } = this.#interrupted;
    const apply = async ({ entries }: Snapshot): Promise<void> => {
      const values = valuesOf((key) => entries.get(key)?.value);
      if (!program.isStopped && describe(values) === describe(program.values ?? {})) return;
      const takesMs = restarts || program.isStopped ? startMs : 0;
      this.#switchTo(values, () => void (program.pod.isCrashing === true && this.#exit('exits with 1')));
      await kernel().sleep(takesMs + 1);
      if (program.isStopped && !program.isLeaving) throw CRASH;
    };
    const healthy = async (): Promise<boolean> => {
      // A check that begins in the same turn as the next `apply` is discarded, so it must not count as seen.
      await Promise.resolve();
      const result = program.check();
      return result === 'hangs' ? new Promise(() => undefined) : result === 200;
    };
    const options = { service: name, apply, healthy, fallback, startupTimeoutMs: startupTimeoutMs ?? undefined };
    const ended = new Promise<null>((resolve) => signal.addEventListener('abort', () => resolve(null)));
    const view = await Promise.race([ended, client.subscribe(this.#namespace, options)]).catch((error: unknown) => {
      if (error !== CRASH && !(isConfmanError(error) && error.retryable)) throw error;
      return null;
    });
    if (view === null) return 1;
    await ended;
    await view.leave();
    view.close();
    program.stop();
    // Node.js exits once its last requests have ended.
    await kernel().sleep(3000);
    return 0;
  }
}
