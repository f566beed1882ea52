import { expect, test } from 'vitest';
import { ConfmanError, type ConfmanErrorDetails } from '../../../lib/client/errors.ts';
import type { Problem } from '../../../lib/contract/schemas/problem.ts';
import { UNCHANGING } from './depends-on.ts';
import { createQueryClient } from './query-client.ts';

const cached = { data: 'old', meta: { token: '1:5' } };
const problem = {} as Problem;

test.each<[string, ConfmanErrorDetails, typeof cached | undefined]>([
  ['a 404 replaces', { status: 404, problem, token: '1:6' }, undefined],
  ['a 403 replaces', { status: 403, problem }, undefined],
  ['a 404 of a stale node keeps', { status: 404, problem, token: '1:6', staleNode: 'n2' }, cached],
  ['a 404 from an earlier state keeps', { status: 404, problem, token: '1:4' }, cached],
  ["a proxy's 404 keeps", { status: 404 }, cached],
  ['an outage keeps', { status: 503, problem }, cached],
])('%s the cached response', async (_name, details, expected) => {
  const queries = createQueryClient();
  const error = new ConfmanError('not-found', 'refused', details);
  queries.setQueryData(['value'], cached);
  const read = queries.query({ queryKey: ['value'], meta: UNCHANGING, staleTime: 0, queryFn: async () => Promise.reject(error) });
  await expect(read).rejects.toBe(error);
  expect(queries.getQueryState(['value'])).toMatchObject({ data: expected, error });
});
