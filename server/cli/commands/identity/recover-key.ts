import { randomBytes } from 'node:crypto';
import { resolve } from 'node:path';
import { joinKey, recoveryProof } from '../../../auth/join-proof.ts';
import { hashSecret, mintSecret } from '../../../auth/secret.ts';
import { secretIn } from '../../../libraries/config/sources.ts';
import { readTextFile } from '../../../libraries/config/text-file.ts';
import { textOption } from '../../arguments.ts';
import { UsageError } from '../../exit.ts';
import type { Run } from '../../declaration.ts';

/**
 * Creates a new administrator key. The secret stays here: the cluster gets its hash, and a proof that the sender knows the cluster secret.
 */
export async function recoverKey(run: Run, [name = '']: readonly string[]): Promise<undefined> {
  const { io } = run;
  const file = textOption(run, 'clusterSecretFile') ?? io.env['CONFMAN_CLUSTER_SECRET_FILE'];
  const clusterSecret = file === undefined ? io.env['CONFMAN_CLUSTER_SECRET'] : secretIn(readTextFile(resolve(io.cwd, file)));
  if (clusterSecret === undefined || clusterSecret === '')
    throw new UsageError('the secret of the nodes is needed: give --cluster-secret-file, or CONFMAN_CLUSTER_SECRET');
  const secret = mintSecret(randomBytes);
  const secretHash = hashSecret(secret);
  const { client, write, output, print } = await run.connect();
  const proof = recoveryProof(joinKey(clusterSecret), { name, secretHash });
  const { data } = await client.keys.recover({ name, secretHash, proof }, write);
  await print({ ...data, secret }, () => `${secret}\n`);
  if (output === null || output === 'table')
    await io.stderr.write(`confman: key ${data.id} (${data.name}, ${data.role}); its secret is shown only this once\n`);
}
