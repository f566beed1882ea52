/** Routes of event streams. */
import * as queries from '../../../lib/contract/schemas/queries.ts';
import { startEvents } from './events.ts';
import { ServiceError } from '../../services/errors.ts';
import type { ReadResult } from '../../services/call.ts';
import type { EventStream } from '../../services/streams/stream-event.ts';
import { type WatchInput, startWatch } from './watch.ts';
import type { RouteResponse } from '../../http/response.ts';
import { accepts } from '../../http/negotiation.ts';
import { header, checkParams } from '../../http/request-context.ts';
import { type RouteContext, route } from '../../http/route.ts';
import { FIRST_KEY_DOC, ownerOf, readerName } from './reader-routes.ts';
import { PROCESS_HEADER, SERVICE_HEADER, TRAITS_HEADER } from '../../../lib/contract/instances.ts';
import { INHERITS_HEADER } from '../../../lib/contract/inheritance.ts';
import { INSTANCE_HEADER } from '../../../lib/contract/rollouts.ts';
import { instanceOf } from '../rollouts/instances.ts';
import { rolloutRoute } from '../rollouts/runtime.ts';

const EVENT_STREAM = 'text/event-stream';

/** Position to resume from. The last event that a reconnecting client saw overrides the `since` in its address. */
function sinceOf({ request }: RouteContext<never, null>, since: string | null): WatchInput['since'] {
  const lastEventId = header(request.raw, 'last-event-id');
  if (lastEventId !== undefined && lastEventId !== '') return { text: lastEventId, parameter: 'Last-Event-ID' };
  return since === null ? null : { text: since, parameter: 'since' };
}

async function streamResponse(
  { api, request, reply }: RouteContext<never, null>,
  start: () => Promise<ReadResult<EventStream>>,
): Promise<RouteResponse> {
  if (!accepts(request.headers.accept, EVENT_STREAM))
    throw new ServiceError('not-acceptable', `this is an event stream: accept ${EVENT_STREAM}`);
  const release = api.takeStream();
  // The stream slot is free again when the connection ends, on whichever side.
  if (reply.raw.destroyed) release();
  else reply.raw.on('close', release);
  try {
    const read = await start();
    return { body: { kind: 'events', events: read.data }, read, status: 200, headers: null, wrote: null };
  } catch (error) {
    release();
    throw error;
  }
}

export const streamRoutes = [
  rolloutRoute<queries.WatchQuery>({
    id: 'watch',
    method: 'GET',
    path: '/api/v1/watch',
    right: 'read',
    kind: 'stream',
    summary: 'Watch changes',
    description: 'Server-sent events, one per command. `namespace` includes those below it unless `subtree=false`.',
    query: queries.WatchQuery,
    headers: {
      'Last-Event-ID': 'Continue after this event',
      'X-Confman-Client': 'Name of the reader; by default that of its API key',
      'X-Confman-Instance': 'Random id with which the reader takes part in rollouts',
      ...FIRST_KEY_DOC,
      'X-Confman-Service': 'Service of the instance; by default `unnamed`',
      'X-Confman-Traits': 'With commas: `canary`, `health-check`',
      'X-Confman-Process': 'The id with which its process asks for permits',
      'X-Confman-Inherits': 'The sources that the client follows, or `()`. If they are others, the stream ends with `compacted`',
    },
    responses: { 200: { description: 'Events `change`, `bookmark`, `compacted`, `rollout`', media: [EVENT_STREAM] } },
    handle: async (context) => {
      const { api, call, query } = context;
      if (query.namespace !== null) checkParams(['namespace'], { namespace: query.namespace });
      const id = header(context.request.raw, INSTANCE_HEADER);
      if (id !== undefined && (query.namespace === null || query.subtree || query.prefix !== '' || !query.values))
        throw new ServiceError(
          'invalid-parameter',
          'an instance watches one whole namespace: send namespace, subtree=false, values=true and no prefix',
        );
      const inherits = header(context.request.raw, INHERITS_HEADER);
      if ((query.via !== null || inherits !== undefined) && (query.namespace === null || query.subtree))
        throw new ServiceError('invalid-parameter', 'a layer is one namespace: send namespace and subtree=false');
      const reader = readerName(context.request, call);
      const declared = {
        service: header(context.request.raw, SERVICE_HEADER),
        traits: header(context.request.raw, TRAITS_HEADER),
        process: header(context.request.raw, PROCESS_HEADER),
      };
      const instance =
        id === undefined
          ? undefined
          : { ...instanceOf(ownerOf(api, context.request, call), id, reader, declared), connectedMs: api.services.sources.wallMs() };
      const input: WatchInput = { ...query, reader, instance, inherits, since: sinceOf(context as never, query.since) };
      return streamResponse(context as never, async () => startWatch(api.services, api.readers, call, input));
    },
  }),
  route<queries.EventsQuery>({
    id: 'events',
    method: 'GET',
    path: '/api/v1/events',
    right: 'read',
    kind: 'stream',
    summary: 'Stream console events',
    description:
      'Server-sent events by topic. `moves` lists unfinished moves, except to callers limited to namespaces. The stream ends when a group becomes unreachable. With `cluster` it then starts without that group and without a `bookmark`, and ends with `compacted` when the group is back. `compacted` also replaces audit events that were too many to send.',
    query: queries.EventsQuery,
    headers: { 'Last-Event-ID': 'Continue after this event' },
    responses: {
      200: {
        description: 'Events `cluster`, `change`, `audit`, `moves`, `request`, `access`, `approvals`, `bookmark`, `compacted`',
        media: [EVENT_STREAM],
      },
    },
    handle: async (context) => {
      const { api, call, query } = context;
      const input = { topics: query.topics, since: sinceOf(context as never, null) };
      return streamResponse(context as never, async () => startEvents(api.services, call, input, api));
    },
  }),
];
