/** The kinds of log that the tests run on, and dumps of the external ones. */
import { gunzipSync } from 'node:zlib';
import { EtcdServer, hasEtcd } from '../../server/external-log/testing/etcd-server.ts';
import { hasPostgres, PostgresServer } from '../../server/external-log/testing/postgres-server.ts';

export interface Store {
  readonly url: string;
  /** Every row or key by its name, with the parts of snapshots decompressed. */
  dump(): Promise<readonly (readonly [string, Buffer])[]>;
  remove(): Promise<void>;
}

export interface LogKind {
  readonly title: string;
  readonly isInstalled: boolean;
  readonly startStore?: () => Promise<Store>;
}

async function startPostgres(): Promise<Store> {
  const server = await PostgresServer.start();
  const rowsOf = (table: string): readonly (readonly [string, Buffer])[] => {
    const rows = server.sql(`SELECT row_to_json(t) FROM ${table} t`).split('\n').filter(Boolean);
    return rows.map((row) => {
      const { body } = JSON.parse(row) as { readonly body?: string };
      const bytes = body === undefined ? Buffer.from(row) : Buffer.from(body.slice(2), 'hex');
      return [table, table === 'confman_snapshot_part' ? gunzipSync(bytes) : bytes];
    });
  };
  return {
    url: server.url,
    dump: async () => server.sql("SELECT tablename FROM pg_tables WHERE tableowner = 'confman'").split('\n').flatMap(rowsOf),
    remove: async () => server.remove(),
  };
}

async function startEtcd(): Promise<Store> {
  const server = await EtcdServer.start();
  return {
    url: server.url,
    dump: async () =>
      (await server.admin('KV/Range', { 1: 'confman/', 2: 'confman0' }))
        .messages(2)
        .map((pair) => [pair.text(1), pair.text(1).includes('/s/') ? gunzipSync(pair.bytes(5)) : pair.bytes(5)]),
    remove: async () => server.remove(),
  };
}

export const RAFT: LogKind = { title: 'with embedded Raft', isInstalled: true };

export const POSTGRES: LogKind = {
  title: 'with a PostgreSQL (apt-get install postgresql)',
  isInstalled: hasPostgres,
  startStore: startPostgres,
};
export const ETCD: LogKind = { title: 'with an etcd (apt-get install etcd-server)', isInstalled: hasEtcd, startStore: startEtcd };

export const LOGS: readonly LogKind[] = [RAFT, POSTGRES, ETCD];
