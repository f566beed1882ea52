/** What activations and purges share: both begin with a command in `default`, and then go through every group. */
import type { CommandBody } from '../../state/types.ts';
import { writeOrThrow } from '../../services/write/refusals.ts';
import type { AppliedWrite } from '../../services/write/write-command.ts';
import type { WriteCall } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';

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
