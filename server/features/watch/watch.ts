/** Streams changes to consumers: one event per applied command, in log order and without gaps. */
import { DEFAULT_GROUP, type Token } from '../../../lib/contract/token.ts';
import { formatSources } from '../../../lib/contract/inheritance.ts';
import { hasRightIn } from '../../auth/principal.ts';
import { keyMissingError, missingKeyIds } from '../../libraries/encryption/keyring.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { bookmarkEvent } from '../../services/streams/change-events.ts';
import { startPositions } from '../../services/streams/change-feed.ts';
import { type ReadFacts, ServiceError } from '../../services/errors.ts';
import { mergeReadFacts, fanOut } from '../../services/lists/fan-out.ts';
import { type NeededGroups, groupsOfNamespace } from '../../services/lists/needed-groups.ts';
import { requireNamespace, requireRight } from '../../services/guards.ts';
import type { StartPosition } from '../../services/streams/moved-changes.ts';
import type { Subscribers } from '../../services/streams/subscribers.ts';
import type { EventSink, EventStream } from '../../services/streams/stream-event.ts';
import { StreamOutdated, Subscription } from '../../services/streams/subscription.ts';
import { canReveal, canRevealLayer } from '../../services/reveal-permission.ts';
import { throughLink } from '../../services/rules/links.ts';
import { isCurrentSince } from '../inheritance/replay.ts';
import { inheritingInstance } from '../rollouts/instances.ts';
import type { ConnectedInstance } from '../rollouts/observation.ts';
import { Offers } from '../rollouts/offers.ts';
import type { RolloutServices } from '../rollouts/runtime.ts';
import { parseVersion } from '../../services/routing/version-position.ts';

export interface WatchInput {
  readonly namespace: string | null;
  /** Whether namespaces below `namespace` count as well. */
  readonly subtree: boolean;
  readonly prefix: string;
  readonly values: boolean;
  /** Name under which the watcher is listed among the readers. */
  readonly reader: string;
  /** Set if the watcher takes part in rollouts. */
  readonly instance?: ConnectedInstance | undefined;
  /** The consumer through whose link the namespace is watched. */
  readonly via?: string | null | undefined;
  /** The header with the sources that the watcher follows, if it resolves inherited values. */
  readonly inherits?: string | undefined;
  /** Position to resume from, and the parameter that named it; null to start now. */
  readonly since: { readonly text: string; readonly parameter: string } | null;
}

/** Parses the position that a stream resumes from. Empty if none was named. */
export function sinceToken(since: WatchInput['since']): Token {
  return since === null ? [] : parseVersion(since.text, { parameter: since.parameter });
}

/** Start of a stream: its positions, and the states that they were decided from. */
export interface StreamStart extends ReadFacts {
  readonly positions: ReadonlyMap<string, StartPosition>;
}

/** Waits for the states that a stream starts from. A start in the future or of another history fails as a read of that version would. */
export async function streamStart(services: Services, call: Call, since: Token, among: NeededGroups): Promise<StreamStart> {
  const { consistency } = call;
  const mode = since.length > 0 && consistency.mode !== 'linearizable' ? 'read-your-writes' : consistency.mode;
  const waitingCall: Call = { ...call, consistency: { ...consistency, mode, token: [...consistency.token, ...since] } };
  const parts = await fanOut(services, waitingCall, () => ({ type: 'keyById', id: call.principal.keyId }), { settled: false, among });
  return { ...mergeReadFacts(parts), positions: startPositions(services, since, parts) };
}

function requireEncryptionKeys({ engine }: Services): void {
  const [missing] = missingKeyIds(engine.read(DEFAULT_GROUP, { type: 'encryption' }).data, engine.keyring.ids());
  if (missing !== undefined) throw keyMissingError(missing);
}

/** The consumer whose links a stream relies on. */
interface FollowedLinks {
  readonly consumer: string;
  readonly isOutdated: () => boolean;
}

function followedLinks({ rules }: Services, { namespace, via, inherits }: WatchInput): FollowedLinks | undefined {
  const consumer = via ?? namespace;
  if (inherits === undefined || consumer === null) return undefined;
  return { consumer, isOutdated: () => formatSources(rules.sources(consumer)) !== inherits };
}

/** Starts a watch. All errors of the request are thrown before the first event. */
export async function startWatch(
  services: RolloutServices,
  readers: Subscribers,
  call: Call,
  input: WatchInput,
): Promise<ReadResult<EventStream>> {
  const { namespace, via = null } = input;
  if (namespace === null) requireRight(call.principal, 'read');
  else requireNamespace(call.principal, 'read', via ?? namespace);
  const groups = groupsOfNamespace(services.map, namespace, input.subtree);
  const { positions, ...facts } = await streamStart(services, call, sinceToken(input.since), groups);
  if (input.values) requireEncryptionKeys(services);
  if (namespace === null || via === null) {
    const directInput = { ...input, links: followedLinks(services, input) };
    return { ...facts, data: (sink) => watch(services, readers, call, directInput, positions, sink) };
  }
  services.rules.hasReached(services.engine.read(DEFAULT_GROUP, { type: 'guard' }).data);
  const linkedCall = throughLink(services, call, via, namespace);
  const relinkedEpoch = services.rules.relinkedEpoch(via);
  // A link reveals current values only, even to a caller who may read the source's other history.
  const revealsByLink = canRevealLayer(linkedCall, namespace) && !canReveal(call, namespace);
  const mayReplay =
    (hasRightIn(call.principal.grants, 'read', namespace) && !revealsByLink) ||
    (await isCurrentSince(services, call, { consumer: via, source: namespace }, positions));
  // The same sources are not enough: the link may have been removed in between.
  const isOutdated = (): boolean => !mayReplay || services.rules.relinkedEpoch(via) !== relinkedEpoch;
  const layerInput = {
    ...input,
    instance: input.instance && inheritingInstance(input.instance, via),
    links: { consumer: via, isOutdated },
  };
  return { ...facts, data: (sink) => watch(services, readers, linkedCall, layerInput, positions, sink) };
}

/** Sends the changes after a position, until the client leaves, loses access, or the history no longer reaches back. */
async function watch(
  services: RolloutServices,
  readers: Subscribers,
  call: Call,
  input: WatchInput & { readonly links: FollowedLinks | undefined },
  start: ReadonlyMap<string, StartPosition>,
  sink: EventSink,
): Promise<void> {
  const { namespace, instance, links } = input;
  const { consumer, isOutdated } = links ?? {};
  const filter = { namespacePrefix: namespace, subtree: input.subtree, keyPrefix: input.prefix, values: input.values };
  const reader = readers.follow(input.reader, input, consumer, instance?.process ?? instance?.instance);
  const groups = groupsOfNamespace(services.map, namespace, input.subtree);
  const subscription = new Subscription(services, call, start, sink, { filter, groups, kind: 'watch', tracker: reader, isOutdated });
  const offers = instance === undefined || namespace === null ? null : new Offers(services, call, subscription, namespace, instance);
  try {
    await subscription.untilToken();
    await subscription.send(bookmarkEvent(subscription.feed.position));
    await subscription.run(offers);
  } catch (error) {
    const isRestricted = error instanceof ServiceError && error.code === 'reveal-required';
    if (!isRestricted && !(error instanceof StreamOutdated)) throw error;
    // Clients of every version respond to this by listing again, which tells them the reason.
    const { position } = subscription.feed;
    const { token, version } = isRestricted ? position : position.withGroupAt(DEFAULT_GROUP, services.replicas.position(DEFAULT_GROUP));
    const reasonFields = isRestricted ? { restricted: true } : { inherits: [...services.rules.sources(consumer ?? '')] };
    await subscription.send({ event: 'compacted', data: { oldest: version, token: token ?? version, ...reasonFields } });
  } finally {
    reader.end();
    offers?.close();
  }
}
