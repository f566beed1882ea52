/**
 * Heartbeats of many groups in one frame. Both ends of a connection remember the set of heartbeats that the last such frame stood for, and
 * the next frame contains only what has changed in it. A connection delivers everything in order or breaks, so both sets are always equal.
 * They begin empty on a new connection.
 *
 * The cores send and receive ordinary messages and know nothing of this. A group whose heartbeat is missing from the set gets none.
 * Responses to heartbeats form a set of their own.
 */
import { assert } from '../../lib/kernel/assert.ts';
import type { Message, PeerId } from '../raft/types.ts';
import { ByteReader, ByteWriter, str8Bytes, WireError } from './bytes.ts';

/** Maximum number of heartbeats in one set. If there are more, all are sent as ordinary messages. */
const SET_MAX = 4096;

/** A heartbeat without a read confirmation, or its response. */
type Beat = Extract<Message, { type: 'heartbeat' | 'heartbeat-resp' }>;
type BeatType = Beat['type'];
const TYPES: readonly BeatType[] = ['heartbeat', 'heartbeat-resp'];
/** Tags of the messages, the same as in `raft` frames. */
const TAGS: Record<BeatType, number> = { heartbeat: 7, 'heartbeat-resp': 8 };

const HEAD_BYTES = 7;
const CHANGED_BYTES = 18;

export type QueuedMessages = ReadonlyMap<string, readonly Message[]>;

interface SentBeat {
  readonly number: number;
  beat: Beat;
}

/** A frame that can be sent. Call `sent` afterwards, which updates the set. */
export interface HeartbeatsFrame {
  /** Heartbeats that the frame stands for, by group. */
  readonly beats: ReadonlyMap<string, Message>;
  readonly body: Buffer;
  /** To be called when the frame has been written. */
  readonly sent: () => void;
}

function isBeat(message: Message): message is Beat {
  return (message.type === 'heartbeat' || message.type === 'heartbeat-resp') && message.read === 0;
}

function commitOf(beat: Beat): number {
  return beat.type === 'heartbeat' ? beat.commit : 0;
}

/** The sending end of one connection. */
export class HeartbeatsOut {
  readonly #sets: Record<BeatType, Map<string, SentBeat>> = { heartbeat: new Map(), 'heartbeat-resp': new Map() };

  /**
   * Plans frames for the heartbeats among these messages. If only a few of the set are queued, they are sent as ordinary messages, because
   * a frame that removes all others from the set would be larger.
   */
  *plan(queued: QueuedMessages, bytesMax: number): Generator<HeartbeatsFrame, void, undefined> {
    const beatsByType: Record<BeatType, Map<string, Beat>> = { heartbeat: new Map(), 'heartbeat-resp': new Map() };
    for (const [group, messages] of queued) {
      for (const message of messages) if (isBeat(message)) beatsByType[message.type].set(group, message);
    }
    for (const type of TYPES) {
      const beats = beatsByType[type];
      if (beats.size === 0 || beats.size > SET_MAX || 2 * beats.size < this.#sets[type].size) continue;
      const frame = this.#frame(type, beats);
      if (frame.body.length <= bytesMax) yield frame;
    }
  }

  #frame(type: BeatType, beats: ReadonlyMap<string, Beat>): HeartbeatsFrame {
    const set = this.#sets[type];
    const removed: { readonly group: string; readonly number: number }[] = [];
    const added: { readonly group: string; readonly number: number; readonly beat: Beat }[] = [];
    const changed: { readonly entry: SentBeat; readonly beat: Beat }[] = [];
    const usedNumbers = new Set<number>();
    for (const [group, entry] of set) {
      const beat = beats.get(group);
      const hasSamePeers = beat !== undefined && beat.from === entry.beat.from && beat.to === entry.beat.to;
      if (!hasSamePeers) removed.push({ group, number: entry.number });
      else if (beat.term !== entry.beat.term || commitOf(beat) !== commitOf(entry.beat)) changed.push({ entry, beat });
      if (hasSamePeers) usedNumbers.add(entry.number);
    }
    let number = 0;
    for (const [group, beat] of beats) {
      const entry = set.get(group);
      if (entry !== undefined && usedNumbers.has(entry.number) && entry.beat.from === beat.from && entry.beat.to === beat.to) continue;
      while (usedNumbers.has(number)) number += 1;
      usedNumbers.add(number);
      added.push({ group, number, beat });
    }
    const addedBytes = added.reduce((sum, { group, beat }) => sum + 18 + str8Bytes(group) + str8Bytes(beat.from) + str8Bytes(beat.to), 0);
    const writer = new ByteWriter(Buffer.allocUnsafe(HEAD_BYTES + 2 * removed.length + addedBytes + CHANGED_BYTES * changed.length));
    writer.u8(TAGS[type]);
    writer.u16(removed.length);
    for (const one of removed) writer.u16(one.number);
    writer.u16(added.length);
    for (const one of added) {
      writer.u16(one.number);
      writer.str8(one.group);
      writer.str8(one.beat.from);
      writer.str8(one.beat.to);
      writer.u64(one.beat.term);
      writer.u64(commitOf(one.beat));
    }
    writer.u16(changed.length);
    for (const { entry, beat } of changed) {
      writer.u16(entry.number);
      writer.u64(beat.term);
      writer.u64(commitOf(beat));
    }
    assert(writer.offset === writer.buffer.length, 'a beats frame has the size that was planned');
    const sent = (): void => {
      for (const { group } of removed) set.delete(group);
      for (const { group, number: at, beat } of added) set.set(group, { number: at, beat });
      for (const { entry, beat } of changed) entry.beat = beat;
    };
    return { beats, body: writer.buffer, sent };
  }
}

interface ReceivedBeat {
  readonly group: string;
  readonly beat: Beat;
}

/** The receiving end of one connection. */
export class HeartbeatsIn {
  readonly #sets: Record<BeatType, Map<number, ReceivedBeat>> = { heartbeat: new Map(), 'heartbeat-resp': new Map() };

  /**
   * All heartbeats that the frame stands for.
   *
   * @throws WireError
   */
  read(body: Uint8Array): Iterable<{ readonly group: string; readonly beat: Message }> {
    const reader = new ByteReader(body);
    const tag = reader.u8();
    const type = TYPES.find((one) => TAGS[one] === tag);
    if (type === undefined) throw new WireError(`beats of type ${tag}`);
    const set = this.#sets[type];
    for (let left = reader.count(reader.u16(), 2); left > 0; left -= 1) {
      const number = reader.u16();
      if (!set.delete(number)) throw new WireError(`beat ${number} is in no set`);
    }
    for (let left = reader.count(reader.u16(), 21); left > 0; left -= 1) {
      const number = reader.u16();
      if (set.has(number) || set.size >= SET_MAX) throw new WireError(`beat ${number} cannot be added`);
      const group = reader.str8();
      const [from, to] = [reader.str8(), reader.str8()];
      set.set(number, { group, beat: beatOf(type, from, to, reader.u64(), reader.u64()) });
    }
    for (let left = reader.count(reader.u16(), CHANGED_BYTES); left > 0; left -= 1) {
      const number = reader.u16();
      const known = set.get(number);
      if (known === undefined) throw new WireError(`beat ${number} is in no set`);
      set.set(number, { group: known.group, beat: beatOf(type, known.beat.from, known.beat.to, reader.u64(), reader.u64()) });
    }
    reader.end();
    return set.values();
  }
}

function beatOf(type: BeatType, from: PeerId, to: PeerId, term: number, commit: number): Beat {
  return type === 'heartbeat' ? { type, from, to, term, commit, read: 0 } : { type, from, to, term, read: 0 };
}
