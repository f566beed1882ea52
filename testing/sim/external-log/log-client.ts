/** A client of a cluster with a shared log: one operation at a time, against any node, recorded for the history checkers. */
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import type { LogPosition } from '../../../lib/contract/model.ts';
import type { RecordedOperation } from '../../history/record.ts';
import { encodeCommand } from '../../../server/state/codec.ts';
import type { Random } from '../random.ts';
import type { Scheduler } from '../scheduler.ts';
import type { LogSimNode } from './log-sim-node.ts';

export interface LogClientContext {
  readonly name: string;
  readonly scheduler: Scheduler;
  readonly random: Random;
  readonly nodes: readonly LogSimNode[];
  readonly history: RecordedOperation[];
  /** Scope to position, of all acknowledged writes. */
  readonly acknowledged: Map<string, LogPosition>;
  /** Writes that were certainly never proposed, by what the nodes said. */
  readonly never: Set<string>;
  /** A node does not know a version that its client was given. */
  readonly refused: (node: LogSimNode, version: LogPosition) => void;
  /** Calls back once a node has published something. */
  readonly onPublished: (node: LogSimNode, check: () => boolean) => void;
  readonly active: () => boolean;
}

const NAMESPACE = 'app';
const KEYS = ['a', 'b', 'c'] as const;
const TIMEOUT_MS = 2_500;
const THINK_MS = 60;

function tokenOf({ term, index }: LogPosition): string {
  return `${term}:${index}`;
}

export class LogClient {
  readonly #context: LogClientContext;
  #token: LogPosition = { term: 0, index: 0 };
  #written = 0;
  /** Ends the operation under way as one without a response. */
  #giveUp: () => void = () => undefined;

  constructor(context: LogClientContext) {
    this.#context = context;
  }

  start(): void {
    this.#next();
  }

  /** Abandons the pending operation. */
  finish(): void {
    this.#giveUp();
  }

  #next(): void {
    const { scheduler, random, active, nodes } = this.#context;
    scheduler.after(random.between(0, THINK_MS), null, () => {
      if (!active()) return;
      const node = random.pick(nodes);
      const key = random.pick(KEYS);
      if (random.chance(0.5)) this.#write(node, key);
      else this.#read(node, key, random.pick(['linearizable', 'read-your-writes', 'eventual'] as const));
    });
  }

  /** Runs a request that calls back once at most; gives up after a while. */
  #withTimeout(send: (finish: (run: () => void) => boolean) => void, onTimeout: () => void): void {
    let ended = false;
    const end = (run: () => void): boolean => {
      if (ended) return false;
      ended = true;
      cancel();
      run();
      this.#next();
      return true;
    };
    this.#giveUp = () => void end(onTimeout);
    const cancel = this.#context.scheduler.after(TIMEOUT_MS, null, this.#giveUp);
    send(end);
  }

  #write(node: LogSimNode, key: string): void {
    const { name, scheduler, history, acknowledged, never } = this.#context;
    const host = node.node;
    if (host === null) return this.#next();
    this.#written += 1;
    const scope = `${name}-${this.#written}`;
    const put = { op: 'put', session: name, node: node.name, key, value: scope, call: scheduler.nowMs } as const;
    const unknown = (): void => void history.push({ ...put, answer: null });
    const bytes = encodeCommand({
      level: 1,
      actor: { keyId: 'client', name: 'client' },
      requestId: scope,
      idempotency: { scope, request: scope },
      body: {
        type: 'write',
        namespace: NAMESPACE,
        operations: [{ op: 'put', key, value: scope, type: 'text', validFor: ['text'] }],
        message: '',
        createNamespace: true,
      },
    });
    this.#withTimeout((end) => {
      node.run(() =>
        host.propose(DEFAULT_GROUP, {
          bytes,
          deadlineMs: node.monotonicMs() + 0.8 * TIMEOUT_MS,
          forward: 'always',
          frees: false,
          forwarded: false,
          settle: (outcome) =>
            end(() => {
              if (outcome.kind === 'applied') {
                const { resultPosition } = outcome.applied;
                history.push({ ...put, answer: { outcome: 'written', at: scheduler.nowMs, token: tokenOf(resultPosition) } });
                acknowledged.set(scope, resultPosition);
                this.#remember(resultPosition);
              } else if (outcome.kind === 'unknown') unknown();
              else never.add(scope);
            }),
        }),
      );
    }, unknown);
  }

  #read(node: LogSimNode, key: string, mode: 'linearizable' | 'read-your-writes' | 'eventual'): void {
    const { name, scheduler, history } = this.#context;
    const host = node.node;
    if (host === null) return this.#next();
    const token = this.#token;
    const isBound = mode !== 'eventual' && token.index > 0;
    const read = { op: 'read', session: name, node: node.name, mode, key, call: scheduler.nowMs } as const;
    const request = isBound ? { ...read, minVersion: tokenOf(token) } : read;
    const readAt = (floor: number, end: (run: () => void) => boolean): void => {
      const attempt = (): boolean => {
        const { machine } = node;
        if (machine === null || node.paused || machine.applied().index < floor) return false;
        return end(() => {
          const { applied, value, position } = machine.readKey(NAMESPACE, key);
          // What the services refuse: the version belongs to a history that the store has lost.
          if (isBound && machine.termAt(token.index) !== token.term) return this.#refused(node);
          const response = { at: scheduler.nowMs, token: tokenOf(applied) };
          if (value === null || position === null) history.push({ ...request, answer: { outcome: 'absent', ...response } });
          else history.push({ ...request, answer: { outcome: 'found', value, version: tokenOf(position), ...response } });
          this.#remember(applied);
        });
      };
      if (!attempt()) this.#context.onPublished(node, attempt);
    };
    const floor = isBound ? token.index : 0;
    this.#withTimeout(
      (end) => {
        if (mode !== 'linearizable') return readAt(floor, end);
        node.run(() =>
          host.readIndex(DEFAULT_GROUP, {
            deadlineMs: node.monotonicMs() + 0.8 * TIMEOUT_MS,
            settle: (outcome) => {
              if (outcome.kind === 'ok') readAt(Math.max(floor, outcome.index), end);
              else end(() => undefined);
            },
          }),
        );
      },
      () => undefined,
    );
  }

  #remember(position: LogPosition): void {
    if (position.index > this.#token.index) this.#token = position;
  }

  /** Resets the token after a node has refused it. */
  #refused(node: LogSimNode): void {
    this.#context.refused(node, this.#token);
    this.#token = { term: 0, index: 0 };
  }
}
