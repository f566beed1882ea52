/** One session on one PostgreSQL server. It runs one statement at a time. */
import { Socket } from 'node:net';
import { userInfo } from 'node:os';
import type { ConnectionOptions } from 'node:tls';
import { Client, type ClientConfig } from 'pg';
import { ConnectError, connectSocket } from '../../../lib/client/node/open-socket.ts';
import type { PostgresTarget } from '../../libraries/config/postgres-url.ts';
import { defaultPassword, type Environment, tlsAttempts, tlsOptions } from './credentials.ts';

export interface SessionOptions {
  /** Returns the current password; null to use `PGPASSWORD` or the password file. */
  readonly password: () => string | null;
  readonly applicationName: string;
  readonly env: Environment;
}

export interface StatementResult {
  readonly rows: readonly Readonly<Record<string, unknown>>[];
  /** A commit whose wait for a standby is cancelled succeeds with a warning. */
  readonly warnings: readonly string[];
}

const KEEP_ALIVE_SECONDS = 10;

/** A connection failed because the server is down, starting, stopping or out of reach. */
export class ServerDownError extends Error {}

export class Session {
  readonly createdMs = performance.now();
  readonly #target: PostgresTarget;
  readonly #options: SessionOptions;
  #link: { readonly client: Client; readonly socket: Socket } | null = null;
  #endError: Error | null = null;
  readonly #ended = new AbortController();
  /** Rejects the running call. A race against a promise that lives as long as the session would retain every result. */
  #interrupt: ((error: Error) => void) | null = null;
  #warnings: string[] = [];

  constructor(target: PostgresTarget, options: SessionOptions) {
    this.#target = target;
    this.#options = options;
  }

  get isOpen(): boolean {
    return this.#link !== null && this.#endError === null;
  }

  /** Number of bytes that the server has sent. */
  get bytesRead(): number {
    return this.#link?.socket.bytesRead ?? 0;
  }

  /** Connects and authenticates. There is no timeout: `end` interrupts it. */
  async open(): Promise<void> {
    const errors = new Set<string>();
    let isDown = false;
    for (const usesTls of tlsAttempts(this.#target)) {
      const ssl = usesTls && tlsOptions(this.#target, this.#options.env);
      try {
        return await this.#connect(ssl);
      } catch (error) {
        this.#link?.socket.destroy();
        errors.add(messageOf(error));
        isDown ||= this.#endError !== null || isOutage(error);
        if (/self.signed|unable to (?:verify|get)/i.test(messageOf(error))) errors.add('name the CA with sslrootcert=FILE in the URL');
        const { sslmode, isModeStated } = this.#target;
        if (sslmode === 'verify-full' && isModeStated === false && /\bSSL\b|certificate/.test(messageOf(error)))
          errors.add('beyond loopback, sslmode is verify-full unless the URL states another');
        if (this.#endError !== null) break;
      }
    }
    const message = [...errors].join('; ');
    throw isDown ? new ServerDownError(message) : new Error(message);
  }

  async #connect(ssl: ConnectionOptions | false): Promise<void> {
    const target = this.#target;
    const { password, env } = this.#options;
    const { user = env['USER'] ?? userInfo().username, dbname: database = user } = target;
    const binding = { isOffered: false, isVerified: false };
    const requireBinding = (isBound: boolean): void => {
      if (target.channel_binding === 'require' && !isBound) throw new Error('channel_binding=require needs SCRAM authentication over TLS');
    };
    const socket = await this.#run(async () => socketFor(target, this.#ended.signal));
    const client = new Client({
      ...driverOptions(target, this.#options),
      user,
      database,
      ssl,
      enableChannelBinding: ssl !== false && target.channel_binding !== 'disable',
      password: () => {
        requireBinding(binding.isOffered);
        return password() ?? defaultPassword(target, database, user, env);
      },
      stream: () => socket,
    });
    this.#link = { client, socket };
    client.connection.on('authenticationSASL', ({ mechanisms }: { readonly mechanisms: readonly string[] }) => {
      binding.isOffered = ssl !== false && mechanisms.includes('SCRAM-SHA-256-PLUS');
    });
    client.connection.on('authenticationSASLFinal', () => {
      binding.isVerified = binding.isOffered;
    });
    // Errors of a failed attempt are reported by `connect`.
    client.on('error', () => undefined);
    await this.#run(() => client.connect());
    requireBinding(binding.isVerified);
    client.on('error', (error) => this.end(error.message));
    client.on('end', () => this.end('the connection was closed'));
    client.on('notice', ({ code = '', message = '' }) => {
      // The severity is translated, the SQLSTATE is not.
      if (/^(?:01|57)/.test(code)) this.#warnings.push(message);
    });
  }

  async #run<T>(call: () => Promise<T>): Promise<T> {
    if (this.#endError !== null) throw this.#endError;
    try {
      return await new Promise<T>((resolve, reject) => {
        this.#interrupt = reject;
        call().then(resolve, reject);
      });
    } finally {
      this.#interrupt = null;
    }
  }

  /** @throws DatabaseError from the server; any other error ends the session, and the statement may have taken effect */
  async query(text: string, values: readonly unknown[] = []): Promise<StatementResult> {
    const client = this.#link?.client;
    if (client === undefined) throw new Error('the session is not open');
    this.#warnings = [];
    try {
      const result = await this.#run(() => client.query<StatementResult['rows'][number]>(text, [...values]));
      // A text with several statements has a list of results.
      return { rows: [result].flat().at(-1)?.rows ?? [], warnings: this.#warnings };
    } catch (error) {
      if (codeOf(error) === null) this.end(messageOf(error));
      throw error;
    }
  }

  end(reason: string): void {
    if (this.#endError !== null) return;
    this.#endError = new Error(reason);
    this.#ended.abort();
    // An idle session logs off, which keeps the server's log clean. A dead server would never close its side.
    if (this.#interrupt === null) this.#link?.client.end().catch(() => undefined);
    else this.#interrupt(this.#endError);
    setImmediate(() => this.#link?.socket.destroy());
  }
}

/** The driver calls `connect` on its socket, and waits for the event of that name. It dials only a Unix socket itself. */
async function socketFor({ hostaddr, host, port }: PostgresTarget, signal: AbortSignal): Promise<Socket> {
  if ((hostaddr ?? host).startsWith('/')) return new Socket();
  const socket = await connectSocket({ host: hostaddr ?? host, port: Number(port), tls: null }, signal);
  return Object.assign(socket, { connect: () => process.nextTick(() => socket.emit('connect')) });
}

function isOutage(error: unknown): boolean {
  if (error instanceof ConnectError) return true;
  const code = codeOf(error);
  // PgBouncer uses this code both for a refused login and for a server that is down.
  if (code === '08P01') return !/auth|password|login rejected|no such|allowed|SSL|TLS|certificate/i.test(messageOf(error));
  if (code !== null) return /^(?:08|57)/.test(code);
  return /^(?:connect|read|write) E(?!PROTO)|^Connection terminated|socket disconnected/.test(messageOf(error));
}

function driverOptions(target: PostgresTarget, { applicationName }: SessionOptions): ClientConfig {
  return {
    host: target.hostaddr ?? target.host,
    port: Number(target.port),
    options: target.options,
    application_name: target.application_name ?? target.fallback_application_name ?? applicationName,
    keepAlive: target.keepalives !== '0',
    keepAliveInitialDelayMillis: 1000 * Number(target.keepalives_idle ?? KEEP_ALIVE_SECONDS),
    statement_timeout: Number(target.statement_timeout ?? 0),
    lock_timeout: Number(target.lock_timeout ?? 0),
    idle_in_transaction_session_timeout: Number(target.idle_in_transaction_session_timeout ?? 0),
    ...(target.sslnegotiation === 'direct' ? { sslnegotiation: 'direct' } : {}),
  };
}

/** SQLSTATE of an error that PostgreSQL returned; null for other errors. */
export function codeOf(error: unknown): string | null {
  if (!(error instanceof Error) || !('code' in error) || !('severity' in error)) return null;
  return typeof error.code === 'string' ? error.code : null;
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Awaits a statement that some managed services do not permit. */
export async function optionalRows(statement: Promise<StatementResult>): Promise<StatementResult['rows']> {
  try {
    return (await statement).rows;
  } catch (error) {
    const code = codeOf(error);
    // These classes are transient: connection errors, lack of resources, and cancellations.
    if (code === null || /^(?:08|53|57)/.test(code)) throw error;
    return [];
  }
}
