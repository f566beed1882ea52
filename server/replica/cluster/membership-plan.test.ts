import { describe, expect, test } from 'vitest';
import type { ConfState } from '../../raft/types.ts';
import type { MemberInfo } from '../../state/member-info.ts';
import { type MembershipView, planAdd, planPromotion, planRemove, planRole } from './membership-plan.ts';

function member(name: string, more: Partial<MemberInfo> = {}): MemberInfo {
  return { id: `${name}@1`, name, incarnation: '1', peer: `${name}:1`, url: `http://${name}`, ...more };
}

function conf(voters: readonly string[], learners: readonly string[] = []): ConfState {
  return { voters, learners, votersOutgoing: [], learnersNext: [], autoLeave: false };
}

interface Scenario {
  readonly voters?: readonly string[];
  readonly learners?: readonly MemberInfo[];
  readonly dead?: readonly string[];
  /** Members that still count as alive, but were not heard from since the change was asked for. */
  readonly silent?: readonly string[];
  readonly self?: string;
}

const nameOf = (id: string): string => id.slice(0, id.indexOf('@'));

/** The leader's view of its group; by default n1 leads and n1 to n3 vote. */
function view({ voters = ['n1', 'n2', 'n3'], learners = [], dead = [], silent = [], self = 'n1' }: Scenario = {}): MembershipView {
  return {
    self: `${self}@1`,
    conf: conf(
      voters.map((name) => `${name}@1`),
      learners.map(({ id }) => id),
    ),
    members: [...voters.map((name) => member(name)), ...learners],
    alive: (id) => !dead.includes(nameOf(id)),
    responds: (id) => ![...dead, ...silent].includes(nameOf(id)),
    match: (id) => (id === 'n3@1' ? 9 : 5),
  };
}

const fresh = (name: string): MemberInfo => member(name, { id: `${name}@2`, incarnation: '2' });

describe('adding', () => {
  test('adds a learner that has yet to join', () => {
    expect(planAdd(view(), fresh('n4'), null)).toMatchObject({
      kind: 'propose',
      changes: [{ type: 'add-learner', id: 'n4@2' }],
      members: [{ id: 'n4@2', claim: null }],
    });
  });

  test('is idempotent', () => {
    const awaited = member('n4', { claim: null });
    expect(planAdd(view({ learners: [awaited] }), fresh('n4'), null)).toEqual({ kind: 'done', member: awaited });
    expect(planAdd(view({ learners: [fresh('n4')] }), fresh('n4'), null)).toMatchObject({ kind: 'done' });
  });

  test.each([
    ['a name that votes', fresh('n2'), null, 'member-exists'],
    ['an address that is taken', { ...fresh('n4'), peer: 'n2:1' }, null, 'member-exists'],
    ['the place of nobody', fresh('n4'), 'n9', 'member-not-found'],
    ['a new disk for one that lives', fresh('n2'), 'n2', 'member-alive'],
    ['a new disk for the leader', fresh('n1'), 'n1', 'member-alive'],
  ] as const)('refuses %s', (_what, wanted, replaces, code) => {
    expect(planAdd(view(), wanted, replaces)).toMatchObject({ kind: 'refused', code });
  });

  test('refuses the name of a member that has joined, though it does not vote yet', () => {
    expect(planAdd(view({ learners: [member('n4', { claim: 'c' })] }), fresh('n4'), null)).toMatchObject({ code: 'member-exists' });
  });
});

describe('replacing', () => {
  test('takes out a lost disk and brings the new one in one change', () => {
    expect(planAdd(view({ dead: ['n2'] }), fresh('n2'), 'n2')).toMatchObject({
      kind: 'propose',
      changes: [
        { type: 'remove', id: 'n2@1' },
        { type: 'add-learner', id: 'n2@2' },
      ],
    });
  });

  test('keeps the vote of a member until its successor has caught up, and swaps both in one change', () => {
    const successor = member('n4', { claim: 'c', replaces: 'n2@1' });
    expect(planAdd(view(), fresh('n4'), 'n2')).toMatchObject({
      changes: [{ type: 'add-learner', id: 'n4@2' }],
      members: [{ replaces: 'n2@1' }],
    });
    const plan = planPromotion(view({ learners: [successor] }), 'n4@1', 3);
    expect(plan).toMatchObject({
      kind: 'propose',
      changes: [
        { type: 'add-voter', id: 'n4@1' },
        { type: 'remove', id: 'n2@1' },
      ],
    });
    expect(plan?.kind === 'propose' ? plan.members : null).toEqual([member('n4', { claim: 'c' })]);
  });

  test('is done by one successor only', () => {
    const rival = member('n5', { claim: null, replaces: 'n2@1' });
    expect(planAdd(view({ learners: [rival] }), fresh('n4'), 'n2')).toMatchObject({ code: 'member-change-pending' });
  });

  test('transfers leadership before the leader is removed', () => {
    const successor = member('n4', { claim: 'c', replaces: 'n1@1' });
    expect(planPromotion(view({ learners: [successor] }), 'n4@1', 5)).toEqual({ kind: 'hand-over', to: 'n3@1' });
  });

  test('of the only voter passes through a configuration with two voters', () => {
    const successor = member('n4', { claim: 'c', replaces: 'n1@1' });
    expect(planPromotion(view({ voters: ['n1'], learners: [successor] }), 'n4@1', 5)).toMatchObject({
      changes: [{ type: 'add-voter', id: 'n4@1' }],
      members: [],
    });
    const both = { ...view({ voters: ['n1', 'n4'] }), members: [member('n1'), successor] };
    expect(planPromotion(both, 'n4@1', 5)).toEqual({ kind: 'hand-over', to: 'n4@1' });
    expect(planPromotion({ ...both, self: 'n4@1' }, 'n4@1', 5)).toMatchObject({ changes: [{ type: 'remove', id: 'n1@1' }] });
  });
});

describe('removing', () => {
  test.each([
    ['a member', 'n2', {}, { kind: 'propose', changes: [{ type: 'remove', id: 'n2@1' }] }],
    ['a dead member', 'n2', { dead: ['n2'] }, { kind: 'propose' }],
    ['a learner, whoever is dead', 'n4', { learners: [member('n4')], dead: ['n2', 'n3'] }, { kind: 'propose' }],
    ['nobody', 'n9', {}, { kind: 'refused', code: 'member-not-found' }],
    ['the last voter', 'n1', { voters: ['n1'] }, { kind: 'refused', code: 'last-voter' }],
    ['a live voter beside a dead one', 'n2', { dead: ['n3'] }, { kind: 'refused', code: 'quorum-at-risk' }],
    ['a live voter beside one that was not heard from since', 'n2', { silent: ['n3'] }, { kind: 'refused', code: 'quorum-at-risk' }],
    ['a voter that was not heard from since', 'n2', { silent: ['n2'] }, { kind: 'propose' }],
    ['the leader', 'n1', {}, { kind: 'hand-over', to: 'n3@1' }],
  ] as const)('%s', (_what, name, scene, plan) => {
    expect(planRemove(view(scene as Scenario), name)).toMatchObject(plan);
  });
});

describe('making voters', () => {
  const learner = member('n4', { claim: 'c' });

  test('stops at the maximum number of voters', () => {
    expect(planPromotion(view({ learners: [learner] }), 'n4@1', 3)).toBeNull();
    expect(planPromotion(view({ learners: [learner] }), 'n4@1', 4)).toMatchObject({ changes: [{ type: 'add-voter', id: 'n4@1' }] });
  });

  test('waits while too few voters would be alive', () => {
    expect(planPromotion(view({ learners: [learner], dead: ['n2', 'n3'] }), 'n4@1', 5)).toBeNull();
  });
});

describe('read replicas', () => {
  const eu1 = member('eu1', { readReplica: true });

  test('are not promoted, however few voters there are', () => {
    expect(planPromotion(view({ voters: ['n1'], learners: [eu1] }), eu1.id, 5)).toBeNull();
  });

  test('pass their role on to a new disk and to a successor, which takes over without a vote', () => {
    const scene = { learners: [eu1], dead: ['eu1'] };
    for (const name of ['eu1', 'eu2']) expect(planAdd(view(scene), fresh(name), 'eu1')).toMatchObject({ members: [{ readReplica: true }] });
    const eu2 = member('eu2', { readReplica: true, replaces: eu1.id });
    expect(planPromotion(view({ learners: [eu1, eu2] }), eu2.id, 5)).toMatchObject({ changes: [{ type: 'remove', id: eu1.id }] });
  });

  test.each([
    ['n2', true, {}, { kind: 'propose', changes: [{ type: 'add-learner', id: 'n2@1' }], members: [{ readReplica: true }] }],
    ['n1', true, {}, { kind: 'hand-over' }],
    ['n2', true, { silent: ['n3'] }, { code: 'quorum-at-risk' }],
    ['n1', true, { voters: ['n1'] }, { code: 'last-voter', detail: 'n1 is the only voter, and without one there is no cluster' }],
    ['eu1', true, {}, { kind: 'done' }],
    ['eu1', false, {}, { kind: 'propose', changes: [{ type: 'add-learner', id: 'eu1@1' }] }],
    ['eu1', false, { silent: ['eu1'] }, { code: 'quorum-at-risk' }],
    ['eu1', false, { voters: ['n1', 'n2', 'n3', 'n4', 'n5'] }, { code: 'too-many-voters' }],
    ['eu1', false, { learners: [eu1, member('n4')] }, { kind: 'propose' }],
    ['eu1', false, { learners: [eu1, member('n4'), member('n5', { replaces: 'n2@1' })] }, { kind: 'propose' }],
    [
      'eu1',
      false,
      { learners: [eu1, member('eu2'), member('n4', { claim: null })] },
      { code: 'too-many-voters', detail: expect.stringContaining('eu2, n4') as unknown },
    ],
    ['n2', true, { learners: [member('n4', { replaces: 'n2@1' })] }, { code: 'member-change-pending' }],
    ['n9', true, {}, { code: 'member-not-found' }],
  ])('%s to readReplica=%s with %j', (name, readReplica, scene, plan) => {
    expect(planRole(view({ learners: [eu1], ...scene }), name, readReplica, 5)).toMatchObject(plan);
  });
});
