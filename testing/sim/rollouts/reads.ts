/** Checks that no response of an agent contradicts its token or its stale mark. */
import { parseToken } from '../../../lib/contract/token.ts';
import type { History } from './history.ts';
import type { Instance } from './instance.ts';
import type { Values } from './program.ts';
import type { Reply } from './system/http.ts';
import { kernel } from './system/kernel.ts';

/** Time after which a view notices that its stream is silent, and that of a node which applies late. */
const UNNOTICED_MS = 25_000;

const indexOf = (token = ''): number => Math.max(0, ...parseToken(token).map(({ index }) => Number(index)));

/** @param index the log index that the read required */
export function checkRead(history: History, { program }: Instance, { headers }: Reply, values: Values, index = 0): void {
  const { name, service } = program.pod;
  const token = indexOf(headers['x-confman-token']);
  const isStale = headers['x-confman-replica']?.includes('stale=?1') === true;
  const bounds = {
    'its token': token,
    'the version that the read required': index,
    'the absence of a stale mark': isStale ? 0 : history.indexAt(kernel().nowMs - UNNOTICED_MS),
  };
  for (const [key, value] of Object.entries(values))
    for (const [what, bound] of Object.entries(bounds))
      if (!history.wasCurrent(service.namespace, key, value, bound))
        kernel().fail(`read: the agent of ${name} returns ${key}=${value}, which is older than ${what} (index ${bound})`);
}

/** Reads every key with the operator's token, linearizably, and without a requirement. `HEAD` does not count as the application's fetch. */
export function readAll(history: History, instance: Instance, token: string): void {
  const reads = [
    [{ 'x-confman-min-version': token }, indexOf(token)],
    [{ 'x-confman-consistency': 'linearizable' }, history.index],
    [{}, 0],
  ] as const;
  for (const key of Object.keys(instance.program.values ?? {}))
    for (const [headers, index] of reads)
      instance.requestAgent('HEAD', `/config/${key}`, { ...headers, accept: 'text/plain' }, (reply) => {
        if (reply.status === 200) checkRead(history, instance, reply, { [key]: reply.body.toString() }, index);
      });
}
