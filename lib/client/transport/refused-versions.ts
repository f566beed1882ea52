/** Lets a read go on after the cluster has refused a version of the session, as it does after a restore. */
import { HISTORY_PROBLEMS } from '../../contract/problem-types.ts';
import type { ProblemCode } from '../../contract/problems.ts';
import { formatToken, keepHistory, parseToken } from '../../contract/token.ts';
import type { ConfmanError } from '../errors.ts';
import type { ClientOptions } from '../types.ts';
import { explainDropped } from './explain-failure.ts';
import type { Attempt, HttpDependencies } from './http.ts';
import { type Request, demandedToken } from './request.ts';

/**
 * Drops the refused history from the session and reports it once, so that the read can be repeated. If the refused version may be the
 * caller's own, the error is left to the caller.
 *
 * @returns whether to repeat the request; each repetition demands less, so this ends
 */
export function dropRefused(
  { session, notify }: HttpDependencies,
  options: ClientOptions,
  request: Request,
  attempt: Attempt,
  error: ConfmanError,
): boolean {
  const history = error.problem?.history;
  if (request.kind !== 'read' || history === undefined || !(HISTORY_PROBLEMS as ReadonlySet<string>).has(error.code)) return false;
  const partOf = (token: string | null | undefined): string => formatToken(keepHistory(parseToken(token ?? '0:0'), history));
  const sent = attempt.headers['x-confman-min-version'];
  if (sent === options.headers?.['x-confman-min-version']) return false;
  const refused = partOf(sent);
  if (request.options.session === false || refused === partOf(request.options.minVersion)) return false;
  // Another call has dropped the history already, and may have seen newer versions since.
  if (refused !== partOf(demandedToken(request.options, session))) return true;
  const held = partOf(session.export().token);
  if (refused !== held && !held.split(',').includes(error.problem?.version ?? '')) return false;
  const version = session.drop(history) ?? '';
  notify({
    type: 'version-dropped',
    code: error.code,
    history,
    version,
    message: explainDropped(error.code as ProblemCode, version),
  });
  return true;
}
