/** The instances whose good health can end the hold of a write. Pure, and only in the coordinator's memory. */
import type { Hold } from '../../../state/types.ts';
import { type SwitchRequest, withoutPid } from './messages.ts';

const REMEMBERED_MAX = 1000;

interface Failures {
  readonly instance: string;
  /** That of its report `failed`. The exit that goes with it is the same failure. */
  readonly sequence: number | undefined;
  readonly isRepeated: boolean;
}

const failuresKey = (name: string, values: string): string => `${values} ${withoutPid(name)}`;

function remember<T>(map: Map<string, T>, key: string, value: T): void {
  map.delete(key);
  const [oldest = key] = map.set(key, value).keys();
  if (map.size > REMEMBERED_MAX) map.delete(oldest);
}

export class Provers {
  readonly #hold: Hold;
  /** The digest that each process runs which has started or recovered since the failure. */
  readonly #values = new Map<string, string>();
  readonly #failures = new Map<string, Failures>();

  constructor(hold: Hold) {
    const { instance, name, values, cause } = hold;
    this.#hold = hold;
    if (cause === 'failed') this.#failures.set(failuresKey(name, values), { instance, sequence: undefined, isRepeated: false });
  }

  note(request: SwitchRequest): void {
    const { instance, status, values, condition, healthyMs, failure } = request;
    const isStart = status === 'proven' && healthyMs === undefined;
    const hasRecovered = status === 'healthy' && (condition !== undefined || this.#valuesOf(request) !== undefined);
    if (isStart || hasRecovered) remember(this.#values, instance, values);
    if (status === 'failed' || (status === 'stopped' && failure !== undefined)) this.#noteFailure(request);
  }

  /** One that had the values before the failure shows nothing new, and one that has failed twice with them may only be lucky. */
  includes(request: SwitchRequest): boolean {
    const values = this.#valuesOf(request);
    return values !== undefined && this.#failures.get(failuresKey(request.name, values))?.isRepeated !== true;
  }

  #valuesOf({ instance, name }: SwitchRequest): string | undefined {
    const hold = this.#hold;
    // Silence may be a lost connection, which says nothing against the values.
    return this.#values.get(instance) ?? (name === hold.name || hold.cause === 'silent' ? hold.values : undefined);
  }

  #noteFailure(request: SwitchRequest): void {
    const { instance, name, status, values } = request;
    const key = failuresKey(name, values);
    const last = this.#failures.get(key);
    const sequence = status === 'failed' ? request.sequence : last?.sequence;
    const isRepeated = last !== undefined && (last.isRepeated || last.instance !== instance || (last.sequence ?? sequence) !== sequence);
    remember(this.#failures, key, { instance, sequence, isRepeated });
  }
}
