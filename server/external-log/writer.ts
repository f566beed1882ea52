/**
 * State of the record that this node is sending to the store, as a pure function of events.
 *
 * What was once sent for an index is all that is ever sent for it in that term, byte for byte. Otherwise one term and index could name two
 * entries. A record whose fate is unknown is therefore sent again unchanged, until a response of the store or a record that was read shows
 * what became of it.
 */
import type { LogPosition } from '../../lib/contract/model.ts';
import type { Append, LogRecord } from './types.ts';

export interface InFlight {
  /** Position at which the log is expected to end. */
  readonly after: LogPosition;
  readonly record: LogRecord;
  /**
   * `ready`: the record has to be sent, for the first time or again. `sent`: the response is awaited. `moved`: the store ends elsewhere, so
   * its newest entries have to be read first.
   */
  readonly phase: 'ready' | 'sent' | 'moved';
}

export interface Writing {
  /** Term in which this node writes; null if it does not. */
  readonly term: number | null;
  /** Record that is being sent; null if none is. There is only one at a time, and proposals that arrive meanwhile share the next one. */
  readonly onItsWay: InFlight | null;
}

export type WriterEvent =
  | { readonly type: 'began'; readonly term: number }
  | { readonly type: 'formed'; readonly after: LogPosition; readonly record: LogRecord }
  | { readonly type: 'sent' }
  | { readonly type: 'answered'; readonly record: LogRecord; readonly answer: Append }
  /** A record was read, or appended by this node. */
  | { readonly type: 'taken'; readonly record: LogRecord }
  /** The store ends exactly where this node has read to. */
  | { readonly type: 'at-head'; readonly position: LogPosition }
  /** This node gives up its term and the record that it is sending. */
  | { readonly type: 'ended' };

const IDLE: Writing = { term: null, onItsWay: null };

export function isSamePosition(a: LogPosition, b: LogPosition): boolean {
  return a.index === b.index && a.term === b.term;
}

/** Whether two records have the same name, and therefore the same content. */
export function isSameRecord(a: LogRecord, b: LogRecord): boolean {
  return a.first === b.first && a.term === b.term;
}

export function afterEvent(writing: Writing, event: WriterEvent): Writing {
  const { term, onItsWay } = writing;
  switch (event.type) {
    case 'began':
      return { term: event.term, onItsWay: null };
    case 'formed':
      return { term, onItsWay: { after: event.after, record: event.record, phase: 'ready' } };
    case 'sent':
      return onItsWay === null ? writing : { term, onItsWay: { ...onItsWay, phase: 'sent' } };
    case 'answered':
      // A record that was read may have settled this one before the response came.
      return onItsWay?.record === event.record ? afterAnswer(writing, onItsWay, event.answer) : writing;
    case 'taken':
      if (onItsWay === null) return event.record.term === term ? writing : IDLE;
      return isSameRecord(onItsWay.record, event.record) ? { term, onItsWay: null } : IDLE;
    case 'at-head':
      if (onItsWay?.phase !== 'moved' || !isSamePosition(onItsWay.after, event.position)) return writing;
      return { term, onItsWay: { ...onItsWay, phase: 'ready' } };
    case 'ended':
      return IDLE;
  }
}

function afterAnswer({ term }: Writing, onItsWay: InFlight, answer: Append): Writing {
  switch (answer.kind) {
    case 'appended':
      // The record stays here until the `taken` event.
      return { term, onItsWay };
    case 'moved':
      return { term, onItsWay: { ...onItsWay, phase: 'moved' } };
    case 'unknown':
      return { term, onItsWay: { ...onItsWay, phase: 'ready' } };
    case 'refused':
      return IDLE;
  }
}
