import { until } from '../../../testing/harness/until.ts';
import { ensureLog } from './ensure-log.ts';
import { EtcdServer } from './etcd-server.ts';
import type { StandbyStore } from './standby-store.ts';

/** An etcd cluster of three members, which elect a new leader by themselves. */
export class EtcdMembers implements StandbyStore {
  readonly #servers: readonly EtcdServer[];
  /** Member that was killed or paused last. */
  #victim: EtcdServer | null = null;

  private constructor(servers: readonly EtcdServer[]) {
    this.#servers = servers;
  }

  /** Starts the members, and creates a log of this name. */
  static async start(clusterName: string): Promise<EtcdMembers> {
    const flags = { 'auto-compaction-mode': 'periodic', 'auto-compaction-retention': '10m' };
    const members = new EtcdMembers(await EtcdServer.startCluster(3, { flags }));
    try {
      await ensureLog(
        members.#servers.map(({ url }) => url),
        clusterName,
      );
      return members;
    } catch (error) {
      await members.remove();
      throw error;
    }
  }

  get url(): string {
    return this.#servers.map(({ url }) => url).join(',');
  }

  /**
   * Resolves when another member leads than the one that was killed or paused, and a member serves linearizable reads. etcd 3.4.16 can drop
   * a read index request in an election, and then blocks them until its request timeout.
   */
  async elected(): Promise<void> {
    await this.#leader(this.#victim);
    const survivors = this.#servers.filter((server) => server !== this.#victim);
    await Promise.any(survivors.map(async (server) => until('etcd serves reads', async () => server.admin('KV/Range', { 1: 'any' }))));
  }

  async #leader(except: EtcdServer | null = null): Promise<EtcdServer> {
    return until('etcd has a leader', async () => {
      const leads = await Promise.all(this.#servers.map(async (server) => server !== except && server.leads()));
      return this.#servers[leads.indexOf(true)] ?? null;
    });
  }

  async failOver(downtime: () => Promise<unknown>): Promise<void> {
    this.#victim = await this.#leader();
    await this.#victim.end('SIGKILL');
    await downtime();
  }

  async restore(): Promise<void> {
    await this.#victim?.boot();
  }

  async crash(): Promise<void> {
    await Promise.all(this.#servers.map(async (server) => server.end('SIGKILL')));
  }

  async boot(): Promise<void> {
    await Promise.all(this.#servers.map(async (server) => server.boot()));
  }

  async pause(): Promise<void> {
    this.#victim = await this.#leader();
    this.#victim.signal('SIGSTOP');
  }

  resume(): void {
    this.#victim?.signal('SIGCONT');
  }

  async remove(): Promise<void> {
    this.resume();
    await Promise.all(this.#servers.map(async (server) => server.remove()));
  }
}
