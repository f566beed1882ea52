/**
 * The first admin key of a cluster that is started without one. A node generates it before it knows whether the cluster will take it, and
 * stores it beside its data until that is known: the cluster keeps only a hash, and a node may end before it has shown the key.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { hashSecret } from '../auth/secret.ts';
import { readOrCreateSecret } from '../libraries/config/generated-secret.ts';
import { FIRST_KEY_ID } from '../../lib/contract/names.ts';
import { type Engine, ReplicaUnavailableError } from '../engine/types.ts';
import type { ApiKeyRow } from '../state/types.ts';

const GROUP = 'default';

const keyFilePath = (dataDir: string): string => join(dataDir, 'first-key');

/** Returns the key that a node with this data directory offers. It is the same after a restart, as long as `showFirstKey` has not ended. */
export function offeredKey(dataDir: string): string {
  return readOrCreateSecret(keyFilePath(dataDir), 'confman_');
}

/** Waits until the replica has the cluster's first key, shows `key` if that is the one, and removes its file. */
export function showFirstKey(engine: Pick<Engine, 'read' | 'onApplied'>, dataDir: string, key: string, show: (text: string) => void): void {
  const check = (): boolean => {
    const first = firstKey(engine);
    if (first === null) return false;
    if (first.secretHash === hashSecret(key)) show(`The cluster is formed. Its first admin key, shown only now: ${key}\n`);
    rmSync(keyFilePath(dataDir), { force: true });
    return true;
  };
  if (check()) return;
  const unsubscribe = engine.onApplied(GROUP, () => {
    if (check()) unsubscribe();
  });
}

/** The cluster's first key; null while this node has not applied it. */
function firstKey(engine: Pick<Engine, 'read'>): ApiKeyRow | null {
  try {
    return engine.read(GROUP, { type: 'keyById', id: FIRST_KEY_ID }).data;
  } catch (error) {
    if (error instanceof ReplicaUnavailableError) return null;
    throw error;
  }
}
