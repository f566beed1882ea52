/** A leader and a follower with the real API, jobs and state. Their log is the test cluster's; Raft has a simulation of its own. */
import { pino } from 'pino';
import { must } from '../../../lib/kernel/assert.ts';
import { TestCluster } from '../../../server/engine/testing/test-cluster.ts';
import { createApi } from '../../../server/features/create-api.ts';
import { TEST_SETTINGS } from '../../../server/features/testing/test-api.ts';
import { SYSTEM_SOURCES } from '../../../server/services/settings.ts';
import type { Disturbance } from './scenario.ts';
import type { App } from './system/fastify.ts';
import type { Handler, Response } from './system/http.ts';
import { Process, kernel } from './system/kernel.ts';

/** The test cluster needs no majority, and every node makes a run slower. */
const NODES = ['n1', 'n2'];
export const ENDPOINTS = NODES.map((node) => `http://${node}.invalid`);

interface Node {
  readonly app: App;
  readonly open: Set<Response>;
}

export class Cluster {
  readonly log = new TestCluster({ nodes: NODES });
  /** Nodes call each other directly, so they share a process. */
  readonly process = new Process(kernel().world.random.fork('cluster'));
  /** When the present leader took over from another. */
  electedMs = -Infinity;
  readonly #nodes = new Map<string, Node>();
  /** One node at a time is faulty. */
  #isFaulty = false;

  constructor() {
    kernel().after(0, this.process, () => NODES.forEach((node) => this.#start(node)));
  }

  /** @returns null if the node is down */
  handlerOf(node: string): Handler | null {
    const running = this.#nodes.get(node);
    if (running === undefined) return null;
    return (request, response) => {
      running.open.add(response.once('close', () => running.open.delete(response)));
      running.app.handle(request, response);
    };
  }

  disturb({ type, node: at, forMs }: Exclude<Disturbance, { type: 'loss' }>): void {
    const { log } = this;
    const node = must(NODES[at], 'the node exists');
    const engine = log.engine(node);
    if (this.#isFaulty) return;
    this.#isFaulty = true;
    if (type === 'election' || log.leader === node) this.elect(type === 'election' ? node : NODES[1 - at], Math.min(forMs, 2000));
    if (type === 'node-restart') this.#stop(node);
    if (type === 'node-restart' || type === 'node-cut') log.partitioned.add(node);
    if (type === 'node-cut') engine.contactMs = 1000;
    if (type !== 'election') engine.pauseApply(true);
    kernel().after(forMs, this.process, () => {
      this.#isFaulty = false;
      log.partitioned.delete(node);
      engine.contactMs = 0;
      engine.pauseApply(false);
      if (type === 'node-restart') this.#start(node);
    });
  }

  /** Leaves the cluster without a leader for a while. */
  elect(node: string | undefined, afterMs: number): void {
    const { log } = this;
    log.leader = null;
    kernel().after(afterMs, this.process, () => {
      log.leader = node ?? null;
      this.electedMs = kernel().nowMs;
      log.newTerm();
      for (const engine of log.engines) engine.leaderChanged();
      kernel().log('cluster', `${node} leads`);
    });
  }

  #start(node: string): void {
    const engine = this.log.engine(node);
    const api = createApi({
      engine,
      settings: { ...TEST_SETTINGS, prometheus: { url: 'http://prometheus.invalid', tokenFile: null, caFile: null, tenant: null } },
      sessionSecret: 'a secret of the simulated cluster',
      logger: pino({ level: 'warn', base: null, timestamp: false }, { write: (line) => this.#onLogLine(node, line) }),
      version: '0.0.0-test',
      sources: { ...SYSTEM_SOURCES, randomBytes: (count) => Buffer.from(crypto.getRandomValues(new Uint8Array(count))) },
      runsJobs: true,
    });
    const app = api as unknown as App;
    engine.serveRelays(api.relay);
    app.ready();
    this.#nodes.set(node, { app, open: new Set() });
  }

  #stop(node: string): void {
    const running = this.#nodes.get(node);
    this.#nodes.delete(node);
    for (const response of running?.open ?? []) response.destroy();
    running?.app.close();
  }

  #onLogLine(node: string, line: string): void {
    const { level, msg } = JSON.parse(line) as { readonly level: number; readonly msg: string };
    kernel().log(node, msg);
    if (level >= 50 || /InvariantError|TypeError/.test(line)) kernel().fail(`error: ${node} logs ${line}`);
  }
}
