import { createLog } from '../../main/offline/create-log.ts';
import { until } from '../../../testing/harness/until.ts';
import { STORE_PASSWORD } from './credentials.ts';

/** Creates a log as soon as a new store responds. On a busy machine, the first login can time out. */
export async function ensureLog(log: readonly string[], clusterName = 'confman'): Promise<void> {
  await until('the log exists', async () => createLog({ log, logPassword: STORE_PASSWORD, clusterName }, () => 'c0c0c0c0'));
}
