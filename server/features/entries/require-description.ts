/** The condition `ifDescription` where no write checks it: in a dry run, and when a change is proposed. */
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import { otherDescriptionText } from '../../services/write/refusals.ts';
import type { DescribeOperation } from '../../state/types.ts';

/** @throws ServiceError `version-conflict` if the entry exists with another description */
export async function requireDescription(
  { reads }: Services,
  call: Call,
  namespace: string,
  { key, ifDescription }: Pick<DescribeOperation, 'key' | 'ifDescription'>,
): Promise<void> {
  if (ifDescription === undefined) return;
  const read = await reads.read(namespace, { type: 'entry', namespace, key }, withRestricted(linearizable(call), 'omit'));
  if (read.data !== null && (read.data.description ?? '') !== ifDescription)
    throw new ServiceError('version-conflict', otherDescriptionText(key), {}, { read });
}
