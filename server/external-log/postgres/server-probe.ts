/** Finds out whether a server is the primary, and what our statements wait for there. Probes only read, so they never wait for a standby. */
import type { PostgresTarget } from '../../libraries/config/postgres-url.ts';
import * as SQL from './schema.ts';
import { codeOf, messageOf, Session, type SessionOptions } from './session.ts';

export interface PrimaryReport {
  readonly probe: ServerProbe;
  /** Start time of the server, which distinguishes servers behind one address. */
  readonly instance: string;
  /** Rises with each promotion; 0 if the server does not reveal it. */
  readonly timeline: number;
  /** What a slow statement of any node waits for; null if there is none. */
  readonly wait: { readonly isForStandby: boolean; readonly ms: number; readonly detail: string } | null;
}

/** Default deadline for connecting, authenticating and the first statements together. */
const CONNECT_SECONDS = 3;
/** Time after which another attempt starts beside a silent one, because the address may lead to another server by now. */
const OVERLAP_MS = 1_000;
const ATTEMPTS_MAX = 3;
const IDLE_MS = 2_000;
/** Age at which a session on a primary whose statements wait is replaced. */
const WAITING_MS = 15_000;

export class ServerProbe {
  readonly #target: PostgresTarget;
  readonly #options: SessionOptions;
  /** Age at which a session on a standby is replaced. An open one sees a promotion without a login. */
  readonly #standbyMs: number;
  readonly #runningSessions = new Set<Session>();
  #idleSession: Session | null = null;
  #idleTimer: NodeJS.Timeout | undefined;
  #startedMs = 0;
  #lastProbe: { readonly startedMs: number; readonly endedMs: number; readonly result: PrimaryReport | string } | null = null;

  /** @param isOnlyAddress whether this is the only address, which then has to move for a failover */
  constructor(target: PostgresTarget, options: SessionOptions, isOnlyAddress: boolean) {
    this.#standbyMs = isOnlyAddress ? IDLE_MS : WAITING_MS;
    this.#target = target;
    this.#options = options;
  }

  /** Newest result: a primary, or why this server is none. Null if no probe has ended since that time. */
  resultSince(ms: number): PrimaryReport | string | null {
    return this.#lastProbe !== null && this.#lastProbe.endedMs >= ms ? this.#lastProbe.result : null;
  }

  /** Starts a probe, unless a recent one is still running. */
  start(): void {
    // A login that is slow but under way would only get slower beside another one.
    if ([...this.#runningSessions].some((session) => session.createdMs >= this.#startedMs && session.hasResponded)) return;
    const { size } = this.#runningSessions;
    if (size === 0 || (size < ATTEMPTS_MAX && performance.now() - this.#startedMs >= OVERLAP_MS)) void this.#probe();
  }

  /** Takes the session on which the newest result was obtained; null if it is gone or in use. */
  takeSession(): Session | null {
    const session = this.#idleSession;
    this.#idleSession = null;
    clearTimeout(this.#idleTimer);
    return session?.isOpen === true ? session : null;
  }

  async #probe(): Promise<void> {
    const startedMs = performance.now();
    this.#startedMs = startedMs;
    const { host, port, connect_timeout: timeout } = this.#target;
    const seconds = Number(timeout) > 0 ? Math.min(Number(timeout), 3600) : CONNECT_SECONDS;
    const session = this.takeSession() ?? new Session(this.#target, this.#options);
    this.#runningSessions.add(session);
    const timer = setTimeout(() => session.end(`no response within ${seconds} s`), 1000 * seconds);
    let result: PrimaryReport | string;
    try {
      if (!session.isOpen) await session.open();
      result = (await this.#inspect(session)) ?? `${host}:${port} is a standby`;
    } catch (error) {
      result = `${host}:${port}: ${messageOf(error)}`;
      session.end(result);
    }
    clearTimeout(timer);
    this.#runningSessions.delete(session);
    if (startedMs < (this.#lastProbe?.startedMs ?? 0)) return session.end('superseded');
    this.#lastProbe = { startedMs, endedMs: performance.now(), result };
    this.takeSession()?.end('superseded');
    // An old session would keep reporting on a server to which the address no longer leads.
    const ageMs = performance.now() - session.createdMs;
    if (typeof result === 'string' ? ageMs >= this.#standbyMs : result.wait !== null && ageMs >= WAITING_MS) return session.end('expired');
    this.#idleSession = session;
    this.#idleTimer = setTimeout(() => this.takeSession()?.end('idle'), IDLE_MS).unref();
  }

  async #inspect(session: Session): Promise<PrimaryReport | null> {
    const [row] = (await session.query(SQL.PROBE)).rows;
    if (row?.['standby'] !== false) return null;
    const [segment] = await optionalRows(session, SQL.WAL_SEGMENT);
    const [slow] = await optionalRows(session, SQL.SLOW_STATEMENT);
    const isForStandby = slow?.['event'] === 'IPC SyncRep';
    const detail = isForStandby
      ? `commits wait for a synchronous standby (synchronous_standby_names = '${String(row['standbys'])}')`
      : `a statement is blocked in PostgreSQL (wait event: ${String(slow?.['event'])})`;
    return {
      probe: this,
      instance: String(row['instance']),
      timeline: segment === undefined ? 0 : Number.parseInt(String(segment['name']).slice(0, 8), 16),
      wait: slow === undefined ? null : { isForStandby, ms: Number(slow['ms']), detail },
    };
  }

  close(): void {
    for (const session of [this.takeSession(), ...this.#runningSessions]) session?.end('the node stops');
  }
}

/** Runs a statement that some managed services do not permit. */
async function optionalRows(session: Session, text: string): Promise<readonly Readonly<Record<string, unknown>>[]> {
  try {
    return (await session.query(text)).rows;
  } catch (error) {
    if (codeOf(error) === null) throw error;
    return [];
  }
}
