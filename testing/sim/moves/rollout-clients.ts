/**
 * Rollouts while their namespace moves. Two drivers run the real decisions on the state of any replica, and race with each other, with
 * rejections and with writes.
 */
import { completePlan, isActive } from '../../../lib/contract/rollouts.ts';
import { assert, must } from '../../../lib/kernel/assert.ts';
import { ReplicaUnavailableError } from '../../../server/engine/types.ts';
import { ServiceError } from '../../../server/services/errors.ts';
import { decide } from '../../../server/features/rollouts/decide.ts';
import type { Timers } from '../../../server/features/rollouts/observation.ts';
import type { CommandBody, RolloutRow, StateReader, Step } from '../../../server/state/types.ts';
import type { Gateway } from './gateway.ts';
import type { MoverContext } from './mover-client.ts';

export const ROLLOUT_NAMESPACE = 'x';
const namespace = ROLLOUT_NAMESPACE;
const key = 'rolled';
const THINK_MS = 60;
/** Time that passes for the drivers with each observation. */
const TICK_MS = 2000;
const plan = completePlan({ stages: [1, 100], bake: '1s', maxUnavailable: '100%' });
const connected = ['a', 'b', 'c'].map((name) => ({ instance: name, name, caller: 'app', callerId: 'app', service: 'app' }));
const LIST = { type: 'changeRequests', namespace, scope: null, among: 'all', before: null, rowsMax: 10_000 } as const;
const WRITE: CommandBody = {
  type: 'write',
  namespace,
  operations: [{ op: 'put', key, value: 'direct', type: 'text', validFor: ['text'] }],
  message: '',
  createNamespace: true,
};

function stepOf({ number, iteration }: Pick<RolloutRow, 'number' | 'iteration'>, step: Step): CommandBody {
  return { type: 'step-change', namespace, number, iteration, after: null, step };
}

export class RolloutClients {
  readonly #context: Omit<MoverContext, 'truth' | 'name'>;
  readonly #drivers: (Timers | null)[] = [null, null];
  /** Ids of the rollouts with an acknowledged rejection. */
  readonly #rejected = new Set<string>();
  #nowMs = 0;

  constructor(context: Omit<MoverContext, 'truth' | 'name'>) {
    this.#context = context;
  }

  start(): void {
    const { scheduler, random, active, gateway, failed } = this.#context;
    scheduler.after(random.between(0, THINK_MS), null, () => {
      if (!active()) return;
      this.#nowMs += TICK_MS;
      try {
        for (const driver of this.#drivers.keys()) this.#act(gateway(), driver);
      } catch (error) {
        if (!(error instanceof ReplicaUnavailableError || error instanceof ServiceError)) failed(error);
      }
      this.start();
    });
  }

  #act(node: Gateway | null, driver: number): void {
    if (node === null) return;
    const { engine, map } = node;
    const group = map.groupOf(namespace);
    const read = node.serves(group) ? engine.read(group, { type: 'rollout', namespace, number: null, known: null }).data : null;
    if (read === null) return;
    const { rollout } = read;
    const revision = engine.read(group, { type: 'entryHeads', namespace, keys: [key] }).data[0]?.revision ?? 0;
    if (rollout !== null && isActive(rollout.head.state)) {
      assert(rollout.changes[0]?.revision === revision, () => `rollout ${rollout.head.id} masks revision ${revision}`);
      assert(
        rollout.instances.every(({ service }) => service === 'app'),
        () => `rollout ${rollout.head.id} has lost a service`,
      );
      this.#drive(node, driver, rollout);
    } else if (driver === 0) {
      const [newest] = engine.read(group, { ...LIST, rowsMax: 1 }).data.rows;
      const changes = [{ op: 'put', key, revision, type: 'text', value: 'candidate', description: null }] as const;
      this.#send(
        node,
        newest?.state === 'open' && newest.outOfDate.length === 0
          ? stepOf(newest, { kind: 'rollout-start', plan, history: '', approvals: [] })
          : stepOf(
              { number: 0, iteration: 0 },
              { kind: 'create', title: 'Change', description: '', draft: false, reverts: null, aliases: [], changes },
            ),
      );
    }
  }

  #drive(node: Gateway, driver: number, rollout: RolloutRow): void {
    const { random, gateway } = this.#context;
    const { head, number, iteration } = rollout;
    const { id, sequence } = head;
    const nowMs = this.#nowMs;
    const instances = new Map(rollout.instances.map((one) => [one.instance, one]));
    const reports = new Map(rollout.instances.map(({ instance }) => [instance, { status: 'accepted', atMs: nowMs }] as const));
    const [timers, decision] = decide(this.#drivers[driver] ?? null, {
      head,
      instances,
      connected,
      reports,
      missing: [],
      overloaded: [],
      healthFailures: null,
      metrics: [],
      history: '',
      nowMs,
      wallMs: head.startedMs,
    });
    this.#drivers[driver] = timers;
    if (decision === null) return;
    if (random.chance(decision.kind === 'publish' ? 0.5 : 0.1)) {
      const rejection = stepOf(rollout, { kind: 'rollout-report', id, instance: 'a', status: 'rejected', reason: 'exited' });
      this.#send(gateway() ?? node, random.chance(0.6) ? rejection : WRITE);
    }
    const publication = {
      namespace,
      number,
      iteration,
      after: null,
      approvals: [],
      emergency: null,
      createNamespace: true,
      rollout: { id, sequence },
    };
    this.#send(node, decision.kind === 'publish' ? { type: 'publish-change', ...publication } : stepOf(rollout, decision));
  }

  #send(node: Gateway, body: CommandBody): void {
    const { engine, map } = node;
    const group = map.groupOf(namespace);
    if (!node.serves(group)) return;
    const command = { actor: { keyId: 'rollout', name: 'rollout' }, requestId: 'rollout', idempotency: null, body };
    void engine.propose(group, command, { timeoutMs: 1_000, forward: 'always', frees: false, after: null }).then((outcome) => {
      const isAccepted = outcome.kind === 'applied' && outcome.applied.result?.kind === 'request';
      if (isAccepted && body.type === 'step-change' && body.step.kind === 'rollout-report') this.#rejected.add(body.step.id);
      return this.#context.trace(() => `rollout ${body.type} in ${group}: ${JSON.stringify(outcome)}`);
    });
  }

  /** @param owner state of the group that keeps the namespace at the end */
  checkEnd(owner: StateReader): void {
    const { counts } = this.#context;
    const revisions = owner.read({ type: 'history', namespace, key, beforeRevision: null, rowsMax: 10_000 }).data.rows;
    counts.rejections += this.#rejected.size;
    for (const { number } of owner.read(LIST).data.rows) {
      const { steps, changes, published, rollout } = must(
        owner.read({ type: 'changeRequest', namespace, number, detail: 'all' }).data,
        'it was listed',
      );
      const story = steps.map(({ kind }) => kind.replace('rollout-', '')).join(' ');
      assert(
        /^create( start( stage){0,2} rollback)*( start( stage){0,2}| start stage stage publish)?$/.test(story),
        () => `request ${number} went: ${story}`,
      );
      assert(
        rollout === undefined || rollout.state === 'rolled-back' || !this.#rejected.has(rollout.id),
        () => `request ${number} went on after a rejection`,
      );
      const written = revisions.filter(({ message }) => message.endsWith(`(#${number})`)).map(({ revision }) => revision);
      const expected = published === null ? [] : changes.map(({ revision }) => revision + 1);
      assert(written.join() === expected.join(), () => `request ${number} wrote the revisions [${written.join()}]`);
      counts.rollouts += written.length;
    }
  }
}
