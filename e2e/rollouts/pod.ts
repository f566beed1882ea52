/**
 * One process under a supervisor that acts as a kubelet does. The supervisor restarts it after every exit, and kills what it has left behind.
 * Once the liveness probe has passed, three failures in a row cause SIGTERM, and SIGKILL after a grace period.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { ProcessTree } from '../../server/cli/commands/applications/run/process-tree.ts';
import { rawRequest } from '../cluster/http.ts';

const PERIOD_MS = 1000;
const FAILURES_MAX = 3;
/** These two are so long that a busy machine does not reach them. */
const PROBE_TIMEOUT_MS = 10_000;
const GRACE_MS = 30_000;
/** The pause before a restart doubles, up to a limit. */
const BACKOFF_MS = { first: 500, max: 8000 };

export interface PodSpec {
  /** Arguments of Node.js. */
  readonly args: readonly string[];
  readonly cwd: string;
  readonly env: Readonly<Record<string, string>>;
  /** Address of the program itself. */
  readonly url: string;
  readonly livenessUrl: string | null;
}

/** The body of a 200 response; null for any failure. */
export async function get(url: string): Promise<string | null> {
  const response = await rawRequest(url, { timeoutMs: PROBE_TIMEOUT_MS }).catch(() => null);
  return response?.status === 200 ? response.text : null;
}

export class Pod {
  readonly spec: PodSpec;
  /** The lines that its program has printed, over all restarts. */
  readonly values: string[] = [];
  stderr = '';
  exits = 0;
  livenessKills = 0;
  /** Whether the startup probe has passed. */
  hasStarted: boolean;
  readonly #deleted = new AbortController();
  readonly #ended: Promise<void>;
  #child: ChildProcess | null = null;

  constructor(spec: PodSpec) {
    this.spec = spec;
    this.hasStarted = spec.livenessUrl === null;
    this.#ended = this.#supervise();
  }

  /** Kills all its processes at once. */
  kill(): void {
    const pid = this.#child?.pid;
    // The program of `run` has a session of its own, so a signal to the process group would miss it.
    if (pid !== undefined) new ProcessTree(pid, false).signal('SIGKILL');
  }

  async delete(signal: 'SIGTERM' | 'SIGKILL' = 'SIGKILL'): Promise<void> {
    this.#deleted.abort();
    if (signal === 'SIGKILL') this.kill();
    else this.#child?.kill(signal);
    await this.#ended;
  }

  async #supervise(): Promise<void> {
    const { args, cwd, env } = this.spec;
    const { signal } = this.#deleted;
    while (!signal.aborted) {
      const child = spawn(process.execPath, args, { cwd, env: env as NodeJS.ProcessEnv, detached: true });
      this.#child = child;
      child.stdout.on('data', (chunk: Buffer) => this.values.push(...chunk.toString().split('\n').filter(Boolean)));
      child.stderr.on('data', (chunk: Buffer) => (this.stderr += chunk.toString()));
      const exited = new AbortController();
      const probing = this.#probe(child, exited.signal);
      await once(child, 'exit');
      exited.abort();
      this.kill();
      this.#child = null;
      const backoffMs = Math.min(BACKOFF_MS.max, BACKOFF_MS.first * 2 ** this.exits++);
      await Promise.all([probing, pause(backoffMs, signal)]);
    }
  }

  async #probe(child: ChildProcess, exited: AbortSignal): Promise<void> {
    const { livenessUrl } = this.spec;
    if (livenessUrl === null) return;
    // Null while the startup probe has not passed.
    let failures: number | null = null;
    while (await pause(failures === null ? PERIOD_MS / 4 : PERIOD_MS, exited)) {
      const response = await rawRequest(livenessUrl, { timeoutMs: PROBE_TIMEOUT_MS }).catch(() => null);
      // On a busy machine a restart outlasts three probes, so only the responses of a program count against it.
      if (response === null && livenessUrl === this.spec.url) continue;
      if (response?.status === 200) failures = 0;
      else if (failures !== null && ++failures === FAILURES_MAX && child.kill('SIGTERM')) {
        this.livenessKills++;
        if (await pause(GRACE_MS, exited)) this.kill();
      }
      this.hasStarted = failures !== null;
    }
  }
}

/** @returns false if it was aborted */
async function pause(ms: number, signal: AbortSignal): Promise<boolean> {
  return delay(ms, true, { signal }).catch(() => false);
}
