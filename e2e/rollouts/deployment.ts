/** Pods that follow the namespace of a fleet. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '../../lib/kernel/assert.ts';
import type { RealCluster } from '../cluster/cluster.ts';
import { freePorts } from '../../testing/harness/ports.ts';
import { until, untilSettled } from '../../testing/harness/until.ts';
import { CLI, Fleet } from './fleet.ts';
import { get, Pod } from './pod.ts';

const SERVER = join(import.meta.dirname, 'server.mjs');
export const HTTP_PROBE = ['--health-http', 'http://127.0.0.1:$PORT/'];

interface ServiceOptions {
  /** Flags of `run`; an HTTP probe by default. */
  readonly flags?: readonly string[];
  /** Whether the supervisor probes the liveness endpoint of `run`, which needs a health check, or else the program itself. */
  readonly liveness?: boolean | 'program';
  readonly env?: Readonly<Record<string, string>>;
}

export class Deployment {
  readonly fleet: Fleet;
  readonly pods: Pod[] = [];

  constructor(fleet: Fleet) {
    this.fleet = fleet;
  }

  /** @param onEnd registers the cleanup */
  static async open(cluster: RealCluster, onEnd: (stop: () => Promise<void>) => void): Promise<Deployment> {
    const deployment = new Deployment(await Fleet.open(cluster, onEnd));
    onEnd(async () => void (await Promise.all(deployment.pods.map(async (pod) => pod.delete()))));
    return deployment;
  }

  /** Starts servers under `run`. */
  async launch(count: number, { flags = HTTP_PROBE, liveness = true, env }: ServiceOptions = {}): Promise<readonly Pod[]> {
    const { namespace, folder } = this.fleet;
    const ports = await freePorts(2 * count);
    const pods = Array.from({ length: count }, (_, at) => {
      const [port, livenessPort] = ports.slice(2 * at);
      const name = ['--service', 'web', '--name', `web-${this.pods.length + at}`];
      const own = [...name, '--min-uptime', '1s', ...(liveness === true ? ['--liveness', `127.0.0.1:${livenessPort}`] : []), ...flags];
      const cwd = mkdtempSync(join(folder, 'pod-'));
      return new Pod({
        args: [CLI, 'run', '-n', namespace, ...own, '--', process.execPath, SERVER],
        cwd,
        env: { ...this.fleet.env, HOME: cwd, PORT: String(port), ...env },
        url: `http://127.0.0.1:${port}/`,
        livenessUrl: liveness === false ? null : `http://127.0.0.1:${liveness === true ? livenessPort : port}/`,
      });
    });
    this.pods.push(...pods);
    return pods;
  }

  /** Starts servers, and waits until they serve, are connected, and have confirmed their values. */
  async add(count: number, options: ServiceOptions = {}): Promise<readonly Pod[]> {
    const pods = await this.launch(count, options);
    await this.serve('good');
    await this.fleet.confirmed(this.pods.length);
    await until('all have started', () => pods.every(({ hasStarted }) => hasStarted));
    return pods;
  }

  /** Waits until all servers respond with a value. */
  async serve(value: string): Promise<void> {
    const { pods } = this;
    await untilSettled(`all serve ${value}`, async () => {
      const served = await Promise.all(pods.map(async ({ spec }) => get(spec.url)));
      if (served.some((one) => one !== value)) throw new Error(pods.map(({ stderr }, at) => `${served[at]}: ${stderr}`).join('\n'));
      return true;
    });
  }

  /** The pods whose program has ever had a value. */
  reachedBy(value: string): readonly Pod[] {
    return this.pods.filter(({ values }) => values.includes(value));
  }

  /** Starts a rollout, and waits until its canary has accepted. */
  async canaryOf(value: string): Promise<Pod> {
    await this.fleet.start(value, { bake: 'manual' });
    await this.fleet.until(({ counts }) => counts.accepted === 1);
    return must(this.reachedBy(value)[0], 'an instance has the value');
  }
}

/** Crashes a server that has the value `crash-later`. */
export async function trigger({ spec }: Pod): Promise<void> {
  await get(`${spec.url}trigger`);
}

/** Sets whether a server responds with 500, whatever its values are. */
export function setFailing({ spec }: Pod, isFailing: boolean): void {
  if (isFailing) writeFileSync(join(spec.cwd, 'fails'), '');
  else rmSync(join(spec.cwd, 'fails'));
}
