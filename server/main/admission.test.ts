/** The admission rule in simulated time: one thread, a kernel queue, and clients that retry. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { ACCEPTING_MS_MAX, ACCEPTS_MAX, Admission, HANDSHAKING_MS_MAX, STARTS_MAX, WAIT_MS_MAX } from './admission.ts';

const CONNECT_MS_MAX = 5_000;
const PAUSE_MS_MAX = 2_000;
/** CPU time for accepting a connection, reading its ClientHello, and closing it. */
const ACCEPT_MS = 0.1;
const ITERATION_MS = 0.02;
const ROUND_TRIP_MS = 50;

interface Storm {
  readonly clients: number;
  readonly handshakeMs: number;
  /** CPU time of the requests on open connections, in each turn. */
  readonly batchMs: number;
  /** The node does nothing before this time, while the kernel queues connections. */
  readonly frozenMs: number;
}

interface Attempt {
  state: 'connecting' | 'served' | 'left';
  isQueued: boolean;
  readonly deadlineMs: number;
}

class Simulation {
  readonly totals = { served: 0, handshakes: 0, accepts: 0, longestTurnMs: 0 };
  readonly #storm: Storm;
  readonly #admission = new Admission<Attempt>();
  readonly #timersByMs = new Map<number, (() => void)[]>();
  readonly #kernelQueue: Attempt[] = [];
  /** What the node reads from its sockets in the next iteration. */
  readonly #reads: (() => void)[] = [];
  #clientMs = 0;
  #nodeMs: number;
  #pauseCount = 0;

  constructor(storm: Storm) {
    this.#storm = storm;
    this.#nodeMs = storm.frozenMs;
    for (let n = 0; n < storm.clients; n += 1) this.#retry();
  }

  run(untilMs: number): void {
    let lastTurnMs = this.#nodeMs;
    while (this.totals.served < this.#storm.clients && this.#nodeMs < untilMs) {
      for (; this.#clientMs <= this.#nodeMs; this.#clientMs += 1) for (const fire of this.#timersByMs.get(this.#clientMs) ?? []) fire();
      this.#poll();
      if (this.#admission.endIteration(this.#nodeMs) === 'postpone') continue;
      this.#turn();
      this.totals.longestTurnMs = Math.max(this.totals.longestTurnMs, this.#nodeMs - lastTurnMs);
      lastTurnMs = this.#nodeMs;
    }
  }

  #after(ms: number, fire: () => void): void {
    const atMs = this.#clientMs + 1 + Math.floor(ms);
    this.#timersByMs.set(atMs, [...(this.#timersByMs.get(atMs) ?? []), fire]);
  }

  #retry(): void {
    // Multiples of an irrational number spread evenly, as jitter does.
    this.#after(((this.#pauseCount++ * Math.SQRT2) % 1) * PAUSE_MS_MAX, () => {
      const attempt: Attempt = { state: 'connecting', isQueued: false, deadlineMs: this.#clientMs + CONNECT_MS_MAX };
      this.#kernelQueue.push(attempt);
      this.#after(CONNECT_MS_MAX, () => this.#giveUp(attempt));
    });
  }

  #giveUp(attempt: Attempt): void {
    if (attempt.state !== 'connecting') return;
    attempt.state = 'left';
    if (attempt.isQueued) this.#readEnd(attempt);
    this.#retry();
  }

  #readEnd(attempt: Attempt): void {
    this.#reads.push(() => this.#admission.abandon(attempt, this.#nodeMs));
  }

  #poll(): void {
    this.#nodeMs += ITERATION_MS;
    for (const read of this.#reads.splice(0)) read();
    const attempt = this.#kernelQueue[this.totals.accepts];
    if (attempt === undefined) return;
    this.totals.accepts += 1;
    this.#nodeMs += ACCEPT_MS;
    this.#admission.recordAccept();
    this.#reads.push(() => {
      attempt.isQueued = true;
      this.#admission.enqueue(attempt, this.#nodeMs);
      if (attempt.state === 'left') this.#readEnd(attempt);
    });
  }

  #turn(): void {
    this.#nodeMs += this.#storm.batchMs;
    for (const attempt of this.#admission.takeExpired(this.#nodeMs)) this.#giveUp(attempt);
    for (let next = this.#admission.takeNext(this.#nodeMs); next !== null; next = this.#admission.takeNext(this.#nodeMs)) {
      this.totals.handshakes += 1;
      this.#nodeMs += this.#storm.handshakeMs;
      if (this.#nodeMs + ROUND_TRIP_MS > next.deadlineMs) continue;
      next.state = 'served';
      this.totals.served += 1;
    }
  }
}

test('a fleet that returns at once is served with little waste, and in short turns', () => {
  const storms = fc.record<Storm>({
    clients: fc.integer({ min: 1_000, max: 4_000 }),
    handshakeMs: fc.integer({ min: 2, max: 30 }),
    batchMs: fc.integer({ min: 1, max: 20 }),
    frozenMs: fc.constantFrom(0, 3_000, 30_000),
  });
  const property = fc.property(storms, (storm) => {
    const simulation = new Simulation(storm);
    const gentleMs = storm.clients * (ACCEPT_MS + storm.handshakeMs);
    simulation.run(storm.frozenMs + 3 * gentleMs + CONNECT_MS_MAX + PAUSE_MS_MAX);
    const { served, handshakes, accepts, longestTurnMs } = simulation.totals;
    expect(served).toBe(storm.clients);
    // After a freeze the true ages are unknown, so the first second, which is served in order, can be lost.
    expect((handshakes - served) * storm.handshakeMs).toBeLessThan(1_000 + 0.05 * gentleMs);
    expect((accepts * ACCEPT_MS + handshakes * storm.handshakeMs) / gentleMs).toBeLessThan(1.5);
    expect(longestTurnMs).toBeLessThan(ACCEPTING_MS_MAX + storm.batchMs + HANDSHAKING_MS_MAX + storm.handshakeMs);
  });
  fc.assert(property, { numRuns: 12, endOnFailure: true });
});

test.each([
  [0, ACCEPTS_MAX],
  [ACCEPTING_MS_MAX / 4, 5],
])('endless accepts of %d ms each leave a turn every %d iterations', (acceptMs, period) => {
  const admission = new Admission<number>();
  const turns: number[] = [];
  for (let n = 1; n <= 2 * period; n += 1) {
    admission.recordAccept();
    if (admission.endIteration(n * acceptMs) === 'turn') turns.push(n);
  }
  expect(turns).toEqual([period, 2 * period]);
});

test('a turn has a limited number of handshakes even if they take no time', () => {
  const admission = new Admission<number>();
  for (let n = 0; n < 3 * STARTS_MAX; n += 1) admission.enqueue(n, 0);
  const waiting = [1, 2, 3].map(() => {
    admission.endIteration(0);
    while (admission.takeNext(0) !== null);
    return admission.status(0).waiting / STARTS_MAX;
  });
  expect(waiting).toEqual([3, 2, 1]);
});

test('only connections that were kept waiting count as shed', () => {
  const admission = new Admission<string>();
  for (const name of ['check', 'impatient', 'patient']) admission.enqueue(name, 0);
  admission.abandon('check', 1);
  admission.enqueue('late', 1_000);
  admission.abandon('impatient', 2_000);
  admission.abandon('unknown', 2_000);
  expect(admission.status(2_000)).toEqual({ waiting: 2, longestWaitMs: 2_000, shed: 1 });
  expect(admission.takeExpired(WAIT_MS_MAX)).toEqual(['patient']);
  expect(admission.status(WAIT_MS_MAX)).toEqual({ waiting: 1, longestWaitMs: WAIT_MS_MAX - 1_000, shed: 2 });
});

test('clients that connect again and again starve nobody while the queue is short', () => {
  const admission = new Admission<number>();
  const served = new Set<number>();
  for (let client = 0; client < 32; client += 1) admission.enqueue(client, 0);
  for (let nowMs = 0; nowMs < WAIT_MS_MAX; nowMs += HANDSHAKING_MS_MAX) {
    admission.endIteration(nowMs);
    const client = admission.takeNext(nowMs);
    if (client === null) continue;
    served.add(client);
    admission.enqueue(client, nowMs);
  }
  expect(served.size).toBe(32);
});
