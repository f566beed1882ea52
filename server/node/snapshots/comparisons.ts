/**
 * Compares the states of replicas (rule D17). The leader asks every replica to open its state on another thread, and then proposes an empty
 * entry. Each replica stops applying right after that entry, until its thread has begun a read transaction. All of them thus hash the state
 * at one applied index, while consensus goes on. `compareHashes` compares the hashes. Every member is sent the verdict, so that the alarm
 * outlives the leader.
 */
import type { Reason, Warning } from '../../../lib/contract/cluster.ts';
import type { LogPosition } from '../../../lib/contract/model.ts';
import { cliCommand, helpFields, sentence } from '../../../lib/contract/sentence.ts';
import type { PeerTransport } from '../../peers/types.ts';
import { StateCorruptionError } from '../../state/errors.ts';
import { type CompareVerdict, type HashReport, compareHashes } from './compare-hashes.ts';
import { packEnvelope, unpackEnvelope } from '../envelope.ts';
import type { HashJob, StateHashes } from './hash-jobs.ts';
import type { NodeGroups } from '../node-groups.ts';
import type { Logger, Runtime } from '../runtime.ts';

export const METHOD_COMPARE = 'compare';

export interface ComparisonsOptions {
  /** Name of this node. */
  readonly self: string;
  readonly host: NodeGroups;
  readonly transport: PeerTransport;
  readonly runtime: Runtime;
  readonly hashes: StateHashes;
  /** Interval between two comparisons of a group; 0 for none. */
  readonly everyMs: number;
  readonly logger: Logger;
}

type CompareRequest =
  | { readonly phase: 'arm' | 'ask'; readonly group: string }
  /** `index` is that of the empty entry. */
  | { readonly phase: 'hash'; readonly group: string; readonly index: number }
  | { readonly phase: 'verdict'; readonly group: string; readonly verdict: CompareVerdict };

interface CompareResponse {
  readonly armed?: boolean | undefined;
  readonly state?: 'none' | 'pending' | 'done' | undefined;
  readonly report?: HashReport | undefined;
  /** Time that the hash took, in milliseconds. */
  readonly tookMs?: number | undefined;
}

/** Newest hash of a group's state on this node, finished or running. */
interface HashRun {
  readonly job: HashJob;
  position: LogPosition | null;
  hash: { readonly hash: string; readonly scheme: string } | null;
  tookMs: number;
  ended: boolean;
  /** Whether it is decided if this replica has taken part. */
  isCounted: boolean;
}

const REQUEST_TIMEOUT_MS = 10_000;
/** Longest time that a prepared thread waits for the empty entry. */
const ARM_MS_MAX = 30_000;
/**
 * Longest time that applying is paused until the thread has begun its transaction. After that, this replica takes no part in the
 * comparison.
 */
const PAUSE_MS_MAX = 500;
/** Longest time that a hash may take, because its read transaction keeps checkpoints from completing. */
const HASH_MS_MAX = 120_000;
const POLL_MS = 200;
/** Interval at which due comparisons are looked for. */
const CHECK_MS = 1_000;
/** Delay of the first comparison after an election, or after the return of a node. */
const SOON_MS = 5_000;
/** Factor between the time that a hash takes and the shortest pause after it, so that hashing takes at most 1/20 of the time. */
const PAUSE_FACTOR = 20;
/** Missed comparisons in a row from which a replica warns. An election or a busy moment can cause a single one. */
const MISSED_TO_WARN = 2;

export class Comparisons {
  readonly #options: ComparisonsOptions;
  readonly #runs = new Map<string, HashRun>();
  readonly #verdicts = new Map<string, CompareVerdict>();
  /** Time of this node's next comparison of each group as its leader; null while it does not lead. */
  readonly #nextCompareMs = new Map<string, number | null>();
  readonly #requestedGroups = new Set<string>();
  /** Groups that are being compared. There is at most one, because a comparison takes a thread on every member. */
  readonly #runningGroups = new Set<string>();
  /** Each replica counts its own misses, so that they outlast the leader. */
  readonly #missed = new Map<string, number>();
  #completedCount = 0;
  #nextCheckMs = 0;

  constructor(options: ComparisonsOptions) {
    this.#options = options;
  }

  /** Number of comparisons that this node has led to a verdict. */
  get completed(): number {
    return this.#completedCount;
  }

  verdict(group: string): CompareVerdict | null {
    return this.#verdicts.get(group) ?? null;
  }

  /** Comparisons in a row for which this replica has delivered no usable hash; 0 if it is out of service, or the only one. */
  missed(group: string): number {
    const { host } = this.#options;
    const count = this.#missed.get(group) ?? 0;
    if (count === 0 || host.view(group).condition !== 'ok') return 0;
    const { voters, others } = host.holders(group);
    return voters.length + others.length < 2 ? 0 : count;
  }

  /** Called at every tick of the node. */
  tick(): void {
    const { everyMs, host, runtime } = this.#options;
    if (everyMs === 0 || runtime.monotonicMs() < this.#nextCheckMs) return;
    this.#nextCheckMs = runtime.monotonicMs() + CHECK_MS;
    for (const group of host.groups()) {
      const view = host.view(group);
      if (view.condition !== 'ok') continue;
      if (view.role !== 'leader') {
        this.#nextCompareMs.set(group, null);
        if (view.leader !== null && view.appliedIndex >= view.commitIndex) void this.#requestOnce(group, view.leader);
        continue;
      }
      this.#requestedGroups.add(group);
      const next = this.#nextCompareMs.get(group) ?? null;
      if (next === null) this.#nextCompareMs.set(group, runtime.monotonicMs() + Math.min(SOON_MS, everyMs));
      else if (runtime.monotonicMs() >= next && this.#runningGroups.size === 0) void this.#lead(group);
    }
  }

  /** Asks the leader to compare the group soon, until one request of this process has arrived. */
  async #requestOnce(group: string, leader: string): Promise<void> {
    if (this.#requestedGroups.has(group)) return;
    this.#requestedGroups.add(group);
    if ((await this.#request(leader, { phase: 'ask', group })) === null) this.#requestedGroups.delete(group);
  }

  /** Brings the next comparison of a group forward, if this node leads it. @returns false if comparisons are turned off */
  compareSoon(group: string, withinMs: number = SOON_MS): boolean {
    const next = this.#nextCompareMs.get(group) ?? null;
    const soonMs = this.#options.runtime.monotonicMs() + Math.min(withinMs, this.#options.everyMs);
    if (next !== null && next > soonMs) this.#nextCompareMs.set(group, soonMs);
    return this.#options.everyMs > 0;
  }

  // ------------------------------------------------------------------------------------------------------- the leader

  async #lead(group: string): Promise<void> {
    const { runtime, everyMs, logger } = this.#options;
    this.#runningGroups.add(group);
    // A node that asks during this comparison may be too late for it, so its request has to outlast it.
    this.#nextCompareMs.set(group, Infinity);
    let tookMs = 0;
    try {
      tookMs = await this.#compare(group);
    } catch (error) {
      logger('warn', 'states-not-compared', { group, error: String(error) });
    }
    this.#runningGroups.delete(group);
    if (this.#nextCompareMs.get(group) === Infinity)
      this.#nextCompareMs.set(group, runtime.monotonicMs() + Math.max(everyMs, PAUSE_FACTOR * tookMs));
  }

  /** @returns the time that the longest hash took */
  async #compare(group: string): Promise<number> {
    const { host, runtime, logger } = this.#options;
    const { voters, others: learners } = host.holders(group);
    const members = [...voters, ...learners];
    if (members.length < 2) return 0;
    const armedNodes: string[] = [];
    await Promise.all(
      members.map(async (name) => {
        if ((await this.#request(name, { phase: 'arm', group }))?.armed === true) armedNodes.push(name);
      }),
    );
    const index = armedNodes.length < 2 ? null : host.proposeMarker(group);
    if (index === null) {
      // No comparison takes place, so this replica misses none.
      const run = this.#runs.get(group);
      if (run !== undefined) run.isCounted = true;
      this.#end(group);
      return 0;
    }
    const responses = await this.#collectReports(group, index, armedNodes, runtime.monotonicMs() + HASH_MS_MAX);
    const reports = responses.flatMap(({ report }) => report ?? []);
    const tookMs = Math.max(0, ...responses.map((response) => response.tookMs ?? 0));
    const verdict = compareHashes(reports, index, voters);
    if (verdict === null) {
      logger('info', 'states-not-compared', { group, index, armed: armedNodes.length, reports: reports.length });
      return tookMs;
    }
    this.#completedCount += 1;
    // This node gets the verdict last, because it stops leading if its own state is wrong.
    const others = members.filter((name) => name !== this.#options.self);
    await Promise.all(others.map(async (name) => this.#request(name, { phase: 'verdict', group, verdict })));
    this.#applyVerdict(group, verdict);
    return tookMs;
  }

  async #collectReports(
    group: string,
    index: number,
    armedNodes: readonly string[],
    deadlineMs: number,
  ): Promise<readonly CompareResponse[]> {
    const { runtime } = this.#options;
    const responses = await Promise.all(
      armedNodes.map(async (name) => {
        while (runtime.monotonicMs() < deadlineMs) {
          const response = await this.#request(name, { phase: 'hash', group, index });
          if (response?.report !== undefined) return response;
          if (response === null || response.state === 'none') return null;
          await new Promise<void>((resolve) => runtime.after(POLL_MS, resolve));
        }
        return null;
      }),
    );
    return responses.filter((response) => response !== null);
  }

  async #request(name: string, request: CompareRequest): Promise<CompareResponse | null> {
    try {
      if (name === this.#options.self) return await this.handle(request);
      const bytes = await this.#options.transport.request(name, METHOD_COMPARE, packEnvelope(request), { timeoutMs: REQUEST_TIMEOUT_MS });
      return unpackEnvelope(bytes).header as CompareResponse;
    } catch {
      // A node that is unreachable or refuses the request is left out of this comparison.
      return null;
    }
  }

  // ------------------------------------------------------------------------------------------------------- every member

  /** Handles a request from a member, which may be this node. */
  async handle(request: CompareRequest): Promise<CompareResponse> {
    const { group, phase } = request;
    switch (phase) {
      case 'arm':
        return { armed: await this.#arm(group) };
      case 'hash':
        return this.#hashResponse(group, request.index);
      case 'verdict':
        this.#applyVerdict(group, request.verdict);
        return {};
      case 'ask':
        this.compareSoon(group);
        return {};
    }
  }

  /** Opens the state and waits for the next empty entry. That of a newly elected leader serves as well. */
  async #arm(group: string): Promise<boolean> {
    const { host, hashes, runtime } = this.#options;
    this.#end(group);
    const applying = host.applying(group);
    if (applying === null || host.view(group).condition !== 'ok') return false;
    let job: HashJob;
    try {
      job = await hashes.prepare(group);
    } catch (error) {
      this.#options.logger('warn', 'state-not-hashed', { group, error: String(error) });
      this.#count(group, { isCounted: false }, 'missed');
      throw error;
    }
    const run: HashRun = { job, position: null, hash: null, tookMs: 0, ended: false, isCounted: false };
    this.#end(group);
    this.#runs.set(group, run);
    applying.atMarker(() => this.#begin(group, run));
    runtime.after(ARM_MS_MAX, () => {
      if (run.position === null) this.#endRun(group, run);
    });
    return true;
  }

  /** Called right after the empty entry. Applying pauses until the hashing thread has begun its read transaction. */
  #begin(group: string, run: HashRun): void {
    const { host, runtime } = this.#options;
    const applying = host.applying(group);
    const resume = (): void => {
      applying?.resume();
      host.wake();
    };
    const cancelTimeout = runtime.after(PAUSE_MS_MAX, resume);
    void this.#hash(group, run, () => {
      cancelTimeout();
      resume();
    });
  }

  /** @param onBegun called in every case, once applying may continue */
  async #hash(group: string, run: HashRun, onBegun: () => void): Promise<void> {
    const { host, runtime, logger } = this.#options;
    const cancel = runtime.after(HASH_MS_MAX, () => this.#endRun(group, run));
    try {
      const position = await run.job.begin().finally(onBegun);
      const startedMs = runtime.monotonicMs();
      run.position = position;
      const hash = await run.job.result;
      run.tookMs = runtime.monotonicMs() - startedMs;
      run.hash = hash;
    } catch (error) {
      logger('warn', 'state-not-hashed', { group, error: String(error) });
      this.#count(group, run, 'missed');
      if (error instanceof StateCorruptionError) host.quarantine(group, error.message);
    }
    cancel();
    run.ended = true;
  }

  #hashResponse(group: string, index: number): CompareResponse {
    const run = this.#runs.get(group);
    if (run === undefined || (run.ended && run.hash === null)) return { state: 'none' };
    if (run.hash === null || run.position === null) return { state: 'pending' };
    const { hash, scheme } = run.hash;
    this.#count(group, run, index === run.position.index ? 'delivered' : 'missed');
    return { state: 'done', tookMs: run.tookMs, report: { node: this.#options.self, index: run.position.index, hash, scheme } };
  }

  #count(group: string, run: Pick<HashRun, 'isCounted'>, outcome: 'delivered' | 'missed'): void {
    if (run.isCounted) return;
    run.isCounted = true;
    this.#missed.set(group, outcome === 'delivered' ? 0 : (this.#missed.get(group) ?? 0) + 1);
  }

  #end(group: string): void {
    const run = this.#runs.get(group);
    if (run !== undefined) this.#endRun(group, run);
  }

  #endRun(group: string, run: HashRun): void {
    this.#count(group, run, 'missed');
    if (!run.ended) run.job.cancel();
    run.ended = true;
    if (this.#runs.get(group) !== run) return;
    this.#runs.delete(group);
    this.#options.host.applying(group)?.atMarker(null);
  }

  #applyVerdict(group: string, verdict: CompareVerdict): void {
    const { self, host, hashes, logger } = this.#options;
    this.#verdicts.set(group, verdict);
    if (verdict.kind === 'equal') {
      logger('info', 'states-equal', { group, index: verdict.index, nodes: verdict.nodes });
      return;
    }
    logger('error', 'states-differ', { group, index: verdict.index, sides: verdict.sides, odd: verdict.odd });
    if (!verdict.odd.includes(self)) return;
    const reason = `its state at index ${verdict.index} is not that of the majority (${verdict.sides[0]?.nodes.join(', ') ?? ''})`;
    hashes.markDiverged(group, reason);
    host.quarantine(group, reason);
  }

  /** Warnings for the cluster status about this node's replicas. */
  warnings(): readonly Warning[] {
    const { self, host } = this.#options;
    const groups = host.groups().filter((group) => this.missed(group) >= MISSED_TO_WARN);
    return groups.map((group) => ({
      code: 'replica-not-compared',
      node: self,
      group,
      text: `The replica of group ${group} on ${self} was left out of the last ${this.missed(group)} comparisons: a wrong state would go unnoticed.`,
      help: `It has to keep up, and hash its state within ${HASH_MS_MAX / 1000} s. Check its lag, disk and CPU, or make the group smaller.`,
    }));
  }

  /** Reasons for the cluster status. Only the leader of a group reports them. */
  reasons(): readonly Reason[] {
    return [...this.#verdicts].flatMap(([group, verdict]) => {
      if (verdict.kind === 'equal' || this.#options.host.view(group).role !== 'leader') return [];
      const sides = verdict.sides.map(({ nodes }) => nodes.join(' and ')).join(' against ');
      return [
        {
          code: 'replicas-differ',
          group,
          text: `CRITICAL: replicas of group ${group} hold different states at index ${verdict.index}: ${sides}.`,
          ...helpFields(
            verdict.odd.length > 0
              ? `A majority agrees, so ${verdict.odd.join(' and ')} is wrong and out of service: keep its files for an analysis, and replace that member.`
              : sentence`No majority agrees, so nobody can tell which is right, and all go on serving. Make a backup from each node now (${cliCommand('backup FILE')}), compare them, and replace the members that are wrong.`,
          ),
        },
      ];
    });
  }
}
