/** A log that rises through level 12 to 13. The hash that 0.10.0 computed for it is pinned, so it never changes. */
import { assert } from '../../../lib/kernel/assert.ts';
import type { CommandBody, Step } from '../types.ts';
import { ANN, EXPIRE_NOTHING, type Harness, put, write } from './harness.ts';
import { replayLevel11 } from './level-11-log.ts';

const PLAN = { stages: [100], bake: '2m', timeout: '5m', maxSilent: 5 };

/** Runs the same commands at both levels, each in its own namespace, and then those that only level 13 has. */
export function replayLevel13(): Harness {
  const h = replayLevel11();
  const run = (body: CommandBody, actor = ANN): void => {
    const { result } = h.run(body, { actor, epoch: h.query('guard', {}), change: `c${h.log.index}` });
    assert(result?.kind.endsWith('refused') === false, `${JSON.stringify(body)} gives ${JSON.stringify(result)}`);
  };
  const targetOf = (number: number) => ({ namespace: `level-${h.log.level}`, number, iteration: Math.min(number, 1), after: null });
  const step = (number: number, one: Step): void => run({ type: 'step-change', ...targetOf(number), step: one });
  const create = (key: string, revision: number, value: string, undoes?: readonly number[]): void => {
    const changes = [{ op: 'put', key, revision, type: 'text', value, description: 'Proposed', undoes } as const];
    step(0, { kind: 'create', title: key, description: '', draft: false, reverts: null, aliases: [], origin: 'apply', changes });
  };

  for (const level of [12, 13]) {
    run({ type: 'raise-level', level });
    h.log.level = level;
    const { namespace } = targetOf(0);
    for (const value of ['good', 'bad']) run(write(namespace, [put('undone', value), put('rolled', value)]));
    run({ type: 'restore', namespace, key: 'undone', revision: 1, message: '', undoes: [2] });
    create('rolled', 2, 'good', [2]);
    step(1, { kind: 'rollout-start', plan: PLAN, history: 'c.l', approvals: [] });
    create('urgent', 0, 'waits');
    step(2, { kind: 'auto-publish', text: '', plan: PLAN });
    create('urgent', 0, 'now');
    run({ type: 'publish-change', ...targetOf(3), approvals: [], emergency: 'outage', createNamespace: true });
    create('closed', 0, 'waits');
    step(4, { kind: 'auto-publish', text: '' });
    step(4, { kind: 'close', text: '' });
    create('blocked', 0, 'first');
    run({ type: 'step-change', ...targetOf(5), step: { kind: 'request-changes', text: 'no' } }, { keyId: 'k2', name: 'bob' });
    step(5, { kind: 'supersede', text: 'Later', keeps: false });
    create('blocked', 0, 'second');
    run({ type: 'create-group', expectedEpoch: h.query('registry', {}).epoch, id: namespace, members: null });
    const { epoch, routes, partitions } = h.query('registry', {});
    run({
      type: 'change-routes',
      expectedEpoch: epoch,
      routes: [...routes, { prefix: `moved-${level}`, group: namespace }],
      partitions,
      moves: [],
    });
  }

  const undone = h.query('stops', { namespace: 'level-13', prefix: '', scope: null, keys: ['undone'], after: null, rowsMax: 1 }).rows;
  run({ type: 'agree-stops', namespace: 'level-13', stops: undone.map(({ key, id }) => ({ key, id, revision: 3 })) });
  run({ type: 'lift-stops', namespace: 'shop', change: null, key: 'a' });
  run({ type: 'put-namespace', namespace: 'pay', description: 'Pay', owner: null, ifAbsent: true });
  const key = { id: 'k3', name: 'app', role: 'viewer', scope: ['shop'], expiresAtMs: null, secretHash: 'cd' } as const;
  run({ type: 'create-key', ...key, reveal: true, revealSources: ['pay'] });
  run({ ...EXPIRE_NOTHING, revisionsPerKey: 1 });
  return h;
}
