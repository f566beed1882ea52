/** Parses the version in a precondition: one element, of the group that gave the entry its version. */
import type { LogPosition } from '../../../lib/contract/model.ts';
import type { ProblemDetailError } from '../../../lib/contract/schemas/problem.ts';
import { type Token, TokenError, parseToken } from '../../../lib/contract/token.ts';
import type { Call } from '../call.ts';
import type { Services } from '../context.ts';
import { ServiceError } from '../errors.ts';
import { maxWaitOf, safeIndex } from './replica-reads.ts';

/**
 * Parses the version that a precondition names. An entry that came from another group keeps the version that it had there, so the element
 * may name any group of the cluster.
 *
 * @param location location of the version in the request
 * @throws ServiceError `invalid-version-token` if the text is not the version of one entry, or its group is unknown to the whole cluster
 */
export async function versionPosition(
  { placements, waits }: Pick<Services, 'placements' | 'waits'>,
  call: Call,
  text: string,
  location: Omit<ProblemDetailError, 'detail'>,
): Promise<LogPosition & { readonly group: string }> {
  const [element, ...more] = parseVersion(text, location);
  if (element !== undefined && more.length === 0 && (await placements.knows(element, call, waits.monotonicMs() + maxWaitOf(call))))
    return { group: element.group, term: safeIndex(element.term), index: safeIndex(element.index) };
  throw new ServiceError(
    'invalid-version-token',
    `${nameOf(location)} names the version of one entry, as its answer gave it, for example 5:42`,
    {
      errors: [{ ...location, detail: 'one element of the group that keeps the entry' }],
    },
  );
}

function nameOf(location: Omit<ProblemDetailError, 'detail'>): string {
  return location.pointer ?? location.parameter ?? 'the version';
}

export function parseVersion(text: string, location: Omit<ProblemDetailError, 'detail'>): Token {
  try {
    return parseToken(text);
  } catch (error) {
    if (!(error instanceof TokenError)) throw error;
    throw new ServiceError(
      'invalid-version-token',
      `${nameOf(location)}: ${error.message}`,
      { errors: [{ ...location, detail: error.message, element: error.element + 1, offset: error.offset }] },
      { cause: error },
    );
  }
}
