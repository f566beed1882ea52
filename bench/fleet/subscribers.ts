/** Subscribers in a process of their own, so that they have their own limit of open files and do not delay the measuring client. */
import type { ChildProcess } from 'node:child_process';
import type { Processes } from '../processes.ts';

export interface Service {
  readonly namespace: string;
  readonly credential: string;
}

export interface Fleet {
  /** `watch` and `etcd` are bare streams. A `view` resumes when its stream breaks. */
  readonly kind: 'watch' | 'etcd' | 'view';
  /** All subscribers begin at the first port. Views fail over to the others. */
  readonly ports: readonly number[];
  /** The subscribers are spread evenly over these. */
  readonly services: readonly Service[];
  /** Whether the subscribers take part in rollouts. */
  readonly areInstances: boolean;
}

export interface Resumed {
  /** Time by `clockMs` at which the last view had caught up again. */
  readonly lastMs: number;
  /** Views that have not resumed within the time allowed. */
  readonly missing: number;
  readonly lists: number;
  readonly attempts: number;
  /** Number of refused attempts, by error code. */
  readonly refusals: Readonly<Record<string, number>>;
}

/** What the process does on request. */
export interface Operations {
  /** Adds subscribers until there are `count`, each with its own connection. */
  open(fleet: Fleet, count: number): Promise<void>;
  /** Starts looking for a value in the streams. */
  expect(value: string): Promise<void>;
  /** Returns the time by `clockMs` at which the last stream had the expected value. */
  delivered(): Promise<number>;
  /** Waits until each view has lost its stream and has caught up on another. */
  resumed(timeoutMs: number): Promise<Resumed>;
  /** Returns the number of views that do not reach these values of `KEY`, by namespace, within the time allowed. */
  outdated(values: Readonly<Record<string, string>>, timeoutMs: number): Promise<number>;
  /** Closes the bare streams. @throws Error if one has ended before */
  close(): Promise<void>;
}

type Results = { readonly [Name in keyof Operations]: Awaited<ReturnType<Operations[Name]>> };

/** The key that each namespace of a fleet has. */
export const KEY = 'setting';

/** A monotonic clock that all processes of the machine share. */
export const clockMs = (): number => Number(process.hrtime.bigint()) / 1e6;

export class Subscribers {
  readonly #processes: Processes;
  readonly #child: ChildProcess;

  constructor(processes: Processes) {
    this.#processes = processes;
    this.#child = processes.fork(new URL('./subscriber-process.ts', import.meta.url));
  }

  /** Only one call may be under way at a time. */
  async call<Name extends keyof Operations>(name: Name, ...args: Parameters<Operations[Name]>): Promise<Results[Name]> {
    return new Promise((resolve, reject) => {
      const onExit = (): void => reject(new Error(`the subscribers failed in ${name}`));
      this.#child.once('exit', onExit).once('message', ({ result }: { readonly result: Results[Name] }) => {
        this.#child.off('exit', onExit);
        resolve(result);
      });
      this.#child.send({ name, args });
    });
  }

  async stop(): Promise<void> {
    await this.#processes.stop(this.#child);
  }
}
