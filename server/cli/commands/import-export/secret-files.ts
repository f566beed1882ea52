/** Decides which exported files hold secrets, and warns if those could be committed. */
import { existsSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ComparedEntry } from '../../../../lib/changes/compare.ts';
import { policyInForce } from '../../../../lib/contract/policy.ts';
import { isSecretKey } from '../../../../lib/contract/secrets.ts';
import { joinTruncated } from '../../../../lib/kernel/truncate.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { readPolicies } from '../../read-policies.ts';

/** If the policies cannot be read, every value counts as a secret. */
export async function readSecretTest({ client, read }: Connection): Promise<(entry: ComparedEntry) => boolean> {
  const policyOf = await readPolicies(client, read).catch(() => null);
  return ({ namespace, key, value, secret }) =>
    policyOf === null || secret === true || isSecretKey(policyInForce(namespace, policyOf), key, value);
}

function isInWorkTree(path: string): boolean {
  return existsSync(join(path, '.git')) || (dirname(path) !== path && isInWorkTree(dirname(path)));
}

export async function warnOfSecretFiles({ io }: Run, files: readonly string[]): Promise<void> {
  const exposed = files.filter((file) => isInWorkTree(realpathSync(file)));
  if (exposed.length > 0)
    await io.stderr.write(`warning: secrets in a git work tree; remove or encrypt them before you commit: ${joinTruncated(exposed, 5)}\n`);
}
