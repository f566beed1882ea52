/** Finds out whether a server is the primary, and what our statements wait for there. Probes only read, so they never wait for a standby. */
import type { PostgresTarget } from '../../libraries/config/postgres-url.ts';
import type { LoginFailure } from '../types.ts';
import type { Candidate } from './choose-server.ts';
import { IdentityReader } from './identity-reader.ts';
import * as SQL from './schema.ts';
import { codeOf, messageOf, optionalRows, ServerDownError, Session, type SessionOptions } from './session.ts';

export interface ProbeOptions extends SessionOptions {
  /** Name of the cluster. One database may keep the logs of several. */
  readonly name: string;
}

export interface PrimaryReport extends Omit<Candidate, 'hasLog'> {
  readonly probe: ServerProbe;
  /** Id of the server's log of this cluster name; null if it has none. */
  readonly logId: string | null;
  /** What a slow statement of any node waits for; null if there is none, and from `watch`. */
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
/** Number of failed logins in a row from which they are reported. */
const FAILED_LOGINS_MIN = 3;
const LOCK_NOT_AVAILABLE = '55P03';

export class ServerProbe {
  readonly #target: PostgresTarget;
  readonly #options: ProbeOptions;
  readonly #identities = new IdentityReader();
  /** Age at which a session on a standby is replaced. An open one sees a promotion without a login. */
  readonly #standbyMs: number;
  readonly #runningSessions = new Set<Session>();
  #idleSession: Session | null = null;
  #watchSession: Session | null = null;
  #idleTimer: NodeJS.Timeout | undefined;
  #startedMs = 0;
  #primary: PrimaryReport | null = null;
  #failedLogins = { count: 0, detail: '' };
  #lastProbe: { readonly startedMs: number; readonly endedMs: number; readonly result: PrimaryReport | string } | null = null;

  /** @param isOnlyAddress whether this is the only address, which then has to move for a failover */
  constructor(target: PostgresTarget, options: ProbeOptions, isOnlyAddress: boolean) {
    this.#standbyMs = isOnlyAddress ? IDLE_MS : WAITING_MS;
    this.#target = target;
    this.#options = options;
  }

  /** Newest result: a primary, or why this server is none. Null if no probe has ended since that time. */
  resultSince(ms: number): PrimaryReport | string | null {
    return this.#lastProbe !== null && this.#lastProbe.endedMs >= ms ? this.#lastProbe.result : null;
  }

  /** The primary that the newest probe or `watch` has reached; null if it has reached none. */
  get primary(): PrimaryReport | null {
    return this.#primary;
  }

  get #address(): string {
    return `${this.#target.host}:${this.#target.port}`;
  }

  /** Why `watch` keeps failing to log in; null if it does not, or the server is down. */
  get loginFailure(): LoginFailure | null {
    const { count, detail } = this.#failedLogins;
    return count < FAILED_LOGINS_MIN ? null : { address: this.#address, detail };
  }

  /** Starts a probe, unless a recent one is still running. */
  start(): void {
    // A login that is slow but under way would only get slower beside another one.
    if ([...this.#runningSessions].some((session) => session.createdMs >= this.#startedMs && session.bytesRead > 0)) return;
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

  /** Updates `primary` on a new connection, because the address may have moved. Does nothing while the address is being probed. */
  async watch(): Promise<void> {
    if (this.#watchSession !== null || this.#runningSessions.size > 0) return;
    const session = new Session(this.#target, this.#options);
    this.#watchSession = session;
    const timer = this.#startDeadline(session);
    const primary = await this.#logIn(session)
      .then(() => this.#inspect(session, false))
      .catch(() => null);
    clearTimeout(timer);
    session.end('checked');
    this.#watchSession = null;
    if (this.#startedMs < session.createdMs) this.#primary = primary;
  }

  async #logIn(session: Session): Promise<void> {
    try {
      await session.open();
      this.#failedLogins.count = 0;
    } catch (error) {
      // A login that this node has interrupted says nothing about the server.
      if (this.#runningSessions.size === 0)
        this.#failedLogins = { count: error instanceof ServerDownError ? 0 : this.#failedLogins.count + 1, detail: messageOf(error) };
      throw error;
    }
  }

  #startDeadline(session: Session): NodeJS.Timeout {
    const timeout = Number(this.#target.connect_timeout);
    const seconds = timeout > 0 ? Math.min(timeout, 3600) : CONNECT_SECONDS;
    return setTimeout(() => session.end(`no response within ${seconds} s`), 1000 * seconds);
  }

  async #probe(): Promise<void> {
    const startedMs = performance.now();
    this.#startedMs = startedMs;
    this.#watchSession?.end('superseded');
    const session = this.takeSession() ?? new Session(this.#target, this.#options);
    this.#runningSessions.add(session);
    const timer = this.#startDeadline(session);
    let result: PrimaryReport | string;
    try {
      if (!session.isOpen) await session.open();
      result = (await this.#inspect(session, true)) ?? `${this.#address} is a standby`;
    } catch (error) {
      result = `${this.#address}: ${messageOf(error)}`;
      session.end(result);
    }
    clearTimeout(timer);
    this.#runningSessions.delete(session);
    if (startedMs < (this.#lastProbe?.startedMs ?? 0)) return session.end('superseded');
    this.#lastProbe = { startedMs, endedMs: performance.now(), result };
    this.#primary = typeof result === 'string' ? null : result;
    this.takeSession()?.end('superseded');
    // An old session would keep reporting on a server to which the address no longer leads.
    const ageMs = performance.now() - session.createdMs;
    if (typeof result === 'string' ? ageMs >= this.#standbyMs : result.wait !== null && ageMs >= WAITING_MS) return session.end('expired');
    this.#idleSession = session;
    this.#idleTimer = setTimeout(() => this.takeSession()?.end('idle'), IDLE_MS).unref();
  }

  async #inspect(session: Session, checksWaits: boolean): Promise<PrimaryReport | null> {
    const [row] = (await session.query(SQL.PROBE)).rows;
    if (row?.['standby'] !== false) return null;
    const identity = await this.#identities.read((text) => session.query(text), String(row['instance']));
    const logId = row['has_tables'] === true ? await this.#readLogId(session, String(row['instance'])) : null;
    const [slow] = checksWaits ? await optionalRows(session.query(SQL.SLOW_STATEMENT)) : [];
    const isForStandby = slow?.['event'] === 'IPC SyncRep';
    const detail = isForStandby
      ? `commits wait for a synchronous standby (synchronous_standby_names = '${String(row['standbys'])}')`
      : `a statement is blocked in PostgreSQL (wait event: ${String(slow?.['event'])})`;
    return {
      probe: this,
      instance: String(row['instance']),
      address: this.#address,
      ...identity,
      logId,
      isWritable: row['writable'] === true,
      wait: slow === undefined ? null : { isForStandby, ms: Number(slow['ms']), detail },
    };
  }

  /** While the table is locked, the last result from that server counts. */
  async #readLogId(session: Session, instance: string): Promise<string | null> {
    const statement = session.query(SQL.LOG_IDS);
    const isLocked = await statement.then(
      () => false,
      (error: unknown) => codeOf(error) === LOCK_NOT_AVAILABLE,
    );
    if (isLocked) return this.#primary?.instance === instance ? this.#primary.logId : null;
    const log = (await optionalRows(statement)).find(({ name }) => name === this.#options.name);
    return log === undefined ? null : String(log['log']);
  }

  close(): void {
    for (const session of [this.takeSession(), this.#watchSession, ...this.#runningSessions]) session?.end('the node stops');
  }
}
