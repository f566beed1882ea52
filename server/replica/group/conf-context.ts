import type { ConfState } from '../../raft/types.ts';
import type { MemberInfo } from '../../state/member-info.ts';
import type { Stamp } from '../../state/types.ts';
import type { ChangeAuthor } from '../../node/node-services.ts';

/** Data of a configuration change besides the ids. The core does not read it. */
export interface ConfContext {
  /** Members that the change adds or updates. */
  readonly members: readonly MemberInfo[];
  /** Author of the change; null if the leader made it by itself. */
  readonly by: ChangeAuthor | null;
  /** Stamp that the leader set just before it proposed the change. */
  readonly stamp: Stamp | null;
}

const EMPTY_CONTEXT: ConfContext = { members: [], by: null, stamp: null };

export function encodeConfContext(context: ConfContext): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(context));
}

/** @throws SyntaxError if the bytes are no such context, because something unknown has proposed the entry */
export function decodeConfContext(bytes: Uint8Array): ConfContext {
  if (bytes.byteLength === 0) return EMPTY_CONTEXT;
  const parsed: unknown = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes));
  if (typeof parsed !== 'object' || parsed === null || !('members' in parsed) || !Array.isArray(parsed.members))
    throw new SyntaxError('a configuration change carries no member list');
  return parsed as ConfContext;
}

/** Ids of all members, sorted. For a joint configuration, those of both halves. */
export function memberIds(conf: ConfState): readonly string[] {
  return [...new Set([...conf.voters, ...conf.learners, ...conf.votersOutgoing, ...conf.learnersNext])].toSorted();
}

/** Members after a change: the earlier ones and those that the change added, without any that the configuration no longer has. */
export function membersAfter(before: readonly MemberInfo[], added: readonly MemberInfo[], conf: ConfState): readonly MemberInfo[] {
  const byId = new Map<string, MemberInfo>();
  for (const member of [...before, ...added]) byId.set(member.id, member);
  return memberIds(conf).flatMap((id) => byId.get(id) ?? []);
}
