/**
 * Runs etcd for a test on free loopback ports, set up like a managed service: TLS from a private CA, authentication with JWTs, and a user
 * who may only use the keys of Confman. Data is kept in memory if the machine allows it.
 */
import type { ChildProcess } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ETCD } from '../../../scripts/stores.mjs';
import { programsOf } from '../../../scripts/tools.mjs';
import { type EtcdMember, etcdProgram, initialCluster, launchEtcd, peerUrl, planEtcdMembers } from '../../../testing/harness/etcd.ts';
import { GrpcEndpoint } from '../etcd/grpc.ts';
import type { Fields, Message } from '../etcd/protobuf.ts';
import { STORE_PASSWORD, writeCertificates } from './credentials.ts';
import { stopProcess } from './stop-process.ts';
import { waitForOutput } from './wait-for-output.ts';

const MEMORY = '/dev/shm';
const PROGRAMS = programsOf(ETCD);

/** Whether this machine can run etcd. If not, its tests are skipped, which fails CI. */
export const hasEtcd = PROGRAMS !== null;
export const ETCD_PROGRAM = etcdProgram();

export interface EtcdServerOptions {
  /** Whether to run without TLS and authentication. */
  readonly insecure?: boolean | undefined;
  readonly flags?: Readonly<Record<string, string>> | undefined;
}

const ADMIN_MS = 60_000;
/** Permission types of etcd. */
export const PERMISSION = { read: 0, readWrite: 2 } as const;

export class EtcdServer {
  readonly #dir: string;
  readonly #self: EtcdMember;
  /** All members of the server's cluster, itself included. */
  readonly #members: readonly EtcdMember[];
  readonly #options: EtcdServerOptions;
  #hasAuthentication = false;
  #process: ChildProcess | null = null;

  private constructor(self: EtcdMember, members: readonly EtcdMember[], options: EtcdServerOptions, jwtKey: string) {
    this.#dir = mkdtempSync(join(existsSync(MEMORY) ? MEMORY : tmpdir(), 'confman-etcd-'));
    this.#self = self;
    this.#members = members;
    this.#options = options;
    writeCertificates(this.#dir);
    writeFileSync(join(this.#dir, 'jwt.key'), jwtKey);
  }

  /** Creates and starts a single server. */
  static async start(options: EtcdServerOptions = {}): Promise<EtcdServer> {
    const [server] = await EtcdServer.startCluster(1, options);
    return server as EtcdServer;
  }

  /** Creates and starts a cluster of `size` servers. */
  static async startCluster(size: number, options: EtcdServerOptions = {}): Promise<readonly EtcdServer[]> {
    const members = await planEtcdMembers(size);
    const jwtKey = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ type: 'sec1', format: 'pem' }).toString();
    const servers = members.map((self) => new EtcdServer(self, members, options, jwtKey));
    // A member responds only once a majority is running.
    await Promise.all(servers.map((server) => server.boot()));
    if (options.insecure === true) return servers;
    await (servers[0] as EtcdServer).#enableAuthentication();
    for (const server of servers) server.#hasAuthentication = true;
    return servers;
  }

  async #enableAuthentication(): Promise<void> {
    for (const name of ['root', 'confman']) {
      await this.admin('Auth/UserAdd', { 1: name, 2: STORE_PASSWORD, 3: { 1: 0 } });
      await this.admin('Auth/RoleAdd', { 1: name });
      await this.admin('Auth/UserGrantRole', { 1: name, 2: name });
    }
    await this.permit('readWrite');
    await this.admin('Auth/AuthEnable', {});
  }

  /** Sets what the user `confman` may do with its keys. */
  async permit(what: keyof typeof PERMISSION): Promise<void> {
    await this.admin('Auth/RoleGrantPermission', { 1: 'confman', 2: { 1: PERMISSION[what], 2: 'confman/', 3: 'confman0' } });
  }

  /** Calls a method of etcd's API as root. */
  async admin(method: string, request: Fields): Promise<Message> {
    const endpoint = new GrpcEndpoint(this.url);
    try {
      const login = this.#hasAuthentication
        ? await endpoint.call('Auth/Authenticate', { 1: 'root', 2: STORE_PASSWORD }, null, { timeoutMs: ADMIN_MS })
        : null;
      return await endpoint.call(method, request, login?.text(2) ?? null, { timeoutMs: ADMIN_MS });
    } finally {
      endpoint.close();
    }
  }

  /** URL of the server for `--log`. */
  get url(): string {
    const address = `127.0.0.1:${this.#self.clientPort}`;
    return this.#options.insecure === true ? `etcd://${address}` : `etcds://confman@${address}?ca=${join(this.#dir, 'ca.crt')}`;
  }

  /** Whether the server says that it leads its cluster. A paused server cannot answer. */
  async leads(): Promise<boolean> {
    if (this.#process === null) return false;
    const response = await fetch(`http://127.0.0.1:${this.#self.metricsPort}/metrics`);
    return /^etcd_server_is_leader 1$/m.test(await response.text());
  }

  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.#process?.kill(signal);
  }

  /** Starts the process, and waits until it answers. */
  async boot(program: string = ETCD_PROGRAM): Promise<void> {
    if (PROGRAMS === null) throw new Error('etcd is not installed');
    const { insecure = false } = this.#options;
    const security = {
      'cert-file': 'server.crt',
      'key-file': 'server.key',
      'auth-token': 'jwt,priv-key=jwt.key,sign-method=ES256',
      'bcrypt-cost': '4',
    };
    const flags = { 'unsafe-no-fsync': 'true', ...(insecure ? {} : security), ...this.#options.flags };
    const child = launchEtcd(this.#self, this.#members, { dir: this.#dir, flags, program, stderr: 'pipe' });
    this.#process = child;
    await waitForOutput(child, /serving .*client/);
  }

  /** Ends the process: `SIGKILL` as a crash does, `SIGTERM` gracefully. */
  async end(signal: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    const child = this.#process;
    this.#process = null;
    if (child !== null) await stopProcess(child, signal);
  }

  /** Deletes the data of a stopped server. @returns what a restore has to know of it */
  discardData(): Readonly<Record<'DIR' | 'NAME' | 'MEMBERS' | 'PEER_URL', string>> {
    const data = join(this.#dir, 'data');
    rmSync(data, { recursive: true });
    return { DIR: data, NAME: this.#self.name, MEMBERS: initialCluster(this.#members), PEER_URL: peerUrl(this.#self) };
  }

  async remove(): Promise<void> {
    await this.end('SIGKILL');
    rmSync(this.#dir, { recursive: true, force: true });
  }
}
