/** Conclusions about encryption that nodes, CLI and console share. */
import type { ClusterStatus, NodeRow } from './cluster.ts';
import type { EncryptionStatus } from './schemas/encryption.ts';

export function encryptionOffText(nodes: readonly string[]): string {
  return `${nodes.join(', ')} ${nodes.length === 1 ? 'has' : 'have'} an encryption key, but encryption is off: values are stored unencrypted.`;
}

export function keysAtRiskText(ids: readonly string[]): string {
  const keys = `${ids.length === 1 ? 'key' : 'keys'} ${ids.join(' and ')}`;
  return `This backup needs the encryption ${keys}, which no reachable node has in its key file. Without a copy of that file it cannot be restored. Do not restart a node; see docs/guides/encryption.md#if-a-key-is-lost.`;
}

/** Loaded keys that a node would lose in a restart. */
export function keysOnlyInMemory({ encryption }: NodeRow): readonly string[] {
  return encryption?.onlyInMemory ?? [];
}

/** Whether a new member needs the setting `encryption-key-file`. */
export function needsKeyFile({ cluster, nodes }: ClusterStatus): boolean {
  return (
    nodes.some(({ encryption }) => (encryption?.keyIds.length ?? 0) > 0) ||
    cluster.reasons.some(({ code }) => code === 'encryption-key-missing')
  );
}

/** The nodes on which a key is missing, or would be after a restart. */
export function missingText({ missingOn, onlyInMemoryOn = [] }: EncryptionStatus['keys'][number]): string {
  return [...missingOn, ...onlyInMemoryOn.map((node) => `${node} (only in memory)`)].join(', ');
}

export function encryptionWarnings({ activeKeyId, nodes }: EncryptionStatus): readonly string[] {
  const reachable = nodes.filter((node) => node.reachable);
  const withKeys = reachable.flatMap(({ id, keyIds }) => (keyIds.length > 0 ? id : []));
  return [
    ...(activeKeyId === null && withKeys.length > 0 ? [encryptionOffText(withKeys)] : []),
    ...nodes.flatMap(({ id, reloadFailed }) =>
      reloadFailed === true ? `${id} cannot reload its key file. Fix the file before a restart; the node's log has the cause.` : [],
    ),
    ...reachable.flatMap(({ id, backupSince }) =>
      backupSince === undefined
        ? []
        : `${id} is sending a backup that began at ${backupSince}. It keeps the values that were purged or rewritten since.`,
    ),
  ];
}
