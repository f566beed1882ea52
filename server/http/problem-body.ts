/** Errors as `application/problem+json` (RFC 9457). */
import { PROBLEMS, type ProblemCode, problemType } from '../../lib/contract/problems.ts';
import type { Problem } from '../../lib/contract/schemas/problem.ts';
import { ParameterFault } from '../consistency/request.ts';
import { ReplicaUnavailableError } from '../engine/types.ts';
import { type ProblemExtras, ServiceError, asServiceError } from '../services/errors.ts';

export const PROBLEM_TYPE = 'application/problem+json; charset=utf-8';

export function problemOf(code: ProblemCode, detail: string, requestId: string, extras: ProblemExtras = {}): Problem {
  const { status, title, retryable } = PROBLEMS[code];
  return { type: problemType(code), title, status, detail, instance: requestId, code, retryable, ...extras };
}

/** Fastify's own errors by their codes. They are client errors that occur before any of our code runs. */
const FASTIFY_PROBLEMS: Readonly<Record<string, readonly [ProblemCode, string]>> = {
  FST_ERR_CTP_BODY_TOO_LARGE: ['body-too-large', 'the body is larger than this resource accepts'],
  FST_ERR_CTP_INVALID_MEDIA_TYPE: ['unsupported-media-type', 'send the body as Content-Type: application/json'],
  FST_ERR_CTP_INVALID_CONTENT_LENGTH: ['bad-request', 'the body does not have the length that Content-Length says'],
  FST_ERR_CTP_EMPTY_JSON_BODY: ['malformed-json', 'the body is empty'],
  FST_ERR_BAD_URL: ['bad-request', 'the path has a percent sign that is not followed by two hex digits of UTF-8'],
  FST_ERR_MAX_PARAM_LENGTH: ['uri-too-long', 'a segment of the path is too long'],
};

/** Converts any failure to the error that the client gets. An unexpected one becomes `internal-error`, without any detail. */
export function toServiceError(error: unknown): ServiceError {
  const problem = asServiceError(error);
  if (problem !== null) return problem;
  if (error instanceof ParameterFault) return fromParameter(error);
  if (error instanceof ReplicaUnavailableError) {
    return new ServiceError(
      'node-not-ready',
      `the replica on this node cannot serve requests now: ${error.condition}. See /health/ready and the log of the node`,
      { retryAfterMs: 1000 },
      { cause: error },
    );
  }
  if (error instanceof Error && 'code' in error && typeof error.code === 'string') {
    const known = FASTIFY_PROBLEMS[error.code];
    if (known !== undefined) return new ServiceError(known[0], known[1], {}, { cause: error });
    if ('statusCode' in error && typeof error.statusCode === 'number' && error.statusCode < 500)
      return new ServiceError('bad-request', 'the request cannot be read', {}, { cause: error });
  }
  return new ServiceError('internal-error', 'the request failed on our side; its id is in the log', {}, { cause: error });
}

function fromParameter(error: ParameterFault): ServiceError {
  const { parameter, message, tokenFault } = error;
  const position = tokenFault === null ? {} : { element: tokenFault.element + 1, offset: tokenFault.offset };
  return new ServiceError(
    error.code,
    `${parameter}: ${message}`,
    { errors: [{ parameter, detail: message, ...position }] },
    { cause: error },
  );
}
