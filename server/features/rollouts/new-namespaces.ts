/** A new namespace needs values before its first program can start, so its requests skip their rollouts until one has worked. */
import type { Job } from '../../jobs/scheduler.ts';
import { mapConcurrently } from '../../../lib/kernel/concurrently.ts';
import type { Call } from '../../services/call.ts';
import { ServiceError } from '../../services/errors.ts';
import { hasLevel } from '../../services/levels.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import { writeCommand } from '../../services/write/write-command.ts';
import { REPAIRS_LEVEL } from '../../../lib/contract/command-levels.ts';
import { driverCall } from '../change-requests/submit.ts';
import type { Census } from './instances.ts';
import type { RolloutServices } from './runtime.ts';

/** How long a namespace stays new after its first entry. */
const NEW_MS = 7 * 86_400_000;
const RECORDS_AT_ONCE = 16;

/** @param call linearizable, if the result decides a publication */
export async function isNew(services: RolloutServices, call: Call, namespace: string, census: Census): Promise<boolean> {
  const { rules, reads, sources } = services;
  if (census.connected.length > 0 || census.hasUnrecorded || rules.consumers(namespace).length > 0) return false;
  if (!hasLevel(services, namespace, REPAIRS_LEVEL)) return false;
  const { data } = await reads.read(namespace, { type: 'newNamespace', namespace }, call);
  return data !== null && sources.wallMs() - (data.firstEntryMs ?? Infinity) < NEW_MS;
}

/** Runs on every node, and stores that a namespace has had a working instance. */
export function firstInstanceJob(services: RolloutServices, stopping: AbortSignal): Job {
  const { unrecorded } = services.instances;
  const record = async (namespace: string): Promise<void> => {
    const call = driverCall(stopping, null, namespace);
    const query = { type: 'newNamespace', namespace } as const;
    if (
      hasLevel(services, namespace, REPAIRS_LEVEL) &&
      (await services.reads.read(namespace, query, linearizable(call))).data?.exists === true
    )
      await writeCommand(services, call, { namespace, body: { type: 'note-instance', namespace }, frees: true, right: 'open' });
    unrecorded.delete(namespace);
  };
  return {
    leads: () => false,
    step: async () => {
      await mapConcurrently([...unrecorded], RECORDS_AT_ONCE, async (namespace) =>
        record(namespace).catch((error: unknown) => {
          // The next round tries again.
          if (!(error instanceof ServiceError)) throw error;
        }),
      );
      return false;
    },
  };
}
