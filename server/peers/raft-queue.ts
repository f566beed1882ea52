import { assert } from '../../lib/kernel/assert.ts';
import type { Message } from '../raft/types.ts';
import { type HeartbeatsFrame, HeartbeatsOut, type QueuedMessages } from './heartbeats.ts';
import { ByteWriter } from './bytes.ts';
import { planRaftFrames, type RaftFramePlan, writeRaftBody } from './codec.ts';
import type { Connection } from './connection.ts';
import { encodeFrame, FRAME_HEADER_BYTES, sealFrame } from './frame.ts';
import type { ClockValue, PeerLimits, RaftDropReason } from './types.ts';

/** Messages that a flush could not send. */
export interface RaftDrop {
  readonly group: string;
  readonly messages: readonly Message[];
  readonly reason: RaftDropReason;
}

/** Messages for one peer that wait for the next flush, by group. */
export class RaftQueue {
  readonly #limits: PeerLimits;
  /** Set of heartbeats on the connection that was last written to. */
  #beats: { readonly connection: Connection; readonly out: HeartbeatsOut } | null = null;
  #groups = new Map<string, Message[]>();

  constructor(limits: PeerLimits) {
    this.#limits = limits;
  }

  get empty(): boolean {
    return this.#groups.size === 0;
  }

  add(group: string, messages: readonly Message[]): void {
    if (messages.length === 0) return;
    const queued = this.#groups.get(group);
    if (queued === undefined) this.#groups.set(group, [...messages]);
    else queued.push(...messages);
  }

  /**
   * Writes all messages in one piece, with one or more frames per group. They have left when this returns.
   *
   * @returns the number of messages sent, and those that were not
   */
  flush(connection: Connection | null, clock: ClockValue): { readonly sent: number; readonly drops: readonly RaftDrop[] } {
    const groups = this.#groups;
    this.#groups = new Map();
    const drops: RaftDrop[] = [];
    if (connection === null) {
      for (const [group, messages] of groups) drops.push({ group, messages, reason: 'not-connected' });
      return { sent: 0, drops };
    }
    const beats = this.#planBeats(connection, groups);
    const frames: { readonly group: string; readonly plan: RaftFramePlan }[] = [];
    let bytes = 0;
    let sent = 0;
    const room = this.#limits.raftQueueBytesMax - connection.queuedBytes;
    const buffers: Buffer[] = [];
    for (const frame of beats) {
      const frameBytes = FRAME_HEADER_BYTES + frame.body.length;
      if (bytes + frameBytes > room) {
        for (const [group, beat] of frame.beats) drops.push({ group, messages: [beat], reason: 'queue-full' });
        continue;
      }
      buffers.push(encodeFrame('beats', 0, clock, frame.body));
      frame.sent();
      bytes += frameBytes;
      sent += 1;
    }
    const beatBytes = bytes;
    for (const [group, messages] of groups) {
      const planned = planRaftFrames(group, withoutBeats(messages, group, beats), this.#limits.raftFrameBytesMax);
      if (planned.tooLarge.length > 0) drops.push({ group, messages: planned.tooLarge, reason: 'too-large' });
      for (const plan of planned.frames) {
        const frameBytes = FRAME_HEADER_BYTES + plan.bodyBytes;
        if (bytes + frameBytes > room) {
          drops.push({ group, messages: plan.messages, reason: 'queue-full' });
          continue;
        }
        frames.push({ group, plan });
        bytes += frameBytes;
        sent += plan.messages.length;
      }
    }
    if (bytes > beatBytes) buffers.push(encodeFrames(frames, bytes - beatBytes, clock));
    const [first] = buffers;
    if (first !== undefined) connection.writeNow(buffers.length === 1 ? first : Buffer.concat(buffers, bytes));
    return { sent, drops };
  }

  #planBeats(connection: Connection, groups: QueuedMessages): readonly HeartbeatsFrame[] {
    if (this.#beats?.connection !== connection) this.#beats = { connection, out: new HeartbeatsOut() };
    return [...this.#beats.out.plan(groups, this.#limits.raftFrameBytesMax)];
  }
}

/** Messages that no frame of heartbeats stands for. */
function withoutBeats(messages: readonly Message[], group: string, frames: readonly HeartbeatsFrame[]): readonly Message[] {
  if (frames.length === 0) return messages;
  const beats = frames.flatMap((frame) => frame.beats.get(group) ?? []);
  return beats.length === 0 ? messages : messages.filter((message) => !beats.includes(message));
}

function encodeFrames(
  frames: readonly { readonly group: string; readonly plan: RaftFramePlan }[],
  bytes: number,
  clock: ClockValue,
): Buffer {
  const writer = new ByteWriter(Buffer.allocUnsafe(bytes));
  for (const { group, plan } of frames) {
    const start = writer.offset;
    writer.offset += FRAME_HEADER_BYTES;
    writeRaftBody(writer, group, plan);
    sealFrame(writer.buffer, start, writer.offset, 'raft', 0, clock);
  }
  assert(writer.offset === bytes, 'frames have the size that was planned');
  return writer.buffer;
}
