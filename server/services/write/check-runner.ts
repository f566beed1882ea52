/** Runs the checks of a write. A write stops at the first refusal, and a dry run collects them all. */
import type { ProblemCode } from '../../../lib/contract/problems.ts';
import type { Refusal } from '../../../lib/contract/schemas/problem.ts';
import { ServiceError } from '../errors.ts';

/** Returns the result of a check. In a dry run, that is undefined after a refusal. @param key the key that the check is about */
export type RunCheck = <T>(check: () => T | Promise<T>, key?: string) => T | Promise<T | undefined>;

export const stopAtRefusal: RunCheck = (check) => check();

export type KeyRefusal = readonly [key: string, error: ServiceError];

/** The error of a check that covers several keys. `byKey` has the error of each key that it refuses. */
export class KeysRefused extends ServiceError {
  readonly byKey: () => readonly KeyRefusal[];
  constructor({ code, message, extras, read }: ServiceError, byKey: () => readonly KeyRefusal[]) {
    super(code, message, extras, { read: read ?? undefined });
    this.byKey = byKey;
  }
}

/** @throws KeysRefused with the first error, if there is any */
export function refuseKeys(refusals: readonly KeyRefusal[]): void {
  if (refusals[0] !== undefined) throw new KeysRefused(refusals[0][1], () => refusals);
}

const NEEDS_REQUEST: ReadonlySet<ProblemCode> = new Set(['review-required', 'rollout-required']);
const BAD_VALUE: ReadonlySet<ProblemCode> = new Set([
  'not-restricted',
  'invalid-value',
  'value-too-large',
  'schema-mismatch',
  'schema-too-slow',
]);
/** Any other error means that the checks could not be completed. */
const REFUSALS: ReadonlySet<ProblemCode> = new Set([
  ...NEEDS_REQUEST,
  ...BAD_VALUE,
  'required-key',
  'confirmation-needed',
  'link-conflict',
  'namespace-not-found',
  'entry-not-found',
  'version-conflict',
]);

type Finding = readonly [key: string | undefined, error: ServiceError];

export class RefusalCollector {
  readonly #found: Finding[] = [];

  readonly run: RunCheck = async (check, key) => {
    try {
      return await check();
    } catch (error) {
      if (!(error instanceof ServiceError) || !REFUSALS.has(error.code)) throw error;
      this.#found.push([key, error]);
      return undefined;
    }
  };

  /** @throws ServiceError the first refusal, with all of them in `refusals` */
  finish(operations: readonly { readonly key: string }[]): void {
    const errors = this.#found.map(([, error]) => error);
    const [first] = errors;
    if (first === undefined) return;
    const indexOf = new Map<string | undefined, number>(operations.map(({ key }, at) => [key, at]));
    const refusals = this.#found
      .flatMap((one): readonly Finding[] => (one[1] instanceof KeysRefused ? one[1].byKey() : [one]))
      .map(([key, { code, message, extras }]): Refusal => {
        const { policy, confirm, deletions, commands } = extras;
        return { code, detail: message, key, operation: indexOf.get(key), errors: extras.errors, policy, confirm, deletions, commands };
      });
    // A change request would not help with a bad value, so that comes first.
    const main = (NEEDS_REQUEST.has(first.code) ? errors.find(({ code }) => BAD_VALUE.has(code)) : undefined) ?? first;
    throw new ServiceError(main.code, main.message, { ...main.extras, refusals }, { read: main.read ?? undefined });
  }
}
