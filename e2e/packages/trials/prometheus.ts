/** A Prometheus that scrapes a cluster with the manual's job, and evaluates the shipped alert rules, with a second for each of their minutes. */
import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { stopProcess } from '../../../server/external-log/testing/stop-process.ts';
import type { RealCluster } from '../../cluster/cluster.ts';
import { rawRequest } from '../../cluster/http.ts';
import { printedBlock } from '../../cluster/init-cluster.ts';
import { freePorts } from '../../../testing/harness/ports.ts';
import { until } from '../../../testing/harness/until.ts';
import { DEPLOY } from '../manifests.ts';
import { prometheusProgram } from '../programs.ts';

export const PROGRAM = await prometheusProgram();
export const hasPrometheus = PROGRAM !== null;

interface Rule {
  readonly alert: string;
  readonly expr: string;
  readonly for: string;
}
const { groups } = parse(readFileSync(join(DEPLOY, 'prometheus', 'alerts.yaml'), 'utf8')) as {
  readonly groups: readonly { readonly name: string; readonly rules: readonly Rule[] }[];
};

const shortName = (alert: string): string => alert.replace(/^Confman/, '');
/** Names of the shipped alerts, without their common prefix. */
export const ALERTS = groups.flatMap(({ rules }) => rules.map(({ alert }) => shortName(alert)));

function shortened(duration: string): string {
  const [, count, unit] = /^(\d+)([mh])$/.exec(duration) ?? [];
  if (count === undefined) throw new Error(`${duration} is not a number of minutes or hours`);
  return count + (unit === 'h' ? 'm' : 's');
}

/** Thresholds stay as they are shipped. */
function quickened(rule: Rule): Rule {
  return { ...rule, for: shortened(rule.for), expr: rule.expr.replaceAll(/(?<=\[)\w+(?=\])/g, shortened) };
}

export type Labels = Readonly<Record<string, string>>;

/** The slowest alert needs two minutes, and a scrape that times out on a busy machine starts its `for` again. */
const WAIT_MS = 300_000;

export class Prometheus {
  readonly #child: ChildProcess;
  readonly #url: string;
  readonly #cluster: RealCluster;
  readonly #scrapeSeconds: number;

  private constructor(child: ChildProcess, url: string, cluster: RealCluster, scrapeSeconds: number) {
    this.#child = child;
    this.#url = url;
    this.#cluster = cluster;
    this.#scrapeSeconds = scrapeSeconds;
  }

  /** @param scrapeSeconds the interval, which is also the timeout of a scrape */
  static async start(cluster: RealCluster, key: string, scrapeSeconds: number): Promise<Prometheus> {
    const put = (name: string, content: unknown): string => {
      writeFileSync(join(cluster.folder, name), typeof content === 'string' ? content : JSON.stringify(content));
      return join(cluster.folder, name);
    };
    const {
      scrape_configs: [job],
    } = parse(printedBlock('operating/monitoring.md', 'scrape_configs:').replaceAll('/etc/prometheus', cluster.folder)) as {
      scrape_configs: [object];
    };
    const ca = cluster.nodes[0]?.spec.ca;
    put('confman-key', key);
    if (ca !== undefined) put('confman-ca.pem', ca);
    const config = put('prometheus.yaml', {
      global: { evaluation_interval: '500ms', scrape_interval: `${scrapeSeconds}s` },
      rule_files: [put('alerts.yaml', { groups: groups.map((group) => ({ ...group, rules: group.rules.map(quickened) })) })],
      scrape_configs: [
        {
          ...job,
          ...(ca === undefined ? { scheme: 'http', tls_config: {} } : {}),
          static_configs: [{ targets: cluster.nodes.map(({ url }) => new URL(url).host) }],
        },
      ],
    });
    const address = `127.0.0.1:${(await freePorts(1))[0]}`;
    const args = [`--config.file=${config}`, `--storage.tsdb.path=${join(cluster.folder, 'metrics')}`, `--web.listen-address=${address}`];
    const child = spawn(PROGRAM!, [...args, '--log.level=error'], { env: {} as NodeJS.ProcessEnv, stdio: ['ignore', 'ignore', 'inherit'] });
    return new Prometheus(child, `http://${address}`, cluster, scrapeSeconds);
  }

  async stop(): Promise<void> {
    await stopProcess(this.#child, 'SIGKILL');
  }

  /** Returns the labels of the series that an expression yields. */
  async #query(expr: string): Promise<readonly Labels[]> {
    const { json } = await rawRequest(`${this.#url}/api/v1/query?query=${encodeURIComponent(expr)}`);
    return (json['data'] as { result: readonly { metric: Labels }[] }).result.map(({ metric }) => metric);
  }

  /** Waits until an alert fires with these labels. */
  async fires(name: string, labels: Labels = {}): Promise<void> {
    const expected = Object.entries({ ...labels, alertname: `Confman${name}`, alertstate: 'firing' });
    const check = async (): Promise<boolean> => {
      const active = await this.#query('ALERTS');
      return (
        active.some((alert) => expected.every(([label, value]) => alert[label] === value)) ||
        Promise.reject(new Error(JSON.stringify(active)))
      );
    };
    await until(`${name} fires with ${JSON.stringify(labels)}`, check, WAIT_MS);
  }

  /**
   * Waits until none of these alerts has been pending or firing for two new scrapes. Every running node must have been scraped
   * meanwhile, because an alert also ends when its series cannot be read.
   */
  async clears(names: readonly string[]): Promise<void> {
    const rangeMs = 2_000 * this.#scrapeSeconds;
    const [range, startMs] = [`[${rangeMs}ms]`, performance.now()];
    const check = async (): Promise<boolean> => {
      if (performance.now() - startMs < rangeMs) return false;
      const found = await this.#query(`min_over_time(up${range}) == 1 or last_over_time(ALERTS${range}) or ALERTS`);
      const active = found.filter(({ alertname = '' }) => names.includes(shortName(alertname)));
      const scraped = found.filter(({ alertname }) => alertname === undefined).map(({ instance }) => instance);
      const unscraped = this.#cluster.nodes
        .filter(({ isRunning, url }) => isRunning && !scraped.includes(new URL(url).host))
        .map(({ id }) => id);
      return active.length + unscraped.length === 0 || Promise.reject(new Error(JSON.stringify({ active, unscraped })));
    };
    await until('the alerts clear', check, WAIT_MS);
  }
}
