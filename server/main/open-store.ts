import type { NodeSettings } from '../libraries/config/node-settings.ts';
import { rotatingSecret } from '../libraries/config/rotating-secret.ts';
import type { ManagedLog } from '../external-log/types.ts';

/** Settings that tell where the log is. */
export type StoreSettings = Pick<NodeSettings, 'log' | 'logPassword' | 'logPasswordFile' | 'clusterName'> & { readonly insecure?: boolean };

/** Connects to the store that keeps the log. Its driver is loaded only here. */
export async function openStore({
  log: urls,
  logPassword,
  logPasswordFile,
  clusterName: name,
  insecure,
}: StoreSettings): Promise<ManagedLog> {
  const password = rotatingSecret(logPassword, logPasswordFile);
  const isEtcd = urls.every((url) => /^etcds?:/.test(url));
  if (isEtcd) {
    const { EtcdLog } = await import('../external-log/etcd/etcd-log.ts');
    return new EtcdLog({ urls, password, name, wallMs: () => Date.now() });
  }
  const { PostgresLog } = await import('../external-log/postgres/postgres-log.ts');
  return new PostgresLog({ urls, password, name, insecure, applicationName: 'confman', env: process.env });
}

/** Connects to the store for the time of `work`. */
export async function withStore<T>(settings: StoreSettings, work: (store: ManagedLog) => Promise<T>): Promise<T> {
  const store = await openStore(settings);
  try {
    return await work(store);
  } finally {
    await store.close();
  }
}
