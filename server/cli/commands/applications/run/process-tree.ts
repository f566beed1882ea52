/** A program and all processes that it has started. They are signalled together, and the tree ends when none of them runs any more. */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';

interface ProcessInfo {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  /** Null where the system does not report it. */
  readonly session: number | null;
}

export class ProcessTree {
  readonly #rootPid: number;
  readonly #hasOwnSession: boolean;
  readonly #proc: string;
  /**
   * Processes that were found below the program. They are remembered if no session identifies them, because an orphan gets another
   * parent.
   */
  readonly #knownPids = new Set<number>();

  /**
   * @param hasOwnSession whether the program leads a session; on a terminal, it stays in the session of the terminal
   * @param proc mount point of the proc file system
   */
  constructor(root: number, hasOwnSession: boolean, proc = '/proc') {
    this.#proc = proc;
    this.#rootPid = root;
    this.#hasOwnSession = hasOwnSession;
  }

  isRunning(): boolean {
    return this.#members().length > 0;
  }

  signal(signal: NodeJS.Signals): void {
    const members = this.#members();
    // Whole process groups are signalled, so that a process which is just being started gets the signal too.
    const targets = this.#hasOwnSession ? new Set(members.map(({ group }) => -group)) : new Set(members.map(({ pid }) => pid));
    for (const target of targets) {
      try {
        process.kill(target, signal);
      } catch (error) {
        if (!(error instanceof Error && 'code' in error && (error.code === 'ESRCH' || error.code === 'EPERM'))) throw error;
      }
    }
  }

  #members(): readonly ProcessInfo[] {
    const processes = runningProcesses(this.#proc);
    if (processes === null) return this.#rootIfRunning();
    if (this.#hasOwnSession && processes[0]?.session !== null) return processes.filter(({ session }) => session === this.#rootPid);
    this.#knownPids.add(this.#rootPid);
    for (const { pid, group } of processes) if (group === this.#rootPid) this.#knownPids.add(pid);
    for (let lastSize = -1; lastSize !== this.#knownPids.size;) {
      lastSize = this.#knownPids.size;
      for (const { pid, parent } of processes) if (this.#knownPids.has(parent)) this.#knownPids.add(pid);
    }
    return processes.filter(({ pid }) => this.#knownPids.has(pid));
  }

  /** Without a list of processes, only the program or its process group can be found. */
  #rootIfRunning(): readonly ProcessInfo[] {
    try {
      process.kill(this.#hasOwnSession ? -this.#rootPid : this.#rootPid, 0);
      return [{ pid: this.#rootPid, parent: process.pid, group: this.#rootPid, session: null }];
    } catch {
      return [];
    }
  }
}

/** Returns all processes except zombies; null if the system has neither the `/proc` of Linux nor a working `ps`. */
function runningProcesses(proc: string): readonly ProcessInfo[] | null {
  return existsSync(`${proc}/self/stat`) ? listFromProc(proc) : listFromPs();
}

function listFromPs(): readonly ProcessInfo[] | null {
  const columns = ['pid=', 'ppid=', 'pgid=', 'stat='].flatMap((column) => ['-o', column]);
  const { status, stdout } = spawnSync('ps', ['-A', ...columns], { encoding: 'latin1', maxBuffer: 64 * 1024 * 1024 });
  if (status !== 0) return null;
  const rows = [...stdout.matchAll(/^ *(\d+) +(\d+) +(\d+) +[^ZX\s]/gm)];
  return rows.length === 0
    ? null
    : rows.map(([, pid, parent, group]) => ({ pid: Number(pid), parent: Number(parent), group: Number(group), session: null }));
}

function listFromProc(proc: string): readonly ProcessInfo[] {
  return readdirSync(proc).flatMap((name) => {
    if (!/^\d+$/.test(name)) return [];
    try {
      const line = readFileSync(`${proc}/${name}/stat`, 'latin1');
      // The name of the program is in parentheses and may contain any character, even a parenthesis.
      const [state, parent, group, session] = line.slice(line.lastIndexOf(')') + 2).split(' ');
      return state === 'Z' || state === 'X'
        ? []
        : [{ pid: Number(name), parent: Number(parent), group: Number(group), session: Number(session) }];
    } catch {
      // The process has ended since the directory was read.
      return [];
    }
  });
}
