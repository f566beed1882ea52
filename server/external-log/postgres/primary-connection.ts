/**
 * A node's two sessions on the primary, whichever server that is.
 *
 * A backend that waits for a standby or a lock does not notice that its client has left. A statement that times out therefore keeps its
 * session, and further statements fail at once. Probes decide when to replace it: if another server is the primary, or nothing waits there.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { parsePostgresUrl } from '../../libraries/config/postgres-url.ts';
import { isPromotedAfter } from '../server-identity.ts';
import { type LogHead, StandbyMissingError, StoreUnreachableError } from '../types.ts';
import { type Candidate, type Choice, chooseServer } from './choose-server.ts';
import { type PrimaryReport, type ProbeOptions, ServerProbe } from './server-probe.ts';
import type { StatementResult, Session } from './session.ts';

export interface ConnectionOptions extends ProbeOptions {
  /** URLs of all servers that may be the primary. */
  readonly urls: readonly string[];
  /** The setting `insecure`. */
  readonly insecure?: boolean | undefined;
  /** Time without any data after which the caller of a statement gets an error. */
  readonly timeoutMs?: number | undefined;
  /** Time between two searches for a successor of a primary that responds. */
  readonly watchMs?: number | undefined;
}

/** A session and its queue of statements. */
class Lane {
  session: Session | null = null;
  /** Number of sessions so far. */
  count = 0;
  /** Settles when the last caller has its result. */
  turn: Promise<unknown> = Promise.resolve();
  /** Start of the running statement; null if there is none. */
  busySinceMs: number | null = null;
  wantsNewSession = false;
}

const TIMEOUT_MS = 5_000;
/** Time between two probes of a server, while there is no primary or a statement is slow. */
const PROBE_MS = 400;
const WATCH_MS = 2_000;
/** Time between two checks for the results of probes. */
const CHECK_MS = 25;
/** Shortest life of a session that is replaced only to pick up new settings. */
const RENEW_MS = 2_000;

export class PrimaryConnection {
  /** Id of the log in the tables; null until it was found. */
  logId: string | null = null;
  readonly #probes: readonly ServerProbe[];
  readonly #lanes = { appends: new Lane(), queries: new Lane() };
  readonly #timeoutMs: number;
  readonly #watchTimer: NodeJS.Timeout;
  #primary: PrimaryReport | null = null;
  #nextProbeMs = 0;
  #isClosed = false;

  constructor(options: ConnectionOptions) {
    this.#probes = options.urls
      .flatMap((url) => parsePostgresUrl(url, options.env, options.insecure))
      .map((target, _at, all) => new ServerProbe(target, options, all.length === 1));
    this.#timeoutMs = options.timeoutMs ?? TIMEOUT_MS;
    this.#watchTimer = setInterval(() => {
      for (const probe of this.#probes) void this.#watch(probe);
    }, options.watchMs ?? WATCH_MS).unref();
  }

  /** Runs a statement after the earlier ones of its lane. `epoch` changes with the lane's session. */
  query(name: 'appends' | 'queries', text: string, values: readonly unknown[]): Promise<StatementResult & { readonly epoch: number }> {
    const lane = this.#lanes[name];
    const result = lane.turn.then(async () => ({ ...(await this.#query(lane, text, values)), epoch: lane.count }));
    lane.turn = result.then(
      () => undefined,
      () => undefined,
    );
    return result;
  }

  /** What is wrong with the servers that the addresses lead to. */
  get findings(): Pick<LogHead, 'refusal' | 'hasRival' | 'staleAddress' | 'loginFailures'> {
    const { refusal, hasRival, staleAddress } = this.#chooseWhileWorking();
    return { refusal, hasRival, staleAddress, loginFailures: this.#probes.flatMap((probe) => probe.loginFailure ?? []) };
  }

  /** Takes note of the server that has responded. A pooler can change it under an open session. */
  observe(instance: string): void {
    if (instance !== this.#primary?.instance) this.drop('the primary has changed');
  }

  /** Has both sessions replaced soon, because settings of a role or a database apply only to new sessions. */
  renew(): void {
    for (const lane of Object.values(this.#lanes)) lane.wantsNewSession = true;
  }

  /** Ends both sessions. The next statement looks for the primary again. */
  drop(reason: string): void {
    for (const lane of Object.values(this.#lanes)) lane.session?.end(reason);
  }

  close(): void {
    this.#isClosed = true;
    clearInterval(this.#watchTimer);
    this.drop('the node stops');
    for (const probe of this.#probes) probe.close();
  }

  async #query(lane: Lane, text: string, values: readonly unknown[]): Promise<StatementResult> {
    if (lane.busySinceMs !== null) throw this.#unreachableError(lane.busySinceMs);
    if (lane.wantsNewSession && performance.now() - (lane.session?.createdMs ?? 0) >= RENEW_MS) lane.session?.end('renewed');
    const session = lane.session?.isOpen === true ? lane.session : await this.#connect(lane);
    let [sinceMs, { bytesRead }] = [performance.now(), session];
    lane.busySinceMs = sinceMs;
    return new Promise((resolve, reject) => {
      const watchdog = setInterval(() => {
        if (session.bytesRead > bytesRead) [sinceMs, { bytesRead }] = [performance.now(), session];
        const waitedMs = performance.now() - sinceMs;
        if (waitedMs >= this.#timeoutMs) reject(this.#unreachableError(sinceMs));
        if (waitedMs >= 2 * PROBE_MS) this.#checkSlowStatement(session, sinceMs);
      }, PROBE_MS / 4);
      session
        .query(text, values)
        .finally(() => {
          clearInterval(watchdog);
          lane.busySinceMs = null;
        })
        .then(resolve, reject);
    });
  }

  /** Follows a server that has replaced the primary. The old one may keep running, and shows no sign of it. */
  async #watch(probe: ServerProbe): Promise<void> {
    if (this.#primary === null) return;
    await probe.watch();
    const { server } = this.#chooseWhileWorking();
    if (server === null || server.instance === this.#primary.instance) return;
    // An idle session may still lead to the old server.
    server.probe.takeSession()?.end('superseded');
    this.#follow(server);
  }

  #chooseWhileWorking(): Choice<PrimaryReport & Candidate> {
    return this.#choose(
      this.#probes.flatMap((probe) => probe.primary ?? []),
      true,
    );
  }

  /** Chooses by the probes since a time, without relying on the open sessions. */
  #chooseAnew(sinceMs: number): Choice<PrimaryReport & Candidate> {
    return this.#choose(this.#probes.map((probe) => probe.resultSince(sinceMs)).filter(isPrimary), false);
  }

  #choose(reports: readonly PrimaryReport[], isWorking: boolean): Choice<PrimaryReport & Candidate> {
    const seen = reports.map((report) => ({ ...report, hasLog: report.logId !== null && report.logId === (this.logId ?? report.logId) }));
    // The log may have been created since the current server was probed.
    return chooseServer(seen, this.#primary && { ...this.#primary, hasLog: this.logId !== null }, isWorking);
  }

  /** Ends the session of a slow statement if waiting cannot help. */
  #checkSlowStatement(session: Session, sinceMs: number): void {
    const best = this.#bestPrimary(sinceMs);
    // A replaced primary is the last resort.
    const isOlder = best !== null && this.#primary !== null && isPromotedAfter(this.#primary, best);
    const currentReport = this.#primary?.probe.resultSince(sinceMs + this.#timeoutMs) ?? null;
    if (best !== null && (!isOlder || currentReport !== null)) this.#follow(best);
    if (isPrimary(currentReport) && currentReport.wait === null) session.end('the server responds, but not on this connection');
    this.#probeAll();
  }

  #probeAll(): void {
    if (this.#isClosed || performance.now() < this.#nextProbeMs) return;
    this.#nextProbeMs = performance.now() + PROBE_MS;
    for (const probe of this.#probes) probe.start();
  }

  async #connect(lane: Lane): Promise<Session> {
    const sinceMs = performance.now();
    while (!this.#isClosed) {
      const best = this.#bestPrimary(sinceMs);
      if (best !== null) this.#follow(best);
      // Nodes that restart, or whose connections a proxy cuts, must not add to the backends that wait for a standby.
      const isUsable = best !== null && !(best.wait?.isForStandby === true && best.wait.ms >= this.#timeoutMs);
      if (!isUsable && this.#areAllProbed(sinceMs)) throw this.#unreachableError(sinceMs);
      const session = isUsable ? best.probe.takeSession() : null;
      if (session !== null) {
        lane.session = session;
        lane.count += 1;
        lane.wantsNewSession = false;
        // The other lane may need a session too.
        this.#nextProbeMs = 0;
        return session;
      }
      this.#probeAll();
      await pause(CHECK_MS);
    }
    throw new StoreUnreachableError('the node stops');
  }

  #areAllProbed(sinceMs: number): boolean {
    return this.#probes.every((probe) => probe.resultSince(sinceMs) !== null);
  }

  #isCurrent({ probe, instance }: PrimaryReport): boolean {
    return probe === this.#primary?.probe && instance === this.#primary.instance;
  }

  /** The primary to connect to. Silent servers are waited for, unless it is the current primary or was promoted after it. */
  #bestPrimary(sinceMs: number): PrimaryReport | null {
    const { server: best } = this.#chooseAnew(sinceMs);
    if (best === null) return null;
    const isPromoted = this.#primary !== null && isPromotedAfter(best, this.#primary);
    return isPromoted || this.#isCurrent(best) || this.#areAllProbed(sinceMs) ? best : null;
  }

  /** Keeps both sessions on one server. */
  #follow(primary: PrimaryReport): void {
    if (!this.#isCurrent(primary)) {
      this.drop('the primary has changed');
      this.#nextProbeMs = 0;
    }
    this.#primary = primary;
  }

  #unreachableError(sinceMs: number): StoreUnreachableError {
    const best = this.#bestPrimary(sinceMs);
    const wait = best?.wait ?? null;
    if (wait !== null) return wait.isForStandby ? new StandbyMissingError(wait.detail) : new StoreUnreachableError(wait.detail);
    const { refusal } = this.#chooseAnew(sinceMs);
    if (best === null && refusal !== undefined) return new StoreUnreachableError(refusal);
    const errors = this.#probes.map((probe) => probe.resultSince(sinceMs)).filter((result) => typeof result === 'string');
    return new StoreUnreachableError(best === null && errors.length > 0 ? errors.join('; ') : `no response within ${this.#timeoutMs} ms`);
  }
}

function isPrimary(result: PrimaryReport | string | null): result is PrimaryReport {
  return result !== null && typeof result !== 'string';
}
