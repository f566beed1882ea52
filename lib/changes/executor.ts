/** Carries out a change step by step, for the CLI and the console. `steps.ts` decides what each step is. */
import type { CoreClient } from '../client/core-client.ts';
import { systemEnvironment } from '../client/environment.ts';
import type { ConfmanError } from '../client/errors.ts';
import type { WriteOptions } from '../client/types.ts';
import type { RequestReceipt } from '../contract/schemas/change-requests.ts';
import type { BatchOperation } from '../contract/schemas/entries.ts';
import { mapConcurrently } from '../kernel/concurrently.ts';
import { type ReadLimits, batchLimitsFor } from './batches.ts';
import { type Idempotent, createIdempotent } from './idempotent.ts';
import { type OpenedRequest, defaultTitle, openChangeRequest } from './proposal.ts';
import { type BatchOptions, type WriteResponse, writeBatch } from './send-batch.ts';
import { type NamespaceChange, type PlannedChange, type Step, nextStep, pendingBatches } from './steps.ts';
import { type Refusal, isRefusal, refusalsIn, validateBatch } from './validate-batches.ts';
import { inWaves } from './write-order.ts';
import type { APPLY_SOURCE } from '../contract/stops.ts';

export type DoneStep = Step &
  ({ readonly response: WriteResponse; readonly request?: undefined } | { readonly response?: undefined; readonly request: OpenedRequest });

export interface RunOptions extends Pick<BatchOptions, 'unlessStopped'> {
  readonly write?: WriteOptions;
  /**
   * What follows a refused write; by default the run throws. Otherwise it continues without the rest of that namespace, or only without the
   * refused keys. Namespaces that rely on that one are left out in both cases.
   */
  readonly skip?: 'namespace' | 'keys';
  /** Number of namespaces that are sent at a time; by default 1. */
  readonly concurrency?: number;
  /** Allows a batch that the cluster finds too large to be halved, and is called before that. An external log may have such a limit. */
  readonly beforeSplit?: ((namespace: string) => Promise<void>) | undefined;
  /** Called before each step. `false` ends the run. */
  readonly beforeStep?: (step: Step) => boolean;
  readonly afterStep?: (step: DoneStep) => Promise<void> | void;
  /** Called instead of throwing if a request cannot be opened. The run continues without that namespace, and those that rely on it. */
  readonly onUnopened?: (step: Step, refusal: ConfmanError) => void;
  /** Called after `afterStep`. `true` leaves out the rest of that namespace, and the namespaces that rely on it. */
  readonly endsNamespace?: (step: DoneStep) => boolean;
}

export interface RunResult {
  readonly isComplete: boolean;
  /** By namespace. */
  readonly refusals: ReadonlyMap<string, readonly Refusal[]>;
}

type Batches = readonly (readonly BatchOperation[])[];

interface Run extends RunOptions, PlannedChange {
  readonly refusals: Map<string, Refusal[]>;
  isStopped: boolean;
}

/** Belongs to one change. It remembers what it has sent, so another `run` continues where the last one has ended. */
export class ChangeExecutor {
  readonly #client: CoreClient;
  readonly #requestId: string;
  readonly #progress = new Map<string, { readonly sentKeys: Set<string>; readonly idempotent: Idempotent }>();
  readonly #receipts = new Map<string, readonly RequestReceipt[]>();
  readonly #readLimits: ReadLimits;

  constructor(client: CoreClient, source: 'cli' | 'console' | typeof APPLY_SOURCE, readLimits: ReadLimits) {
    this.#readLimits = readLimits;
    this.#client = client.withChange();
    // The history takes the source of a write from its request id.
    this.#requestId = `${source}-${systemEnvironment.uniqueId()}`;
  }

  /** Sends the operations whose keys no earlier run has sent. A step that is repeated after a failure takes effect at most once. */
  async run(change: PlannedChange, options: RunOptions = {}): Promise<RunResult> {
    const run: Run = { ...change, ...options, refusals: new Map(), isStopped: false };
    const unfinished = new Map(change.namespaces.map((one) => [one.namespace, one]));
    for (const wave of inWaves([...unfinished.keys()], change.after)) {
      const ready = wave
        .filter((namespace) => ![...(change.after?.get(namespace) ?? [])].some((first) => unfinished.has(first)))
        .flatMap((namespace) => unfinished.get(namespace) ?? []);
      await mapConcurrently(ready, options.concurrency ?? 1, async (one) => {
        if (await this.#runNamespace(run, one)) unfinished.delete(one.namespace);
      });
    }
    return { isComplete: unfinished.size === 0, refusals: run.refusals };
  }

  /** @returns whether all its operations are sent */
  async #runNamespace(run: Run, change: NamespaceChange): Promise<boolean> {
    const { namespace, confirm, single } = change;
    const { sentKeys, idempotent } = this.#progress.get(namespace) ?? { sentKeys: new Set<string>(), idempotent: createIdempotent() };
    this.#progress.set(namespace, { sentKeys, idempotent });
    const options = { ...run.write, requestId: this.#requestId, message: run.message, confirm, single, unlessStopped: run.unlessStopped };
    let batches = pendingBatches(change, sentKeys, await batchLimitsFor(change.operations.length, this.#readLimits));
    while (batches.length > 0) {
      const step = nextStep(change, batches, run.after, this.#receipts);
      run.isStopped ||= run.beforeStep?.(step) === false;
      if (run.isStopped) return false;
      let done: DoneStep;
      try {
        // The history shows the title of one part for all of them.
        const message = step.proposal?.part === undefined ? run.message : run.message || defaultTitle(change.operations);
        const input = [step.operations, message, step.proposal && { ...step.proposal, publication: null }];
        done = await idempotent(input, async (key) => this.#send(step, { ...options, ...key, message }));
      } catch (error) {
        if (run.onUnopened !== undefined && step.proposal !== undefined && isRefusal(error)) {
          run.onUnopened(step, error);
          return false;
        }
        if (run.skip === undefined || step.proposal !== undefined || !isRefusal(error)) throw error;
        batches = await this.#afterRefusal(run, step, batches.slice(1), error, options);
        continue;
      }
      for (const { key } of step.operations) sentKeys.add(key);
      if (done.request !== undefined) this.#receipts.set(namespace, [...(this.#receipts.get(namespace) ?? []), done.request.receipt]);
      batches = batches.slice(1);
      await run.afterStep?.(done);
      if (run.endsNamespace?.(done) === true) return false;
    }
    return !run.refusals.has(namespace);
  }

  async #send(step: Step, options: BatchOptions): Promise<DoneStep> {
    const { namespace, operations, proposal } = step;
    if (proposal === undefined) return { ...step, response: await writeBatch(this.#client, namespace, operations, options) };
    const { message, single: _single, unlessStopped: _unlessStopped, ...write } = options;
    const forEmergency = proposal.publication?.emergency !== undefined || undefined;
    const request = await openChangeRequest(this.#client, { ...proposal, namespace, operations, message, forEmergency }, write);
    return { ...step, request };
  }

  /** Records why a write was refused, and returns the batches with which its namespace continues. */
  async #afterRefusal(
    run: Run,
    { namespace, operations }: Step,
    later: Batches,
    error: ConfmanError,
    options: BatchOptions,
  ): Promise<Batches> {
    const skipsKeys = run.skip === 'keys';
    // A write names one refused key, and a dry run all of them.
    const found = skipsKeys && operations.length > 1 ? await validateBatch(this.#client, namespace, operations, options) : [];
    const refusals = found.length > 0 ? found : refusalsIn(error, operations);
    if (run.beforeSplit !== undefined && refusals.every(({ error: { status }, keys }) => status === 413 && keys.length > 1)) {
      await run.beforeSplit(namespace);
      const middle = operations.length >> 1;
      return [operations.slice(0, middle), operations.slice(middle), ...later];
    }
    run.refusals.set(namespace, [...(run.refusals.get(namespace) ?? []), ...refusals]);
    if (!skipsKeys) return [];
    const refused = new Set(refusals.flatMap(({ keys }) => keys));
    return [operations.filter(({ key }) => !refused.has(key)), ...later].filter(({ length }) => length > 0);
  }
}
