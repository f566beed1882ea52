/** The routes of backups. */
import { HEADERS } from '../../../lib/contract/headers.ts';
import { BackupConfirmation } from '../../../lib/contract/schemas/backup.ts';
import { linkedSignal } from '../../../lib/kernel/on-abort.ts';
import { confirmBackup, keysAtRisk, startBackup } from './backup.ts';
import type { Backup } from '../../engine/types.ts';
import { plainResponse, bodyResponse } from '../../http/response.ts';
import { route } from '../../http/route.ts';

/** The media type of a backup. */
const BACKUP_TYPE = 'application/octet-stream';
const CONFIRM_HEADER = 'X-Confman-Backup-Confirm';

export const backupRoutes = [
  route({
    id: 'backup',
    method: 'POST',
    path: '/api/v1/backup',
    right: 'admin',
    kind: 'stream',
    summary: 'Download a backup',
    description: 'Streams the whole state as one file. Linearizable unless the request names another mode.',
    headers: {
      [CONFIRM_HEADER]:
        '`true`: the backup counts as successful only once it is confirmed with `confirmBackup`. The response repeats the header',
    },
    responses: { 200: { description: 'The file. It is complete only if its last line is there', media: [BACKUP_TYPE] } },
    handle: async ({ api, call, request }) => {
      const confirm = (): void => confirmBackup(api.services, call);
      const willConfirm = request.headers[CONFIRM_HEADER.toLowerCase()] === 'true';
      const { signal } = linkedSignal(call.disconnectSignal(), api.closing);
      const { data: backup, ...read } = await startBackup(api.services, call, signal);
      const atRisk = await keysAtRisk(api.services, backup);
      const name = `${backup.clusterName.replaceAll(' ', '-')}-${read.applied.term}-${read.applied.index}.confman-backup`;
      const chunks = untilAborted(signal, backup, willConfirm ? null : confirm);
      return bodyResponse({ kind: 'bytes', chunks, sizeBytes: backup.sizeBytes, contentType: BACKUP_TYPE }, read, {
        'content-disposition': `attachment; filename="${name}"`,
        'cache-control': 'private, no-store, no-transform',
        ...(willConfirm ? { [CONFIRM_HEADER]: 'true' } : {}),
        ...(atRisk.length === 0 ? {} : { [HEADERS.keysAtRisk]: atRisk.join() }),
      });
    },
  }),
  route({
    id: 'confirmBackup',
    method: 'POST',
    path: '/api/v1/backup/saved',
    right: 'admin',
    kind: 'node',
    summary: 'Confirm that a backup is saved and verified',
    description: 'The node then counts it in its metrics.',
    responses: { 200: { description: 'It is recorded', schema: BackupConfirmation } },
    handle: ({ api, call }) => {
      confirmBackup(api.services, call);
      return plainResponse({ saved: true });
    },
  }),
];

/** Chunks until the node stops. The client then gets fewer bytes than `Content-Length` says, and reports an error. */
async function* untilAborted(signal: AbortSignal, backup: Backup, onLastChunk: (() => void) | null): AsyncGenerator<Uint8Array> {
  let sentBytes = 0;
  for await (const chunk of backup.chunks()) {
    signal.throwIfAborted();
    sentBytes += chunk.length;
    if (sentBytes === backup.sizeBytes) onLastChunk?.();
    yield chunk;
  }
}
