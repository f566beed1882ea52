/** The stores of an external log, with a dump of their content as text. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { POSTGRES } from '../../scripts/stores.mjs';
import { programsOf } from '../../scripts/tools.mjs';
import { EtcdServer } from '../../server/external-log/testing/etcd-server.ts';
import { PostgresServer } from '../../server/external-log/testing/postgres-server.ts';

export interface Store {
  readonly url: string;
  dump(): Promise<string>;
  /** Fills the empty store from a dump. */
  load(dump: string): Promise<void>;
  remove(): Promise<void>;
}

async function startPostgres(): Promise<Store> {
  const server = await PostgresServer.start();
  const run = (program: string, args: readonly string[], input = ''): string =>
    execFileSync(join(programsOf(POSTGRES) ?? '', program), ['-d', server.adminConnection, ...args], {
      input,
      encoding: 'utf8',
      stdio: 'pipe',
    });
  return {
    url: server.url,
    // Settings and commands of psql differ between the versions of PostgreSQL.
    dump: async () => run('pg_dump', ['--inserts']).replaceAll(/^(?:--|SET |\\|$).*\n/gm, ''),
    load: async (dump) => void run('psql', ['-q', '-1', '-v', 'ON_ERROR_STOP=1', '-f', '-'], dump),
    remove: async () => server.remove(),
  };
}

async function startEtcd(): Promise<Store> {
  const server = await EtcdServer.start();
  const allKeys = { 1: 'confman/', 2: 'confman0' };
  return {
    url: server.url,
    dump: async () => {
      const pairs = (await server.admin('KV/Range', allKeys)).messages(2);
      return JSON.stringify(Object.fromEntries(pairs.map((pair) => [pair.text(1), pair.bytes(5).toString('hex')])), null, 1);
    },
    load: async (dump) => {
      for (const [key, value] of Object.entries(JSON.parse(dump) as Record<string, string>))
        await server.admin('KV/Put', { 1: key, 2: Buffer.from(value, 'hex') });
    },
    remove: async () => server.remove(),
  };
}

export const STORES = { postgres: startPostgres, etcd: startEtcd } as const;
