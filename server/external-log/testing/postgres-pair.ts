import { ensureLog } from './ensure-log.ts';
import { until } from '../../../testing/harness/until.ts';
import { PostgresServer } from './postgres-server.ts';
import type { StandbyStore } from './standby-store.ts';

/** Name that a copied standby gives to its primary. */
export const STANDBY = 'walreceiver';

/** With `synchronous`, a write waits until the standby has it. */
export type StandbyKind = 'synchronous' | 'asynchronous';

/** Two PostgreSQL servers, of which one takes over when the other is killed. */
export class PostgresPair implements StandbyStore {
  #primary: PostgresServer;
  #standby: PostgresServer;
  /** URL with both servers in the order of their creation. Either may be the primary. */
  readonly url: string;

  private constructor(primary: PostgresServer, standby: PostgresServer) {
    this.#primary = primary;
    this.#standby = standby;
    this.url = `${primary.url},${standby.url}`;
  }

  /** Starts both servers, and creates a log of this name. */
  static async start(kind: StandbyKind, clusterName: string): Promise<PostgresPair> {
    const settings = kind === 'synchronous' ? [`synchronous_standby_names=${STANDBY}`] : [];
    // Without a replication slot, a checkpoint could recycle WAL that a stopped standby needs.
    const primary = await PostgresServer.start({ settings: [...settings, 'wal_keep_size=128MB'] });
    try {
      const pair = new PostgresPair(primary, await PostgresServer.start({ follows: primary }));
      await ensureLog([primary.url], clusterName);
      return pair;
    } catch (error) {
      await primary.remove();
      throw error;
    }
  }

  get primary(): PostgresServer {
    return this.#primary;
  }

  get standby(): PostgresServer {
    return this.#standby;
  }

  /** Kills the primary, and promotes the standby after `downtime`. After that there is no standby until `restore`. */
  async failOver(downtime: () => Promise<unknown>): Promise<void> {
    await this.#primary.end('SIGKILL');
    await downtime();
    this.promote();
  }

  /** Promotes the standby, whatever has become of the primary. */
  promote(): void {
    this.#standby.promote();
    [this.#primary, this.#standby] = [this.#standby, this.#primary];
  }

  /** Makes the server that was killed the standby of the other one. */
  restore(): Promise<void> {
    return this.#standby.follow(this.#primary);
  }

  crash(): Promise<void> {
    return this.#primary.end('SIGKILL');
  }

  async boot(): Promise<void> {
    // Child processes of the killed primary end a little later. Until then it cannot start again.
    await until('the database starts again', async () => this.#primary.boot().then(() => true));
  }

  async pause(): Promise<void> {
    this.#primary.signal('SIGSTOP');
  }

  resume(): void {
    this.#primary.signal('SIGCONT');
  }

  async remove(): Promise<void> {
    await Promise.all([this.#primary.remove(), this.#standby.remove()]);
  }
}
