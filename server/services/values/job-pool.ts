/** Runs jobs on a few threads that start on demand. Each lane uses one thread at most, and lanes take turns. */
import { Worker, type WorkerOptions } from 'node:worker_threads';
import { type Job, type JobResults, runJob } from './jobs.ts';

/** Built file of the thread (`worker.ts`), and options for it. */
export interface ValueThread {
  readonly url: URL;
  readonly options?: WorkerOptions | undefined;
}

interface Limits {
  readonly threads: number;
  readonly heapMiB: number;
  /** Time after which the thread of a job is terminated. */
  readonly jobMs: number;
}

const IDLE_MS = 60_000;

export class JobPool {
  readonly #thread: ValueThread | null;
  readonly #limits: Limits;
  readonly #workers = new Set<Worker>();
  readonly #idleWorkers: { readonly worker: Worker; readonly expiry: NodeJS.Timeout }[] = [];
  /** End of the last job of each busy lane. */
  readonly #lanes = new Map<string, Promise<unknown>>();
  /** Jobs that wait for a thread. */
  readonly #waitingJobs: (() => void)[] = [];
  #runningCount = 0;
  #isClosed = false;

  /** @param thread null runs all jobs on the calling thread */
  constructor(thread: ValueThread | null, limits: Limits) {
    this.#thread = thread;
    this.#limits = limits;
  }

  /**
   * @param isWanted called when it is the job's turn
   * @returns `exceeded` if the job ran out of time or memory; `dropped` if it was no longer wanted, or the pool was closed
   */
  async run<J extends Job>(
    lane: string,
    job: J,
    isWanted: () => boolean = () => true,
  ): Promise<JobResults[J['kind']] | 'exceeded' | 'dropped'> {
    const start = async (): Promise<unknown> => this.#runInTurn(job, isWanted);
    const done = this.#lanes.get(lane)?.then(start, start) ?? start();
    this.#lanes.set(lane, done);
    try {
      return (await done) as JobResults[J['kind']];
    } finally {
      if (this.#lanes.get(lane) === done) this.#lanes.delete(lane);
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    for (const { expiry } of this.#idleWorkers.splice(0)) clearTimeout(expiry);
    await Promise.all([...this.#workers].map(async (worker) => worker.terminate()));
  }

  async #runInTurn(job: Job, isWanted: () => boolean): Promise<unknown> {
    if (this.#runningCount < this.#limits.threads) this.#runningCount += 1;
    else await new Promise<void>((resolve) => void this.#waitingJobs.push(resolve));
    try {
      if (this.#isClosed || !isWanted()) return 'dropped';
      return await (this.#thread === null ? runJob(job) : this.#runOn(this.#takeWorker(this.#thread), job));
    } finally {
      const next = this.#waitingJobs.shift();
      if (next === undefined) this.#runningCount -= 1;
      else next();
    }
  }

  #takeWorker({ url, options }: ValueThread): Worker {
    const idle = this.#idleWorkers.pop();
    clearTimeout(idle?.expiry);
    if (idle !== undefined && this.#workers.has(idle.worker)) return idle.worker;
    const worker = new Worker(url, { ...options, resourceLimits: { maxOldGenerationSizeMb: this.#limits.heapMiB } });
    worker.unref();
    this.#workers.add(worker);
    for (const event of ['error', 'exit']) worker.on(event, () => this.#workers.delete(worker));
    return worker;
  }

  async #runOn(worker: Worker, job: Job): Promise<unknown> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => void worker.off('message', onResult).terminate(), this.#limits.jobMs);
      const settle = (result: unknown): void => {
        clearTimeout(timer);
        worker.off('message', onResult).off('exit', onExit);
        resolve(result);
      };
      const onExit = (): void => settle(this.#isClosed ? 'dropped' : 'exceeded');
      const onResult = (result: unknown): void => {
        // Threads expire in the order in which they became idle.
        this.#idleWorkers.push({ worker, expiry: setTimeout(() => void this.#idleWorkers.shift()?.worker.terminate(), IDLE_MS).unref() });
        settle(result);
      };
      worker.on('message', onResult).on('exit', onExit).postMessage(job);
    });
  }
}
