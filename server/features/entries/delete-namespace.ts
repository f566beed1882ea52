/** Deletes a namespace with its entries. History and audit stay. */
import type { DeleteNamespaceAnswer } from '../../../lib/contract/schemas/entries.ts';
import { formatVersion } from '../../../lib/contract/token.ts';
import type { WriteCall, WriteResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { requireNamespace } from '../../services/guards.ts';
import { writeOrThrow } from '../../services/write/refusals.ts';

export async function deleteNamespace(
  services: Services,
  call: WriteCall,
  { namespace }: { readonly namespace: string },
): Promise<WriteResult<DeleteNamespaceAnswer>> {
  requireNamespace(call.principal, 'admin', namespace);
  const written = await writeOrThrow(services, call, { namespace, body: { type: 'delete-namespace', namespace }, frees: true });
  const { data } = written;
  if (data.kind !== 'namespace-deleted') throw new TypeError(`the deletion of a namespace was answered with ${data.kind}`);
  return { ...written, data: { version: formatVersion(written.group, written.position), namespace, entriesDeleted: data.entriesDeleted } };
}
