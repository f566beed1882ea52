/** Creates an administrator's key for anybody who knows the cluster secret: the way back in when all other keys are lost. */
import type { RecoverKeyAnswer, RecoverKeyRequest } from '../../../lib/contract/schemas/access.ts';
import { formatVersion } from '../../../lib/contract/token.ts';
import { isSameProof, recoveryProof } from '../../auth/join-proof.ts';
import { mintKeyId } from '../../auth/secret.ts';
import { writeOrThrow } from '../../services/write/refusals.ts';
import type { WriteCall, WriteResult } from '../../services/call.ts';
import type { JoinDependencies } from '../cluster/members.ts';
import type { Services } from '../../services/context.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import { ServiceError } from '../../services/errors.ts';

/** Name of the author in the audit, in place of an API key. */
const ACTOR = 'holder of the cluster secret';

export async function recoverKey(
  services: Services,
  dependencies: JoinDependencies,
  call: WriteCall,
  { body, address }: { readonly body: RecoverKeyRequest; readonly address: string },
): Promise<WriteResult<RecoverKeyAnswer>> {
  const { sources } = services;
  const waitMs = dependencies.limit.waitMs(address, sources.monotonicMs());
  if (waitMs > 0) throw new ServiceError('rate-limited', 'too many wrong proofs: wait before the next one', { retryAfterMs: waitMs });
  const { name, secretHash, proof } = body;
  if (!dependencies.joinKeys.some((key) => isSameProof(proof, recoveryProof(key, body)))) {
    dependencies.limit.recordFailure(address, sources.monotonicMs());
    throw new ServiceError('wrong-cluster-secret', 'this was not made with the secret of this cluster');
  }
  const id = mintKeyId(sources.randomBytes);
  const command = { type: 'create-key', id, name, role: 'admin', scope: null, expiresAtMs: null, secretHash } as const;
  const recoveryCall = { ...call, principal: { ...call.principal, name: ACTOR } };
  const written = await writeOrThrow(services, recoveryCall, { namespace: null, body: command, frees: false });
  const { data } = written;
  if (data.kind !== 'key') throw new TypeError(`a new key was answered with ${data.kind}`);
  return { ...written, data: { ...data.key, version: formatVersion(CLUSTER_GROUP, written.position) } };
}
