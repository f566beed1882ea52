/** Activates an encryption key, which turns encryption on or rotates the key. `job.ts` then rewrites the stored values. */
import type { KeyActivated } from '../../../lib/contract/schemas/encryption.ts';
import { formatVersion } from '../../../lib/contract/token.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import type { WriteCall, WriteResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireCluster } from '../../services/guards.ts';
import { propagateEpoch } from '../../services/rules/documents.ts';
import { beginInDefault } from './begin.ts';
import { isReachable } from './status.ts';

async function requireDistributed({ engine }: Services, keyId: string): Promise<void> {
  const errors = (await engine.status()).nodes.flatMap((node) => {
    if (!isReachable(node)) return `${node.id} does not respond`;
    // A key that is only in memory is lost at the next restart, with all that it encrypts.
    if (node.encryption?.reloadFailed === true) return `${node.id} cannot reload its key file`;
    const loaded = node.encryption?.keyIds ?? [];
    return loaded.includes(keyId) ? [] : `${node.id} has ${loaded.length === 0 ? 'no encryption-key-file' : `only ${loaded.join(', ')}`}`;
  });
  if (errors.length > 0)
    throw new ServiceError('key-not-distributed', `every member needs the key ${keyId} in its key file first: ${errors.join('; ')}`);
}

export async function activateKey(services: Services, call: WriteCall, keyId: string): Promise<WriteResult<KeyActivated>> {
  requireCluster(call.principal);
  const query = { type: 'encryption' } as const;
  // A retry succeeds even if a member has failed since the activation.
  if ((await services.reads.readCluster(query, linearizable(call))).data.keyId !== keyId) await requireDistributed(services, keyId);
  const written = await beginInDefault(services, call, { type: 'activate-key', keyId });
  // The epoch is not the position of this command if the key was active already.
  const { epoch } = (await services.reads.readCluster(query, linearizable(call))).data;
  const pending = [...(await propagateEpoch(services, call, epoch, written.deadlineMs))];
  return { ...written, data: { keyId, version: formatVersion(written.group, written.position), pending } };
}
