import { describe, expect, test } from 'vitest';
import { COMMAND_LEVEL_MAX } from '../../lib/contract/command-levels.ts';
import type { Hello, PeerState } from '../peers/types.ts';
import { commonMemberLevel, advertisedLevels, tooOldReason } from './levels.ts';

const NEXT = COMMAND_LEVEL_MAX + 1;

function hello(name: string, levelMax: number, levelMin = 1): Hello {
  return {
    name,
    formed: true,
    clusterId: 'c',
    lineageId: 'l',
    incarnation: 'i',
    listHash: null,
    peerAddress: `${name}:1`,
    url: `http://${name}`,
    levelMin,
    levelMax,
    buildVersion: '9.9.9',
  };
}

function state(change: Partial<PeerState>): PeerState {
  return {
    connected: true,
    raftConnected: true,
    bulkConnected: true,
    lastHeardMs: 0,
    rttMs: 1,
    refused: null,
    hello: null,
    ...change,
  };
}

const members = ['n1', 'n2', 'n3'].map((name) => ({ id: `${name}@i`, name, incarnation: 'i', peer: `${name}:1`, url: `http://${name}` }));

function common(peers: Readonly<Record<string, PeerState | null>>): number | null {
  return commonMemberLevel({ name: 'n1' }, members, { state: (name) => peers[name] ?? null })?.level ?? null;
}

describe('the level of a cluster', () => {
  test('is one that every member knows, and unknown while one is away', () => {
    const newer = state({ hello: hello('n2', NEXT) });
    expect(common({ n2: newer, n3: newer })).toBe(COMMAND_LEVEL_MAX);
    expect(common({ n2: newer, n3: state({ hello: hello('n3', 0) }) })).toBe(0);
    expect(common({ n2: newer, n3: state({ hello: hello('n3', NEXT), connected: false }) })).toBeNull();
    expect(common({ n2: newer, n3: null })).toBeNull();
    expect(commonMemberLevel({ name: 'n1' }, members.slice(0, 1), { state: () => null })?.level).toBe(COMMAND_LEVEL_MAX);
  });

  test('is the lowest that its members advertise', () => {
    expect(advertisedLevels(null)).toEqual({ levelMin: 1, levelMax: COMMAND_LEVEL_MAX });
    expect(advertisedLevels(COMMAND_LEVEL_MAX)).toEqual({ levelMin: COMMAND_LEVEL_MAX, levelMax: COMMAND_LEVEL_MAX });
  });

  test('stops a program that does not know it, but only if a member of the same cluster reports it', () => {
    const own = { clusterId: 'c', lineageId: 'l' };
    const refused = (remote: Hello | null, reason: 'level' | 'removed' = 'level') => ({ reason, by: 'peer', hello: remote }) as const;
    expect(tooOldReason(own, refused(hello('n2', NEXT, NEXT)))).toContain(`risen to level ${NEXT}, as n2 says (version 9.9.9)`);
    expect(tooOldReason(own, refused(hello('n2', NEXT, COMMAND_LEVEL_MAX)))).toBeNull();
    expect(tooOldReason(own, refused(hello('n2', NEXT, NEXT), 'removed'))).toBeNull();
    expect(tooOldReason({ ...own, lineageId: 'other' }, refused(hello('n2', NEXT, NEXT)))).toBeNull();
    expect(tooOldReason({ clusterId: null, lineageId: null }, refused({ ...hello('n2', NEXT, NEXT), clusterId: null }))).toBeNull();
    expect(tooOldReason(own, refused(null))).toBeNull();
    expect(tooOldReason(own, null)).toBeNull();
  });
});
