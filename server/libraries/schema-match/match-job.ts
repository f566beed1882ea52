/** Validates values against schemas within time limits. Runs on a value thread. */
import { createContext, Script } from 'node:vm';
import type { EntryType } from '../../../lib/contract/model.ts';
import { violationAt, type ValueViolation } from '../../../lib/values/violation.ts';
import { type CompiledSchema, compileSchema } from '../../../lib/values/schema/compile.ts';
import { type Instance, instancesOf, plainInstance } from '../../../lib/values/schema/instances.ts';
import { olderReading } from '../../../lib/values/ambiguous-yaml.ts';
import { type Mismatch, MISMATCHES_MAX, mismatchesOf } from '../../../lib/values/schema/mismatches.ts';

const VALUE_MS_MAX = 1000;
const BATCH_MS_MAX = 3000;
const CACHED_CHARS_MAX = 2 * 1024 * 1024;

export interface MatchJob {
  readonly kind: 'match';
  /** JSON of each schema. */
  readonly schemas: readonly string[];
  /** Values, each with the indexes of its schemas. */
  readonly values: readonly { readonly type: EntryType; readonly value: string; readonly schemas: readonly number[] }[];
}

export interface LocatedMismatch extends Mismatch, ValueViolation {
  readonly schema: number;
}

/** Mismatches of each value. The list ends before a value that exceeded a limit. */
export type MatchResult = readonly (readonly LocatedMismatch[])[];

const cache = new Map<string, CompiledSchema>();
let cachedChars = 0;

function compileCached(text: string): CompiledSchema {
  const cached = cache.get(text);
  if (cached !== undefined) return cached;
  cachedChars += text.length;
  for (const oldest of cache.keys()) {
    if (cachedChars <= CACHED_CHARS_MAX) break;
    cache.delete(oldest);
    cachedChars -= oldest.length;
  }
  const schema = compileSchema(text);
  cache.set(text, schema);
  return schema;
}

const CALL = new Script('work()');
const context = createContext({});

/** Returns null if the work runs out of time or stack. The timeout of `node:vm` also interrupts a regular expression. */
function runWithTimeout<T>(ms: number, work: () => T): T | null {
  context['work'] = work;
  try {
    return ms <= 0 ? null : (CALL.runInContext(context, { timeout: Math.ceil(ms) }) as T);
  } catch (error) {
    if (error instanceof RangeError || (error as NodeJS.ErrnoException).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') return null;
    throw error;
  } finally {
    context['work'] = null;
  }
}

const INEXACT_DETAIL = 'has too many digits to be validated exactly: round the number, or store it as a string';

/** A mismatch, with its offset in the value if no path leads to it. */
type MismatchWithOffset = Mismatch & { readonly offset?: number };

/** A number that a double cannot hold is accepted only if the doubles on both sides of it are. */
function mismatchesIn(schema: CompiledSchema, text: string, { data, inexact, shifted }: Instance): readonly MismatchWithOffset[] {
  // Large doubles are all integers, and all even.
  const hasMultiples = inexact.length > 0 && text.includes('"multipleOf"');
  const lossyNumber = inexact.find(
    ({ rounded, isInteger }) => !Number.isFinite(rounded) || (Math.abs(rounded) >= 2 ** 52 && (hasMultiples || !isInteger)),
  );
  if (lossyNumber !== undefined) return [{ path: [], detail: INEXACT_DETAIL, offset: lossyNumber.offset }];
  const mismatches = mismatchesOf(schema, data);
  if (mismatches.length > 0 || inexact.length === 0) return mismatches;
  const [borderline] = ([1, -1] as const).flatMap((direction) => mismatchesOf(schema, shifted(direction)));
  return borderline === undefined ? [] : [{ path: borderline.path, detail: INEXACT_DETAIL }];
}

export function matchValues(job: MatchJob): MatchResult {
  const schemas = job.schemas.map(compileCached);
  const results: (readonly LocatedMismatch[])[] = [];
  let remainingMs = BATCH_MS_MAX;
  for (const { type, value, schemas: indexes } of job.values) {
    const check = (instance: Instance): readonly (MismatchWithOffset & { schema: number; instance: Instance })[] =>
      indexes.flatMap((schema) =>
        mismatchesIn(schemas[schema] as CompiledSchema, job.schemas[schema] ?? '', instance).map((one) => ({ ...one, schema, instance })),
      );
    try {
      const instances = instancesOf(type, value);
      const startMs = performance.now();
      const mismatches = runWithTimeout(Math.min(VALUE_MS_MAX, remainingMs), () => {
        const found = instances.flatMap(check).slice(0, MISMATCHES_MAX);
        // A file that drops the quotes of "NO" changes its type, though not for YAML 1.2.
        const older = type === 'yaml' && found.length === 0 ? olderReading(value) : null;
        const cause = `, also for YAML 1.1 parsers such as PyYAML, which read it as ${older?.kind}: quote or rewrite it`;
        return older === null
          ? found
          : check(plainInstance(older.data)).map((one) => ({ ...one, keyword: undefined, detail: one.detail + cause }));
      });
      remainingMs -= performance.now() - startMs;
      if (mismatches === null) break;
      results.push(
        mismatches.map(({ path, detail, keyword, offset, schema, instance }) => ({
          keyword,
          path,
          schema,
          ...violationAt(value, offset ?? instance.offsetOf(path), detail),
        })),
      );
    } catch {
      // The error is dropped, because it may quote the value.
      const detail = 'must be representable as JSON: valid Unicode, and no circular or excessive YAML aliases';
      results.push([{ path: [], schema: indexes[0] ?? 0, ...violationAt(value, 0, detail) }]);
    }
  }
  return results;
}
