/**
 * Clients who edit, review and publish change requests while their namespace moves. They decide by the state of any replica and do not wait
 * for each other, so their commands race. Only the state machine stands between them and a wrong publication.
 */
import { assert, must } from '../../../lib/kernel/assert.ts';
import { ReplicaUnavailableError } from '../../../server/engine/types.ts';
import { ServiceError } from '../../../server/services/errors.ts';
import type { QueryResult, CommandBody, RequestResult, StateReader, Step } from '../../../server/state/types.ts';
import type { Gateway } from './gateway.ts';
import type { MoverContext } from './mover-client.ts';

export const REQUEST_NAMESPACE = 'x/1';
const namespace = REQUEST_NAMESPACE;
const KEYS = ['r1', 'r2'];
const THINK_MS = 60;
const LIST = { type: 'changeRequests', namespace, scope: null, among: 'all', before: null, rowsMax: 10_000 } as const;

export class RequestClients {
  readonly #context: Omit<MoverContext, 'truth' | 'name'>;
  /** Acknowledged commands by their unique tag, which is also the name of their actor and the value that they propose. */
  readonly #acknowledged = new Map<string, Extract<RequestResult, { kind: 'request' }>>();
  #sent = 0;

  constructor(context: Omit<MoverContext, 'truth' | 'name'>) {
    this.#context = context;
  }

  start(): void {
    const { scheduler, random, active, gateway, failed } = this.#context;
    scheduler.after(random.between(0, THINK_MS), null, () => {
      if (!active()) return;
      try {
        const node = gateway();
        if (node !== null) this.#send(node);
      } catch (error) {
        if (!(error instanceof ReplicaUnavailableError || error instanceof ServiceError)) failed(error);
      }
      this.start();
    });
  }

  #send(node: Gateway): void {
    const group = node.map.groupOf(namespace);
    if (!node.serves(group)) return;
    this.#sent += 1;
    const tag = `request-${this.#sent}`;
    const body = this.#choose(node, group, tag);
    const keyId = body.type === 'step-change' && 'changes' in body.step ? 'author' : 'reviewer';
    const command = { actor: { keyId, name: tag }, requestId: tag, idempotency: null, body };
    void node.engine.propose(group, command, { timeoutMs: 1_000, forward: 'always', frees: false, after: null }).then((outcome) => {
      if (outcome.kind === 'applied' && outcome.applied.result?.kind === 'request') this.#acknowledged.set(tag, outcome.applied.result);
      return this.#context.trace(() => `${tag} ${body.type} in ${group}: ${JSON.stringify(outcome)}`);
    });
  }

  #choose({ engine }: Gateway, group: string, value: string): CommandBody {
    const { random } = this.#context;
    const live = engine.read(group, { type: 'entryHeads', namespace, keys: KEYS }).data;
    const changes = KEYS.map(
      (key) =>
        ({ op: 'put', key, revision: live.find((one) => one.key === key)?.revision ?? 0, type: 'text', value, description: null }) as const,
    );
    const [newest] = engine.read(group, { ...LIST, rowsMax: 1 }).data.rows;
    const target = { namespace, number: newest?.number ?? 0, iteration: newest?.iteration ?? 0, after: null };
    const step = (one: Step): CommandBody => ({ type: 'step-change', ...target, step: one });
    if (newest === undefined || (newest.state === 'published' && random.chance(0.7)))
      return step({ kind: 'create', title: 'Change', description: '', draft: false, reverts: null, aliases: [], changes });
    const draw = random.next();
    if (draw < 0.45) return { type: 'publish-change', ...target, approvals: ['reviewer'], emergency: null, createNamespace: true };
    if (draw < 0.7) return step({ kind: 'approve', text: String(target.iteration) });
    if (draw < 0.78) return step({ kind: random.pick(['withdraw', 'request-changes'] as const), text: '' });
    if (draw < 0.93) return step({ kind: 'edit', title: null, description: null, opens: false, aliases: [], changes });
    const operations = [{ op: 'put', key: random.pick(KEYS), value, type: 'text', validFor: ['text'] }] as const;
    return { type: 'write', namespace, operations, message: '', createNamespace: true };
  }

  /** @param owner state of the group that keeps the namespace at the end */
  checkEnd(owner: StateReader): void {
    const requestOf = (number: number): NonNullable<QueryResult<'changeRequest'>> =>
      must(owner.read({ type: 'changeRequest', namespace, number, detail: 'all' }).data, `request ${number} is lost`);
    for (const [tag, { number, publishedAt }] of this.#acknowledged) {
      const { steps, published } = requestOf(number);
      const isStored =
        publishedAt === null ? steps.some(({ actor }) => actor === tag) : JSON.stringify(publishedAt) === JSON.stringify(published?.at);
      assert(isStored, () => `${tag} on request ${number} was acknowledged, and is lost`);
    }
    const revisions = KEYS.flatMap(
      (key) => owner.read({ type: 'history', namespace, key, beforeRevision: null, rowsMax: 10_000 }).data.rows,
    );
    for (const { number } of owner.read(LIST).data.rows) {
      const { steps, changes, published } = requestOf(number);
      const iterations = steps.filter(({ kind }) => kind === 'create' || kind === 'edit');
      const written = revisions
        .filter(({ message }) => message.endsWith(`(#${number})`))
        .map(({ key, value, revision, position }) => `${key}#${revision}=${value}@${position.index}`);
      const expected =
        published === null
          ? []
          : changes.map(({ key, revision }) => `${key}#${revision + 1}=${iterations.at(-1)?.actor}@${published.at.index}`);
      assert(written.join() === expected.join(), () => `request ${number} wrote [${written.join()}] instead of [${expected.join()}]`);
      if (published === null) continue;
      const review = steps.at(-2);
      assert(
        review?.kind === 'approve' && review.text === String(iterations.length),
        () => `request ${number} was published without a standing approval`,
      );
      this.#context.counts.publications += 1;
    }
  }
}
