/** The restart permit of a view: it delays `apply` while too many instances of the service are switching. */
import type { Failure } from '../../contract/instances.ts';
import type { Exchange } from '../exchange.ts';
import { Permits, type WaitReason } from '../permits.ts';
import { pacedParts } from '../switch.ts';
import { type SubscribeOptions, isInstance } from './options.ts';
import type { Snapshot } from './state.ts';

const reasons: Readonly<Record<WaitReason, string>> = {
  waiting: 'other instances of the service are switching',
  held: 'another instance of the service has failed with them',
  unreachable: 'the cluster does not respond',
};

export class Pacing {
  #permits: Permits | null = null;
  /** The state with which the program has failed last. */
  #failed: Snapshot | null = null;
  #closed: Promise<void> | undefined;

  constructor(exchange: Exchange, namespace: string, options: SubscribeOptions) {
    const onWait = (reason: WaitReason): void =>
      exchange.notify({
        type: 'apply-delayed',
        namespace,
        reason,
        message: `new values of ${namespace} are not applied yet: ${reasons[reason]}`,
      });
    if (isInstance(options) && (options.paced ?? options.autoAccept !== false))
      this.#permits = new Permits(exchange, { service: options.service, onWait });
  }

  /** Settles when the program may switch; null if it may do so now. */
  turn(from: Snapshot, to: Snapshot, failing: boolean, signal: AbortSignal): Promise<void> | null {
    if (this.#permits === null || (failing && to.fallback !== undefined)) return null;
    const change = { from: [from], to: [to], failing };
    const permitted = this.#permits.acquire(change, signal);
    if (!failing && pacedParts(change).length > 0) return permitted;
    permitted.catch(() => undefined);
    return null;
  }

  /** The program works with `snapshot`. If it has failed with it before, that no longer holds back other instances. */
  release(snapshot: Snapshot): void {
    this.#permits?.release();
    if (snapshot === this.#failed) this.#permits?.recover();
    this.#failed = null;
  }

  fail(snapshot: Snapshot, failure: Failure): void {
    this.#failed = snapshot;
    void this.#permits?.fail(failure);
  }

  /** Ends the pacing. Resolves when the last report is delivered, or its time is up. @param failure what fails in the program */
  async close(failure: Failure | null): Promise<void> {
    if (failure !== null) void this.#permits?.fail(failure);
    this.#closed ??= this.#permits?.close();
    this.#permits = null;
    await this.#closed;
  }
}
