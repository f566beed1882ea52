/** Validates values: the types of small ones on the calling thread, large ones and all schemas on other threads and within bounds. */
import type { EntryType } from '../../../lib/contract/model.ts';
import { valueViolation } from '../../../lib/values/value-violation.ts';
import type { ValueViolation } from '../../../lib/values/violation.ts';
import type { SchemaLint } from '../../../lib/values/schema/compile.ts';
import { ServiceError } from '../errors.ts';
import type { MatchJob, MatchResult } from '../../libraries/schema-match/match-job.ts';
import { JobPool, type ValueThread } from './job-pool.ts';

export type { ValueThread };

/** Longest value of each type that is validated on the calling thread. JSON parses at some 100 MB/s, YAML a hundred times slower. */
const INLINE_CHARS_MAX: Readonly<Record<EntryType, number>> = {
  text: Infinity,
  number: Infinity,
  boolean: Infinity,
  json: 65_536,
  yaml: 4_096,
};

const TOO_LONG: ValueViolation = {
  detail: 'it takes too long to check: make it smaller or store it as text',
  line: 1,
  column: 1,
  offset: 0,
};

/** Longest time that a schema validation waits for its turn. */
const WAIT_MS_MAX = 5_000;
/** For this long after a timeout, a namespace shares one lane with all other slow ones. */
const SLOW_MS = 60_000;

const tooBusyError = (): ServiceError =>
  new ServiceError('too-busy', 'too many values are waiting for schema validation', { retryAfterMs: 1000 });

export class ValueValidator {
  readonly #typePool: JobPool;
  readonly #schemaPool: JobPool;
  readonly #slowNamespaces = new Set<string>();

  /** @param thread null validates all values on the calling thread */
  constructor(thread: ValueThread | null) {
    this.#typePool = new JobPool(thread, { threads: 1, heapMiB: 512, jobMs: 5_000 });
    // A job limits its own validation time. This limit also covers parsing.
    this.#schemaPool = new JobPool(thread, { threads: 4, heapMiB: 256, jobMs: 20_000 });
  }

  /** Returns the validation error of a value, or null if it is valid for its type. */
  async validate(type: EntryType, value: string): Promise<ValueViolation | null> {
    if (value.length <= INLINE_CHARS_MAX[type]) return valueViolation(type, value);
    const result = await this.#typePool.run('', { kind: 'type', type, value });
    if (result === 'dropped') return valueViolation(type, value);
    return result === 'exceeded' ? TOO_LONG : result;
  }

  /** Finds errors and typos in a schema for the policy of a path. */
  async lint(path: string, schema: string): Promise<SchemaLint> {
    const result = await this.#schemaPool.run(path, { kind: 'lint', schema });
    if (result === 'dropped') throw tooBusyError();
    return result === 'exceeded' ? { errors: [{ pointer: '', detail: 'it takes too much time or memory to read' }], warnings: [] } : result;
  }

  /** Validates values of one namespace against schemas. */
  async match(namespace: string, job: MatchJob): Promise<MatchResult> {
    const untilMs = performance.now() + WAIT_MS_MAX;
    const outcome = await this.#schemaPool.run(
      this.#slowNamespaces.has(namespace) ? '/slow' : namespace,
      job,
      () => performance.now() < untilMs,
    );
    if (outcome === 'dropped') throw tooBusyError();
    const result = outcome === 'exceeded' ? [] : outcome;
    if (result.length < job.values.length && !this.#slowNamespaces.has(namespace)) {
      this.#slowNamespaces.add(namespace);
      setTimeout(() => this.#slowNamespaces.delete(namespace), SLOW_MS).unref();
    }
    return result;
  }

  async close(): Promise<void> {
    await Promise.all([this.#typePool.close(), this.#schemaPool.close()]);
  }
}
