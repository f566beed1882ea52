/** Runs PgBouncer in transaction mode for a test, on a free loopback port. */
import { type ChildProcess, spawn } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '../../../testing/harness/ports.ts';
import { debian, onPath, type Tool } from '../../../scripts/tools.mjs';
import { STORE_PASSWORD } from './credentials.ts';
import { stopProcess } from './stop-process.ts';
import type { PostgresServer } from './postgres-server.ts';
import { waitForOutput } from './wait-for-output.ts';

/** Libraries that Debian's package needs, and that a small system lacks. */
const LIBRARIES = ['libevent-2.1-7', 'libc-ares2'];

async function unpackWithLibraries(tool: Tool, home: string): Promise<string | null> {
  for (const name of [tool.name, ...LIBRARIES]) await debian(name)[0]?.(tool, join(home, name));
  const folders = LIBRARIES.map((name) => `"$here"/${name}/root/usr/lib/*-linux-*`).join(' ');
  const script = [
    '#!/bin/sh',
    'here=$(dirname "$(readlink -f "$0")")/..',
    `LD_LIBRARY_PATH=$(printf '%s:' ${folders})/usr/lib exec "$here/pgbouncer/root/usr/sbin/pgbouncer" "$@"`,
  ];
  mkdirSync(join(home, 'bin'));
  writeFileSync(join(home, 'bin', tool.program), `${script.join('\n')}\n`, { mode: 0o755 });
  return join(home, 'bin');
}

export const PGBOUNCER: Tool = {
  name: 'pgbouncer',
  version: 'debian',
  title: 'PgBouncer',
  program: 'pgbouncer',
  probe: '--version',
  variable: 'CONFMAN_PGBOUNCER',
  folders: () => [...onPath(), '/usr/sbin'],
  ways: () => debian('pgbouncer').map(() => unpackWithLibraries),
  advice: 'install the package `pgbouncer`',
};

export class PgBouncer {
  readonly #dir = mkdtempSync(join(tmpdir(), 'confman-pgbouncer-'));
  readonly #port: number;
  #process: ChildProcess | null = null;

  private constructor(port: number) {
    this.#port = port;
  }

  /** @param programs the folder of `PGBOUNCER` */
  static async start(programs: string, server: PostgresServer): Promise<PgBouncer> {
    const pooler = new PgBouncer(...((await freePorts(1)) as [number]));
    // It refuses to run as root, and reads its files again as the other user.
    const user = process.getuid?.() === 0 ? ['--user', 'nobody'] : [];
    chmodSync(pooler.#dir, 0o755);
    writeFileSync(join(pooler.#dir, 'users'), `"confman" "${STORE_PASSWORD}"\n`);
    pooler.pointAt(server);
    const args = [...user, join(pooler.#dir, 'pgbouncer.ini')];
    pooler.#process = spawn(join(programs, PGBOUNCER.program), args, { stdio: ['ignore', 'ignore', 'pipe'] });
    await waitForOutput(pooler.#process, /process up/);
    return pooler;
  }

  get url(): string {
    return `postgres://confman@127.0.0.1:${this.#port}/confman?sslmode=disable`;
  }

  /** Sends later transactions to this server. Clients keep their connections. */
  pointAt({ port }: PostgresServer): void {
    const settings = [
      '[databases]',
      `confman = host=127.0.0.1 port=${port}`,
      '[pgbouncer]',
      'listen_addr = 127.0.0.1',
      `listen_port = ${this.#port}`,
      'unix_socket_dir =',
      'pool_mode = transaction',
      'auth_type = scram-sha-256',
      `auth_file = ${join(this.#dir, 'users')}`,
    ];
    writeFileSync(join(this.#dir, 'pgbouncer.ini'), `${settings.join('\n')}\n`);
    this.#process?.kill('SIGHUP');
  }

  async remove(): Promise<void> {
    if (this.#process !== null) await stopProcess(this.#process, 'SIGKILL');
    rmSync(this.#dir, { recursive: true, force: true });
  }
}
