/** The events of a stream of changes. */
import type { LogPosition } from '../../../lib/contract/model.ts';
import type { WatchEvent } from '../../../lib/contract/schemas/audit.ts';
import { formatFullVersion, formatVersion } from '../../../lib/contract/token.ts';
import { historyOf } from '../../consistency/token-check.ts';
import type { Engine } from '../../engine/types.ts';
import type { WatchCommand } from '../../state/watch-types.ts';
import type { Rules } from '../rules/rules.ts';
import type { StreamEvent } from './stream-event.ts';
import type { StreamPosition } from './stream-position.ts';

/**
 * The events of a command. The withdrawal of a candidate follows the change that has overwritten it, so that the client does not switch twice.
 *
 * @param after position of the stream after the command
 */
export function commandEvents(rules: Rules, group: string, command: WatchCommand, after: StreamPosition): readonly StreamEvent[] {
  const { position, actor, message, hlc, publishes } = command;
  const changes = command.changes.filter((change): change is WatchEvent['changes'][number] => change.op !== 'rollback');
  rules.epoch();
  const isPaced = changes.some(({ namespace, key }) => rules.pacing(namespace, key === null ? undefined : [key]) !== null);
  const pacing = { ...(isPaced && { paced: true }), ...(publishes && { publishes }) };
  const data: WatchEvent = { version: formatVersion(group, position), changes, actor, message, hlc, ...pacing };
  const events: StreamEvent[] = changes.length === 0 ? [] : [{ event: 'change', id: after.token, data }];
  if (changes.length < command.changes.length) events.push({ event: 'rollout', id: after.token, data: { id: null } });
  return events;
}

export function bookmarkEvent({ token, version }: StreamPosition, stale = false): StreamEvent {
  return { event: 'bookmark', id: token, data: { version, ...(stale ? { stale } : {}) } };
}

/** The event that tells a consumer of a gap: the changes after its position are no longer kept. */
export function compactedEvent(engine: Engine, position: StreamPosition, group: string, oldest: LogPosition): StreamEvent {
  const token = [...position.withGroupAt(group, oldest).groups].map(([one, at]) => formatFullVersion(historyOf(engine, one), one, at));
  return { event: 'compacted', data: { oldest: formatVersion(group, oldest), token: token.join(',') } };
}
