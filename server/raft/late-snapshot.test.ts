import { describe, expect, test } from 'vitest';
import { confOf } from './confchange.ts';
import { SingleNode, ofType } from './testing/single-node.ts';
import type { Message } from './types.ts';

describe('a snapshot whose leader has lost its term meanwhile', () => {
  const late: Message = { type: 'snap', from: '2', to: '1', term: 3, snapshot: { index: 5, term: 2, confState: confOf(['1', '2', '3']) } };
  const heartbeat: Message = { type: 'heartbeat', from: '3', to: '1', term: 4, commit: 0, read: 0 };

  test('is still installed, its sender is made to step down, and the current leader learns how far the log goes (R12)', () => {
    const lone = new SingleNode({ terms: [1, 1], hardState: { term: 3 } });
    lone.deliver(heartbeat);
    const sent = lone.deliver(late);
    expect(ofType(sent, 'app-resp')).toMatchObject([
      { to: '2', index: 0, term: 4 },
      { to: '3', index: 5, term: 4, rejected: false },
    ]);
    expect(lone.raw.status()).toMatchObject({
      role: 'follower',
      leader: '3',
      term: 4,
      firstIndex: 6,
      lastIndex: 5,
      commit: 5,
      applied: 5,
    });
  });

  test('drops no entry that was acknowledged to the current leader: the log has the position', () => {
    const lone = new SingleNode({ terms: [1, 1, 1, 1, 2, 2], hardState: { term: 4 } });
    lone.deliver(heartbeat);
    lone.node.step(late);
    expect(lone.node.takeReady().snapshot).toBeUndefined();
    expect(lone.raw.status()).toMatchObject({ lastIndex: 6, commit: 5 });
  });

  test('ends a candidacy of its receiver, whose vote stays given', () => {
    const lone = new SingleNode({ hardState: { term: 3 } });
    lone.raw.campaign();
    lone.settle();
    lone.deliver({ type: 'pre-vote-resp', from: '2', to: '1', term: 4, granted: true });
    expect(lone.raw.status()).toMatchObject({ role: 'candidate', term: 4 });
    lone.deliver(late);
    expect(lone.raw.status()).toMatchObject({ role: 'follower', term: 4, lastIndex: 5 });
    expect(lone.node.storage.hardState).toMatchObject({ term: 4, vote: '1' });
  });

  test('is ignored by a leader, and by a node that has committed as much', () => {
    const leader = new SingleNode({ terms: [1, 1], hardState: { term: 3 } });
    leader.lead();
    expect(ofType(leader.deliver(late), 'app-resp')).toMatchObject([{ to: '2', index: 0 }]);
    expect(leader.raw.status()).toMatchObject({ role: 'leader', lastIndex: 3, commit: 0 });
    const further = new SingleNode({ terms: [1, 1, 1, 1, 2, 2], hardState: { term: 4, commit: 5 } });
    further.settle();
    expect(ofType(further.deliver(late), 'app-resp')).toMatchObject([{ to: '2', index: 0 }]);
  });
});
