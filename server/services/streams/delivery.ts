/**
 * Turns a batch of commands into the bytes for one audience, which is all streams with the same filter.
 *
 * The bytes are encoded once and shared, with two exceptions:
 * - Restricted values. The gate (`ReadGate`) leaves them out for a caller who may not see them, and audits those who do. Callers for whom it
 *   leaves out the same values share their bytes.
 * - A stream that is ahead. It has caught up through its own feed and read some of the batch already, so it gets only the rest.
 */
import type { Query } from '../../state/types.ts';
import type { WatchCommand } from '../../state/watch-types.ts';
import type { Call } from '../call.ts';
import { ServiceError } from '../errors.ts';
import type { Routing } from '../routing/routing.ts';
import { type Filter, matchesFilter } from './audiences.ts';
import { commandEvents } from './change-events.ts';
import { type ChangeFeed, filterChanges } from './change-feed.ts';
import { type Frames, framesOf } from './stream-event.ts';
import { LOG_START, type StreamPosition } from './stream-position.ts';

/** A command that the dispatcher has read. */
export interface Dispatched {
  readonly group: string;
  /** Without values. */
  readonly command: WatchCommand;
  /** Position of the dispatcher after the command. */
  readonly after: StreamPosition;
  /** The command with all its values, unchecked, if somebody wants them and they could be read. `rulesEpoch` is that of their read. */
  values?: { readonly command: WatchCommand; readonly rulesEpoch: number };
}

type VisibleCommand = Omit<Dispatched, 'values'>;

export class Delivery {
  readonly #routing: Routing;
  readonly #query: Query<'changes'>;
  readonly #framesByCommand: Map<WatchCommand, Frames>;
  /** Null if values are missing. */
  readonly #commands: readonly VisibleCommand[] | null;
  readonly #rollbacks: readonly VisibleCommand[];
  readonly #rulesEpoch: number;
  /** By the changes whose values are left out. */
  readonly #frames = new Map<string, Frames>();
  /** The frames for everybody, and the restrictions that were found to cover none of their values. */
  #unrestricted: { readonly restrictions: unknown; readonly frames: Frames } | null = null;

  /** @param encoded events of the batch, which all its audiences share */
  constructor(routing: Routing, filter: Filter, items: readonly Dispatched[], encoded: Map<WatchCommand, Frames>) {
    this.#routing = routing;
    this.#query = { type: 'changes', afterIndex: 0, rowsMax: 0, bytesMax: 0, ...filter };
    this.#framesByCommand = encoded;
    this.#rulesEpoch = items.reduce((max, { values }) => Math.max(max, values?.rulesEpoch ?? 0), 0);
    const shown = items.flatMap(({ group, command: bare, after, values }) => {
      const whole = filter.values ? values?.command : bare;
      const command = whole === undefined ? null : filterChanges(whole, (change) => matchesFilter(filter, change));
      return command === null ? [] : { group, command, after };
    });
    this.#commands = shown.length === items.length ? shown : null;
    this.#rollbacks = shown.filter(({ command }) => command.changes.some(({ op }) => op === 'rollback'));
  }

  /**
   * The events for a caller. Null if its stream has to read them from the state: values are missing, or the gate has to wait or refuses.
   *
   * @param aheadFeed feed of a stream that has read some of the batch already
   */
  framesFor(call: Call, aheadFeed: ChangeFeed | null): Frames | null {
    if (this.#commands === null) return null;
    if (aheadFeed !== null) return this.#unseenFrames(aheadFeed, this.#commands, call);
    const { rules } = this.#routing;
    const restrictions = rules.currentRestrictions();
    // A read through a link is also bound by the restrictions of the namespaces above the source.
    const mayShare = call.via === undefined || restrictions.length === 0;
    if (mayShare && this.#unrestricted?.restrictions === restrictions) return this.#unrestricted.frames;
    const passed = this.#passGate(this.#commands, call);
    if (passed === null) return null;
    const hidden = passed.flatMap(({ command }) => command.changes.map(({ restricted }) => (restricted === true ? 1 : 0))).join('');
    const frames = this.#frames.get(hidden) ?? this.#encode(passed);
    this.#frames.set(hidden, frames);
    if (passed === this.#commands) this.#unrestricted = { restrictions: rules.restrictions, frames };
    return frames;
  }

  /** Whether the events of `framesFor` withdraw a candidate. */
  withdraws(aheadFeed: ChangeFeed | null): boolean {
    return this.#rollbacks.some(({ group, command }) => aheadFeed === null || aheadFeed.unseenPart(group, command) !== null);
  }

  #unseenFrames(feed: ChangeFeed, shown: readonly VisibleCommand[], call: Call): Frames | null {
    const unseen = shown.flatMap(({ group, command: whole, after }) => {
      const command = feed.unseenPart(group, whole);
      return command === null ? [] : { group, command, after: feed.position.merged(after) };
    });
    const passed = this.#passGate(unseen, call);
    return passed === null
      ? null
      : framesOf(passed.flatMap(({ group, command, after }) => commandEvents(this.#routing.rules, group, command, after)));
  }

  /** Returns the same list if it has no restricted value. */
  #passGate(shown: readonly VisibleCommand[], call: Call): readonly VisibleCommand[] | null {
    if (!this.#query.values) return shown;
    const data = { kind: 'ok', commands: shown.map(({ command }) => command), upTo: LOG_START, more: false } as const;
    const result = { data, guard: this.#rulesEpoch };
    try {
      const passed = this.#routing.gate.now(this.#query, result, call);
      if (passed === null) return null;
      if (passed === result) return shown;
      return shown.flatMap(({ group, after }, at) => {
        const command = passed.data.commands[at];
        return command === undefined ? [] : { group, command, after };
      });
    } catch (error) {
      if (error instanceof ServiceError) return null;
      throw error;
    }
  }

  #encode(shown: readonly VisibleCommand[]): Frames {
    const parts = shown.map(({ group, command, after }) => {
      const frames = this.#framesByCommand.get(command) ?? framesOf(commandEvents(this.#routing.rules, group, command, after));
      this.#framesByCommand.set(command, frames);
      return frames;
    });
    const last = parts.at(-1);
    return last !== undefined && parts.length === 1 ? last : { bytes: Buffer.concat(parts.map(({ bytes }) => bytes)), id: last?.id };
  }
}
