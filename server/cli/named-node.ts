/** Nodes relay no streams, so a command that streams obeys `--node` by connecting to that node. */
import type { ConfmanClient } from '../../lib/client/create-client.ts';
import { isConfmanError } from '../../lib/client/errors.ts';
import type { Connection } from './connect.ts';
import { CommandError, EXIT, explain } from './exit.ts';
import type { Run } from './declaration.ts';

/** Time limit for asking an address which node it is. */
const PROBE_MS = 5000;

/** Returns a client for the node of `--node`: at an endpoint that is this node, or else at the address that the node advertises. */
export async function streamClient({ flags }: Run, { client, clientAt, endpoints, read }: Connection): Promise<ConfmanClient> {
  const { node, signal } = read;
  if (node === undefined || flags['node'] === undefined) return client;
  const options = { signal, session: false } as const;
  const connectTo = async (endpoint: string): Promise<ConfmanClient> => {
    const nodeClient = clientAt(endpoint);
    const { data } = await nodeClient.signIn.whoAmI({ ...options, retry: false, timeoutMs: PROBE_MS });
    if (data.node !== node) throw new Error(`${data.node} responds there`);
    return nodeClient;
  };
  const directClient = await Promise.any(endpoints.map(connectTo)).catch(() => null);
  if (directClient !== null) return directClient;
  const { data, meta } = await client.cluster.status(options);
  const url = data.nodes.find(({ id }) => id === node)?.url;
  if (url === undefined)
    throw new CommandError(`the cluster has no node ${node}, only ${data.nodes.map(({ id }) => id).join(', ')}`, EXIT.notFound);
  try {
    if (meta.endpoint?.startsWith('https:') === true && !url.startsWith('https:')) throw new Error('that address is not encrypted');
    return await connectTo(url);
  } catch (cause) {
    if (isConfmanError(cause, 'aborted')) throw cause;
    throw new CommandError(`${node} cannot be used at ${url}: ${explain(cause)}; give its address with --endpoint`, EXIT.unavailable, {
      cause,
    });
  }
}
