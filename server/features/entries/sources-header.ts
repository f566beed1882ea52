/** Adds the header that names the sources of a namespace to a read of its own entries. */
import { INHERITS_HEADER, formatSources } from '../../../lib/contract/inheritance.ts';
import { header } from '../../http/request-context.ts';
import type { RouteContext } from '../../http/route.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import { afterRelink, withLinks } from '../../services/rules/links.ts';

/** For a request with the header, the sources in the response are as fresh as the read, and its token covers them. */
export async function withSourcesHeader<T>(
  { api: { services }, call, params: { namespace }, request }: Pick<RouteContext<never, null>, 'api' | 'call' | 'params' | 'request'>,
  run: (call: Call) => Promise<ReadResult<T>>,
): Promise<{ readonly read: ReadResult<T>; readonly headers: Readonly<Record<string, string>> | null }> {
  const { map, reads, rules } = services;
  const known = header(request.raw, INHERITS_HEADER);
  if (known !== undefined && map.groupOf(namespace) !== CLUSTER_GROUP)
    rules.hasReached((await reads.ofCluster({ type: 'guard' }, call)).data);
  const isPlain = (): boolean => known === undefined || (known === formatSources([]) && rules.relinkedEpoch(namespace) === 0);
  const plain = isPlain() ? await run(call) : null;
  const read =
    plain !== null && isPlain()
      ? plain
      : await withLinks(services, call, namespace, async () => afterRelink(services, call, { consumer: namespace, layer: namespace }, run));
  const sources = rules.sources(namespace);
  return { read, headers: sources.length === 0 ? null : { [INHERITS_HEADER]: formatSources(sources) } };
}
