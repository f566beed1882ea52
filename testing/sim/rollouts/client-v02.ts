/** Makes the client act towards the cluster as version 0.2.0 does. */
import type { Fetch, FetchAnswer } from '../../../lib/client/transport/fetch.ts';
import type { ProblemCode } from '../../../lib/contract/problems.ts';
import { PROBLEM_TYPE, problemOf } from '../../../server/http/problem-body.ts';

const NEWER_HEADERS = /^x-confman-(?:service|traits|process)$/;

function refusal(code: ProblemCode): FetchAnswer {
  const problem = problemOf(code, 'this is newer than version 0.2.0', 'v02');
  const headers = new Headers({ 'content-type': PROBLEM_TYPE });
  return { status: problem.status, headers, body: null, text: async () => JSON.stringify(problem) };
}

/** What that version did not send is left out, or refused as by its nodes. The client then goes on without it. */
export function asClientV02(fetch: Fetch): Fetch {
  return async (url, init) => {
    if (url.endsWith('/permits')) return refusal('not-found');
    if (init.body?.includes('"failure"') === true) return refusal('invalid-body');
    return fetch(url, { ...init, headers: Object.fromEntries(Object.entries(init.headers).filter(([name]) => !NEWER_HEADERS.test(name))) });
  };
}
