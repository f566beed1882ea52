/**
 * A file that says which published values a process is trying. It outlasts a process that is killed for them, so that the next one falls
 * back at once.
 */
import { createHash } from 'node:crypto';
import { existsSync, renameSync, rmSync } from 'node:fs';
import { readFileIfAny, replaceFile } from '../../../../../lib/client/node/atomic-file.ts';
import { InstanceFailure } from '../../../../../lib/contract/schemas/rollouts.ts';
import type { Failure } from '../../../../../lib/contract/instances.ts';

interface Values {
  readonly environment: string;
  readonly files: string;
}

export class TrialMarker {
  #path: string | null;
  readonly #onError: (path: string, error: unknown) => void;
  #ownsFile = false;

  /** @param path null if nothing is kept on disk */
  constructor(path: string | null, onError: (path: string, error: unknown) => void) {
    this.#path = path;
    this.#onError = onError;
  }

  /** @param failure what the next process reports if this one does not call `end` */
  begin(values: Values, failure: Failure): void {
    this.#ownsFile = true;
    this.#withPath((path) => replaceFile(path, JSON.stringify({ pid: process.pid, digest: digestOf(values), failure })));
  }

  end(): void {
    if (this.#ownsFile) this.#withPath((path) => rmSync(path, { force: true }));
    this.#ownsFile = false;
  }

  moveTo(next: string): void {
    if (this.#ownsFile) this.#withPath((path) => existsSync(path) && renameSync(path, next));
    this.#path &&= next;
  }

  /** Returns why an earlier process failed with these values. It does so only once, so that a later start retries them. */
  takeFailure(values: Values): Failure | null {
    return this.#withPath((path) => {
      const { pid, digest, failure } = JSON.parse(readFileIfAny(path) ?? '{}') as Readonly<Record<string, unknown>>;
      if (digest !== digestOf(values) || typeof pid !== 'number' || isOtherProcess(pid)) return null;
      rmSync(path, { force: true });
      return InstanceFailure.safeParse(failure).data ?? null;
    });
  }

  #withPath<T>(work: (path: string) => T): T | null {
    if (this.#path === null) return null;
    try {
      return work(this.#path);
    } catch (error) {
      this.#onError(this.#path, error);
      return null;
    }
  }
}

function digestOf({ environment, files }: Values): string {
  return createHash('sha256').update(environment).update(files).digest('hex');
}

/** Instances on one host may share the file. In a new container, the old id may be that of this process, or of one of its threads. */
function isOtherProcess(pid: number): boolean {
  try {
    return pid !== process.pid && !existsSync(`/proc/self/task/${pid}`) && process.kill(pid, 0);
  } catch {
    return false;
  }
}
