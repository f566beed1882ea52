/** Decides which exported files hold secrets, and warns if those could be committed. */
import { existsSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ComparedEntry } from '../../../../lib/changes/compare.ts';
import { policyInForce } from '../../../../lib/contract/policy.ts';
import { isMarked, isSecretKey } from '../../../../lib/contract/secrets.ts';
import { joinTruncated } from '../../../../lib/kernel/truncate.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { readPolicies } from '../../read-policies.ts';
import type { MarkedEntry } from './marked-entries.ts';

export interface ExportSecrecy {
  /** Whether the entry's file holds a secret. If the policies cannot be read, every file does. */
  readonly isSecret: (entry: ComparedEntry) => boolean;
  /** Marks an unrestricted entry that a policy masks, which its value alone would not show. */
  readonly withMask: <E extends MarkedEntry & ComparedEntry>(entry: E) => E;
}

export async function readExportSecrecy({ client, read }: Connection): Promise<ExportSecrecy> {
  const policyOf = await readPolicies(client, read).catch(() => null);
  return {
    isSecret: ({ namespace, key, value, secret }) =>
      policyOf === null || secret === true || isSecretKey(policyInForce(namespace, policyOf), key, value),
    withMask: (entry) => {
      const isMasked =
        entry.isMasked === true || (policyOf !== null && isMarked(policyInForce(entry.namespace, policyOf), entry.key) === true);
      return { ...entry, isMasked: (isMasked && entry.isSecret !== true) || undefined };
    },
  };
}

function isInWorkTree(path: string): boolean {
  return existsSync(join(path, '.git')) || (dirname(path) !== path && isInWorkTree(dirname(path)));
}

export async function warnOfSecretFiles({ io }: Run, files: readonly string[]): Promise<void> {
  const exposed = files.filter((file) => isInWorkTree(realpathSync(file)));
  if (exposed.length > 0)
    await io.stderr.write(`warning: secrets in a git work tree; remove or encrypt them before you commit: ${joinTruncated(exposed, 5)}\n`);
}
