/** What a node reports about its encryption keys and its scrub. */
import type { Reason } from '../../lib/contract/cluster.ts';
import type { NodeEncryption } from '../../lib/contract/schemas/encryption.ts';
import { missingKeyIds } from '../libraries/encryption/keyring.ts';
import type { EncryptionState } from '../state/types.ts';

/** Returns undefined while the node has no key and has never had to scrub. */
export type EncryptionReporter = () => NodeEncryption | undefined;

/** @param state the encryption state of `default`; undefined if this node has no replica of it in service */
export function encryptionReasons(node: string, report: NodeEncryption | undefined, state: EncryptionState | undefined): readonly Reason[] {
  const loadedKeyIds = report?.keyIds ?? [];
  const reasons = (state === undefined ? [] : missingKeyIds(state, loadedKeyIds)).map((id) => ({
    code: 'encryption-key-missing',
    node,
    text: `Node ${node} lacks the encryption key ${id}: it replicates and votes, but cannot read or write values.`,
    help:
      loadedKeyIds.length === 0
        ? 'Restart it with the setting encryption-key-file.'
        : 'Add the key to its encryption-key-file. The node reloads that file by itself.',
  }));
  if (report?.reloadFailed === true)
    reasons.push({
      code: 'encryption-keys-not-reloaded',
      node,
      text: `The key file of ${node} is missing or invalid, or lacks a key in use. The node works with the keys in its memory.`,
      help: 'Fix the file before you restart the node. Its log has the cause.',
    });
  if (report?.scrub !== 'blocked') return reasons;
  const help = 'Its files may still hold rewritten or purged values. The scrub resumes by itself once the cause is removed.';
  return [...reasons, { code: 'scrub-blocked', node, text: `The scrub of ${node} is blocked: ${report.detail}.`, help }];
}
