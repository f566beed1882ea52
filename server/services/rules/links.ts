/** What a link between a consumer and a source lets a caller do, and how a read learns the links. */
import { hasRightIn } from '../../auth/principal.ts';
import type { Call, ReadResult } from '../call.ts';
import type { Services } from '../context.ts';
import { ServiceError } from '../errors.ts';
import { requireNamespace } from '../guards.ts';
import { type Cause, fencedRead } from '../lists/fence.ts';
import { CLUSTER_GROUP } from '../routing/placement.ts';

/** Maximum number of reads that changes of other rules may overtake. */
const ATTEMPTS_MAX = 4;

/**
 * The call for reading the current values of a source as a reader of its consumer.
 *
 * @throws ServiceError `forbidden`, `not-linked`
 */
export function throughLink<C extends Call>({ rules }: Pick<Services, 'rules'>, call: C, consumer: string, source: string): C {
  requireNamespace(call.principal, 'read', consumer);
  const sources = rules.sources(consumer);
  if (!sources.includes(source)) throw new ServiceError('not-linked', `${consumer} does not inherit from ${source}`);
  return { ...call, via: [...sources.slice(sources.indexOf(source) + 1), consumer] };
}

/** For reports of instances: the caller has to read the namespace, or one that inherits from it. */
export function requireSubscriber({ rules }: Pick<Services, 'rules'>, { principal }: Pick<Call, 'principal'>, namespace: string): void {
  if (!rules.consumers(namespace).some((consumer) => hasRightIn(principal.grants, 'read', consumer)))
    requireNamespace(principal, 'read', namespace);
}

/** Reads a layer with everything that was written to it before the links last changed, on which that change may rely. */
export async function readAfterRelink<T>(
  services: Services,
  call: Call,
  { consumer, layer }: { readonly consumer: string; readonly layer: string },
  run: (call: Call) => Promise<ReadResult<T>>,
  extraCauses: readonly Cause[] = [],
): Promise<ReadResult<T>> {
  const isOrdered = services.map.groupOf(layer) === CLUSTER_GROUP;
  return fencedRead(
    services,
    call,
    layer,
    [...extraCauses, { name: 'links', number: isOrdered ? 0 : services.rules.relinkedEpoch(consumer) }],
    run,
  );
}

/** Runs a read together with one of the links, both as fresh as the call demands. The result's token covers the links. */
export async function readWithLinks<T>(
  { reads, rules }: Pick<Services, 'reads' | 'rules'>,
  call: Call,
  consumer: string,
  run: (sources: readonly string[]) => Promise<ReadResult<T>>,
): Promise<ReadResult<T>> {
  for (let attempt = 1; ; attempt++) {
    const cluster = await reads.readCluster({ type: 'guard' }, call);
    rules.hasReached(cluster.data);
    const sources = rules.sources(consumer);
    const read = await run(sources);
    if (rules.epoch() !== cluster.data && (attempt < ATTEMPTS_MAX || rules.sources(consumer).join() !== sources.join())) continue;
    const otherReads = read.also ?? [];
    const isCovered = [read, ...otherReads].some(({ group }) => group === CLUSTER_GROUP);
    return { ...read, also: isCovered ? read.also : [...otherReads, cluster] };
  }
}
