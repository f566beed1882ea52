/** What activations and purges share: both begin with a command in `default`, and then go through every group. */
import { ENCRYPTION_LEVEL } from '../../../lib/contract/command-levels.ts';
import type { CommandBody } from '../../state/types.ts';
import { writeOrThrow } from '../../services/write/refusals.ts';
import type { AppliedWrite } from '../../services/write/write-command.ts';
import type { Call, WriteCall } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireCommandLevel } from '../../services/rules/documents.ts';

/** @throws ServiceError `level-too-low` */
export async function requireEncryptionLevel(services: Services, call: Call): Promise<void> {
  for (const group of services.map.groups)
    if (services.remote.isHere(group)) await requireCommandLevel(services, call, ENCRYPTION_LEVEL, group);
}

/** @throws ServiceError `move-in-progress` */
export async function beginInDefault(
  services: Services,
  call: WriteCall,
  body: Extract<CommandBody, { type: 'activate-key' | 'begin-purge' }>,
): Promise<AppliedWrite> {
  const written = await writeOrThrow(services, call, { namespace: null, body, frees: body.type === 'begin-purge' });
  const { data } = written;
  if (data.kind === 'registry-refused')
    throw new ServiceError('move-in-progress', data.detail, { epoch: data.epoch }, { decidedAt: written });
  return written;
}
