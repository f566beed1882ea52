/**
 * State of the record that this node is sending to the store, as a pure function of events.
 *
 * What was once sent for an index is all that is ever sent for it in that term, byte for byte. Otherwise one term and index could name two
 * entries. A record whose fate is unknown is therefore sent again unchanged, until a response of the store or a record that was read shows
 * what became of it.
 */
import type { LogPosition } from '../../lib/contract/model.ts';
import type { AppendResult, LogRecord } from './types.ts';

export interface InFlightRecord {
  /** Position at which the log is expected to end. */
  readonly after: LogPosition;
  readonly record: LogRecord;
  /**
   * `ready`: the record has to be sent, for the first time or again. `sent`: the response is awaited. `moved`: the store ends elsewhere, so
   * its newest entries have to be read first.
   */
  readonly phase: 'ready' | 'sent' | 'moved';
}

export interface WriterState {
  /** Term in which this node writes; null if it does not. */
  readonly term: number | null;
  /** Record that is being sent; null if none is. There is only one at a time, and proposals that arrive meanwhile share the next one. */
  readonly inFlight: InFlightRecord | null;
}

export type WriterEvent =
  | { readonly type: 'began'; readonly term: number }
  | { readonly type: 'formed'; readonly after: LogPosition; readonly record: LogRecord }
  | { readonly type: 'sent' }
  | { readonly type: 'answered'; readonly record: LogRecord; readonly result: AppendResult }
  /** A record was read, or appended by this node. */
  | { readonly type: 'taken'; readonly record: LogRecord }
  /** The store ends exactly where this node has read to. */
  | { readonly type: 'at-head'; readonly position: LogPosition }
  /** This node gives up its term and the record that it is sending. */
  | { readonly type: 'ended' };

const IDLE: WriterState = { term: null, inFlight: null };

export function isSamePosition(a: LogPosition, b: LogPosition): boolean {
  return a.index === b.index && a.term === b.term;
}

/** Whether two records have the same name, and therefore the same content. */
export function isSameRecord(a: LogRecord, b: LogRecord): boolean {
  return a.first === b.first && a.term === b.term;
}

export function nextWriterState(state: WriterState, event: WriterEvent): WriterState {
  const { term, inFlight } = state;
  switch (event.type) {
    case 'began':
      return { term: event.term, inFlight: null };
    case 'formed':
      return { term, inFlight: { after: event.after, record: event.record, phase: 'ready' } };
    case 'sent':
      return inFlight === null ? state : { term, inFlight: { ...inFlight, phase: 'sent' } };
    case 'answered':
      // A record that was read may have settled this one before the response came.
      return inFlight?.record === event.record ? stateAfterResult(state, inFlight, event.result) : state;
    case 'taken':
      if (inFlight === null) return event.record.term === term ? state : IDLE;
      return isSameRecord(inFlight.record, event.record) ? { term, inFlight: null } : IDLE;
    case 'at-head':
      if (inFlight?.phase !== 'moved' || !isSamePosition(inFlight.after, event.position)) return state;
      return { term, inFlight: { ...inFlight, phase: 'ready' } };
    case 'ended':
      return IDLE;
  }
}

function stateAfterResult({ term }: WriterState, inFlight: InFlightRecord, result: AppendResult): WriterState {
  switch (result.kind) {
    case 'appended':
      // The record stays here until the `taken` event.
      return { term, inFlight };
    case 'moved':
      return { term, inFlight: { ...inFlight, phase: 'moved' } };
    case 'unknown':
      return { term, inFlight: { ...inFlight, phase: 'ready' } };
    case 'refused':
      return IDLE;
  }
}
