/**
 * Runs PostgreSQL for a test, set up like a managed service: TLS from a private CA, SCRAM, and an ordinary role that owns one database.
 * The superuser connects only through a socket in the server's temporary folder. Data is kept in memory if the machine allows it.
 */
import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { appendFileSync, chownSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { freePorts } from '../../../testing/harness/ports.ts';
import { POSTGRES } from '../../../scripts/stores.mjs';
import { programsOf } from '../../../scripts/tools.mjs';
import { STORE_PASSWORD, writeCertificates } from './credentials.ts';
import { stopProcess } from './stop-process.ts';
import { waitForOutput } from './wait-for-output.ts';

const MEMORY = '/dev/shm';
const POLL_MS = 20;

const PROGRAMS = programsOf(POSTGRES);

/** Whether this machine can run PostgreSQL. If not, its tests are skipped, which fails CI. */
export const hasPostgres = PROGRAMS !== null;

/** Account for the server, which refuses to run as root. */
function account(): { readonly uid?: number; readonly gid?: number } {
  if (process.getuid?.() !== 0) return {};
  const line = readFileSync('/etc/passwd', 'utf8')
    .split('\n')
    .find((each) => each.startsWith('postgres:') || each.startsWith('nobody:'));
  const [, , uid, gid] = (line ?? '').split(':').map(Number);
  if (uid === undefined || gid === undefined) throw new Error('there is no user to run PostgreSQL as');
  return { uid, gid };
}

export interface ServerOptions {
  /** Lines for `postgresql.conf`. A standby has those of its primary. */
  readonly settings?: readonly string[] | undefined;
  /** Server whose data is copied and followed; without it, a new database is created. */
  readonly follows?: PostgresServer | undefined;
  /** Parent of the server's folder; by default in memory. */
  readonly folder?: string | undefined;
  /** Folder with the programs of another version. */
  readonly programs?: string | null | undefined;
}

export class PostgresServer {
  readonly #dir: string;
  #bin: string;
  readonly port: number;
  #process: ChildProcess | null = null;
  /** Number of the current copy of the data. Each copy has its own folder. */
  #generation = 1;

  private constructor(dir: string, bin: string, port: number) {
    this.#dir = dir;
    this.#bin = bin;
    this.port = port;
  }

  /** Creates and starts a server. */
  static async start({
    settings = [],
    follows,
    folder = existsSync(MEMORY) ? MEMORY : tmpdir(),
    programs = PROGRAMS,
  }: ServerOptions = {}): Promise<PostgresServer> {
    if (programs === null) throw new Error('PostgreSQL is not installed');
    const dir = mkdtempSync(join(folder, 'confman-postgres-'));
    const { uid, gid } = account();
    for (const path of [dir, ...writeCertificates(dir)]) if (uid !== undefined && gid !== undefined) chownSync(path, uid, gid);
    const [port] = (await freePorts(1)) as [number];
    const server = new PostgresServer(dir, programs, port);
    writeFileSync(server.file('pgpass'), `*:*:*:confman:${STORE_PASSWORD.replaceAll(':', '\\:')}\n`, { mode: 0o600 });
    if (follows !== undefined) {
      await server.follow(follows);
      return server;
    }
    server.#initialize(settings);
    await server.boot();
    server.sql(`CREATE ROLE confman LOGIN PASSWORD '${STORE_PASSWORD}'`, 'postgres');
    server.sql('CREATE DATABASE confman OWNER confman', 'postgres');
    return server;
  }

  #initialize(settings: readonly string[], ...options: readonly string[]): void {
    this.#run('initdb', ['-D', this.#data, '-U', 'postgres', '-A', 'trust', '--no-sync', '-E', 'UTF8', '--locale=C', ...options]);
    appendFileSync(join(this.#data, 'postgresql.conf'), ['ssl=on', ...settings, ''].join('\n'));
    writeFileSync(join(this.#data, 'pg_hba.conf'), 'local all,replication all trust\nhost all all 127.0.0.1/32 scram-sha-256\n');
  }

  /** Stops the server, runs `pg_upgrade` of these programs, and starts it on the same port. */
  async upgrade(programs: string): Promise<void> {
    await this.end('SIGINT');
    // Both sides need the same setting, and its default depends on the version.
    this.#run('pg_checksums', ['--enable', '--no-sync', '-D', this.#data]);
    const old = ['-b', this.#bin, '-d', this.#data];
    this.#bin = programs;
    this.#generation += 1;
    this.#initialize([], '--data-checksums');
    // Only `boot` names the certificate.
    const options = ['-o', '-c ssl=off', '-O', '-c ssl=off', '--no-sync'];
    this.#run('pg_upgrade', [
      ...old,
      ...options,
      '-B',
      programs,
      '-D',
      this.#data,
      '-U',
      'postgres',
      '-p',
      String(this.port),
      '-P',
      String(this.port),
    ]);
    await this.boot();
  }

  get #data(): string {
    return join(this.#dir, `data-${this.#generation}`);
  }

  /** Makes this server a standby of another one, with a copy of its data. The old data is lost. */
  async follow(primary: PostgresServer): Promise<void> {
    await this.end('SIGKILL');
    rmSync(this.#data, { recursive: true, force: true });
    this.#generation += 1;
    this.#run('pg_basebackup', [...primary.#superuser, '-D', this.#data, '-R', '--no-sync', '-c', 'fast']);
    await this.boot();
  }

  /** Cuts a standby off from its primary. */
  async detach(): Promise<void> {
    this.set('primary_conninfo', '');
    while (this.sql('SELECT count(*) FROM pg_stat_wal_receiver') !== '0') await pause(POLL_MS);
  }

  /** Promotes a standby, which then accepts writes. */
  promote(): void {
    if (this.sql('SELECT pg_promote()') !== 't') throw new Error('the standby was not promoted in time');
  }

  /** Replaces a database with a dump of a server's database `confman`. */
  restoreFrom(source: PostgresServer, database = 'confman'): void {
    const dump = join(this.#dir, 'dump.sql');
    source.#run('pg_dump', [...source.#superuser, '--clean', '--if-exists', '-f', dump, 'confman']);
    this.#run('psql', [...this.#superuser, '-d', database, '-v', 'ON_ERROR_STOP=1', '-qf', dump]);
  }

  /** Raises the timeline, as a failover does. */
  async raiseTimeline(): Promise<void> {
    await this.end('SIGINT');
    writeFileSync(join(this.#data, 'standby.signal'), '');
    await this.boot();
    this.promote();
  }

  /** Pauses the server with all its processes, or lets it continue. */
  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    // The parent comes first, so that it neither starts nor reaps a child meanwhile.
    this.#process?.kill(signal);
    for (const pid of this.#processes()) {
      try {
        process.kill(pid, signal);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
      }
    }
  }

  /** Ids of the server's process and its children, which lead process groups of their own. */
  #processes(): readonly number[] {
    const pid = this.#process?.pid;
    if (pid === undefined) return [];
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').map(Number);
    return [pid, ...children.filter((child) => child > 0)];
  }

  /** URL of the server for `--log`. */
  get url(): string {
    return `postgres://confman@127.0.0.1:${this.port}/confman?sslmode=verify-full&sslrootcert=${this.file('ca.crt')}&passfile=${this.file('pgpass')}`;
  }

  /** URL of the Unix socket, which needs neither TLS nor a password. */
  get socketUrl(): string {
    return `postgres://confman@localhost:${this.port}/confman?host=${encodeURIComponent(this.#dir)}`;
  }

  /** Connection string of the superuser. */
  get adminConnection(): string {
    return `host=${this.#dir} port=${this.port} user=postgres dbname=confman`;
  }

  file(name: 'ca.crt' | 'server.crt' | 'server.key' | 'pgpass'): string {
    return join(this.#dir, name);
  }

  /** Number of sessions of the role `confman`. */
  sessions(): number {
    return Number(this.sql("SELECT count(*) FROM pg_stat_activity WHERE usename = 'confman'"));
  }

  /** Changes a setting of the running server, which applies it a moment later. */
  set(name: string, value: string): void {
    this.sql(`ALTER SYSTEM SET ${name} = '${value}'`);
    this.sql('SELECT pg_reload_conf()');
  }

  get #superuser(): readonly string[] {
    return ['-h', this.#dir, '-p', String(this.port), '-U', 'postgres'];
  }

  #run(program: string, args: readonly string[]): string {
    return execFileSync(join(this.#bin, program), args, {
      ...account(),
      cwd: this.#dir,
      env: { ...process.env, PGOPTIONS: '-c synchronous_commit=local -c default_transaction_read_only=off' },
      encoding: 'utf8',
      maxBuffer: Infinity,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
  }

  /** Runs statements as the superuser, without waiting for a standby. */
  sql(text: string, database = 'confman'): string {
    return this.#run('psql', [...this.#superuser, '-d', database, '-v', 'ON_ERROR_STOP=1', '-Atqc', text]).trim();
  }

  /** Starts the process, and waits until it answers. */
  async boot(): Promise<void> {
    const settings = [
      'listen_addresses=127.0.0.1',
      `port=${this.port}`,
      `ssl_cert_file=${this.file('server.crt')}`,
      `ssl_key_file=${this.file('server.key')}`,
      `unix_socket_directories=${this.#dir}`,
      'max_connections=60',
      'shared_buffers=16MB',
    ];
    const args = ['-D', this.#data, ...settings.flatMap((setting) => ['-c', setting])];
    const child = spawn(join(this.#bin, 'postgres'), args, { ...account(), cwd: this.#dir, stdio: ['ignore', 'ignore', 'pipe'] });
    this.#process = child;
    await waitForOutput(child, /ready to accept/);
  }

  /** Ends the process: `SIGKILL` as a crash does, `SIGINT` gracefully. */
  async end(signal: 'SIGKILL' | 'SIGINT'): Promise<void> {
    const child = this.#process;
    if (child?.exitCode === null && child.signalCode === null) this.signal('SIGCONT');
    this.#process = null;
    if (child !== null) await stopProcess(child, signal);
  }

  async remove(): Promise<void> {
    await this.end('SIGINT');
    rmSync(this.#dir, { recursive: true, force: true });
  }
}
