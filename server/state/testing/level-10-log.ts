/** A log of level 10 with the commands whose effect level 11 extends. The hash that 0.7.0 computed for it is pinned, so it never changes. */
import { assert } from '../../../lib/kernel/assert.ts';
import { SqliteStateMachine } from '../sqlite-state-machine.ts';
import type { CommandBody, Step } from '../types.ts';
import { GENESIS, Harness, put, write } from './harness.ts';

const PLAN = { stages: [100], bake: '2m', timeout: '5m', maxSilent: 5 };
const TARGET = { namespace: 'shop', number: 1, iteration: 1, after: null };
const step = (one: Step): CommandBody => ({ type: 'step-change', ...TARGET, step: one });

export function replayLevel10(): Harness {
  const h = new Harness(SqliteStateMachine.open(':memory:', { create: { ...GENESIS, level: 10 } }));
  const run = (body: CommandBody): void => {
    const outcome = h.outcome(body, { epoch: h.query('guard', {}), change: 'c1', idempotency: { scope: `s${h.log.index}`, request: 'q' } });
    assert(outcome === 'written' || outcome === 'request', `${JSON.stringify(body)} is accepted`);
  };
  const changes = [{ op: 'put', key: 'size', revision: 0, type: 'number', value: '1', description: null } as const];
  const create = { kind: 'create', title: 'Size', description: '', draft: false, reverts: null, aliases: [], changes } as const;
  run(write('shop', [put('port', '80')]));
  run({ type: 'step-change', ...TARGET, number: 0, iteration: 0, step: create });
  run(step({ kind: 'auto-publish', text: '', plan: PLAN }));
  run(step({ kind: 'supersede', text: '', keeps: true }));
  run(step({ kind: 'rollout-start', plan: PLAN, history: 'c.l', approvals: [] }));
  const { id = '', sequence = 0 } = h.query('rollout', { namespace: 'shop', number: 1, known: null })?.rollout?.head ?? {};
  for (const action of ['pause', 'pause', 'resume'] as const)
    run(step({ kind: 'rollout-control', id, sequence: null, action, cause: 'silent', text: 'why', blamed: [] }));
  const rollout = { id, sequence: sequence + 2 };
  run({ type: 'publish-change', ...TARGET, approvals: [], emergency: null, createNamespace: true, rollout, metricWarning: 'not covered' });
  return h;
}
