/** The route of backups. */
import { HEADERS } from '../../../lib/contract/headers.ts';
import { linkedSignal } from '../../../lib/kernel/on-abort.ts';
import { keysAtRisk, startBackup } from './backup.ts';
import { route } from '../../http/route.ts';

/** The media type of a backup. */
const BACKUP_TYPE = 'application/octet-stream';

export const backupRoutes = [
  route({
    id: 'backup',
    method: 'POST',
    path: '/api/v1/backup',
    right: 'admin',
    kind: 'stream',
    summary: 'Download a backup',
    description: 'Streams the whole state as one file. Linearizable unless the request names another mode.',
    responses: { 200: { description: 'The file. It is complete only if its last line is there', media: [BACKUP_TYPE] } },
    handle: async ({ api, call }) => {
      const { signal } = linkedSignal(call.disconnectSignal(), api.stopping);
      const { data: backup, ...read } = await startBackup(api.services, call, signal);
      const atRisk = await keysAtRisk(api.services, backup);
      const name = `${backup.clusterName.replaceAll(' ', '-')}-${read.applied.term}-${read.applied.index}.confman-backup`;
      return {
        status: 200,
        body: { kind: 'bytes', chunks: untilAborted(signal, backup.chunks()), sizeBytes: backup.sizeBytes, contentType: BACKUP_TYPE },
        headers: {
          'content-disposition': `attachment; filename="${name}"`,
          'cache-control': 'private, no-store, no-transform',
          ...(atRisk.length === 0 ? {} : { [HEADERS.keysAtRisk]: atRisk.join() }),
        },
        read,
        wrote: null,
      };
    },
  }),
];

/** Chunks until the node stops. The client then gets fewer bytes than `Content-Length` says, and reports an error. */
async function* untilAborted(signal: AbortSignal, chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  for await (const chunk of chunks) {
    signal.throwIfAborted();
    yield chunk;
  }
}
