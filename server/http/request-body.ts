/** Parses and validates JSON bodies. Errors name the location of each mistake. */
import { isUtf8 } from 'node:buffer';
import type * as z from 'zod';
import type { ProblemDetailError } from '../../lib/contract/schemas/problem.ts';
import { ServiceError } from '../services/errors.ts';
import { violationAt } from '../../lib/values/violation.ts';
import { readJson } from '../../lib/values/json.ts';
import { jsonData } from '../../lib/values/json-data.ts';
import { POLICY_BYTES_MAX } from './limits.ts';

const ERRORS_MAX = 20;

/**
 * Parses a body as JSON.
 *
 * @throws ServiceError `malformed-json`
 */
export function parseJson(bytes: Buffer): unknown {
  if (!isUtf8(bytes)) throw new ServiceError('malformed-json', 'the body is not UTF-8');
  const text = bytes.toString('utf8');
  try {
    // Users choose property names only in the schemas of a policy. On a larger body, `jsonData` could block the thread for seconds.
    return bytes.length <= POLICY_BYTES_MAX ? jsonData(text) : (JSON.parse(text) as unknown);
  } catch (cause) {
    const syntaxError = readJson(text);
    const error = violationAt(text, syntaxError?.offset ?? 0, syntaxError?.detail ?? 'it is not JSON');
    throw new ServiceError('malformed-json', `line ${error.line}, column ${error.column}: ${error.detail}`, { errors: [error] }, { cause });
  }
}

/**
 * Validates a body.
 *
 * @throws ServiceError `invalid-body` with a JSON Pointer for each error
 */
export function checkBody<T>(schema: z.ZodType<T>, value: unknown): T {
  // Options slow down every parse, and only errors need them.
  const fastResult = schema.safeParse(value);
  const parsed = fastResult.success
    ? fastResult
    : schema.safeParse(value, { error: ({ input }) => (input === undefined ? 'it is missing' : undefined) });
  if (parsed.success) return parsed.data;
  const errors = parsed.error.issues.flatMap(issueErrors).slice(0, ERRORS_MAX);
  const [first] = errors;
  const detail =
    first === undefined
      ? 'the body does not have the expected form'
      : `${first.pointer === '' ? 'the body' : first.pointer}: ${first.detail}`;
  throw new ServiceError('invalid-body', detail, { errors });
}

function issueErrors(issue: z.core.$ZodIssue): ProblemDetailError[] {
  if (issue.code === 'unrecognized_keys') {
    return issue.keys.map((key) => ({ pointer: jsonPointer([...issue.path, key]), detail: 'this field is not known here' }));
  }
  return [{ pointer: jsonPointer(issue.path), detail: issue.message }];
}

/** JSON Pointer (RFC 6901) of a path. */
export function jsonPointer(path: readonly PropertyKey[]): string {
  return path.map((part) => `/${String(part).replaceAll('~', '~0').replaceAll('/', '~1')}`).join('');
}
