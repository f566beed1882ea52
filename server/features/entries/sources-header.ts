/** Adds the header that names the sources of a namespace to a read of its own entries. */
import { INHERITS_HEADER, formatSources } from '../../../lib/contract/inheritance.ts';
import { header } from '../../http/request-context.ts';
import type { RouteContext } from '../../http/route.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import { readAfterRelink, readWithLinks } from '../../services/rules/links.ts';

/** For a request with the header, the sources in the response are as fresh as the read, and its token covers them. */
export async function withSourcesHeader<T>(
  { api: { services }, call, params: { namespace }, request }: Pick<RouteContext<never, null>, 'api' | 'call' | 'params' | 'request'>,
  run: (call: Call) => Promise<ReadResult<T>>,
): Promise<{ readonly read: ReadResult<T>; readonly headers: Readonly<Record<string, string>> | null }> {
  const { map, reads, rules } = services;
  const clientSources = header(request.raw, INHERITS_HEADER);
  if (clientSources !== undefined && map.groupOf(namespace) !== CLUSTER_GROUP)
    rules.hasReached((await reads.readCluster({ type: 'guard' }, call)).data);
  const canIgnoreLinks = (): boolean =>
    clientSources === undefined || (clientSources === formatSources([]) && rules.relinkedEpoch(namespace) === 0);
  const plainRead = canIgnoreLinks() ? await run(call) : null;
  const read =
    plainRead !== null && canIgnoreLinks()
      ? plainRead
      : await readWithLinks(services, call, namespace, async () =>
          readAfterRelink(services, call, { consumer: namespace, layer: namespace }, run),
        );
  const sources = rules.sources(namespace);
  return { read, headers: sources.length === 0 ? null : { [INHERITS_HEADER]: formatSources(sources) } };
}
