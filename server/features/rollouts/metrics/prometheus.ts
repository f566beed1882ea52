/** Runs the query of a metric. Of the response, only the highest value leaves this file: labels may be confidential. */
import * as z from 'zod';
import type { Metric } from '../../../../lib/contract/rollouts.ts';
import type { PrometheusSettings } from '../../../services/settings.ts';
import { postQuery } from './post-query.ts';
import { type Fleet, expandQuery } from './query.ts';

export type Reading =
  | { readonly value: number }
  | { readonly value: null; readonly problem: string; /** Whether waiting cannot help. */ readonly isMistake?: boolean };

const Point = z.tuple([z.number(), z.string()]);
const Response = z.object({
  error: z.string().default(''),
  warnings: z.array(z.string()).nullish(),
  data: z.object({ result: z.unknown() }).nullish(),
});
const Result = z.union([z.array(z.object({ value: Point })), Point.transform((value) => [{ value }])]);

const noData = (problem: string, isMistake = false): Reading => ({ value: null, problem, isMistake });

function readingOf(status: number, body: unknown, max: number): Reading {
  const { error = '', warnings, data } = Response.safeParse(body).data ?? {};
  // A parse error quotes only the query, but other errors quote series.
  const syntax = status === 400 ? /parse error: .{1,200}/.exec(error)?.[0] : undefined;
  if (syntax !== undefined) return noData(syntax.toWellFormed(), true);
  if (status !== 200 || !data) return noData(`Prometheus returned status ${status}${status === 200 ? ' without a result' : ''}`);
  const series = Result.safeParse(data.result).data;
  if (series === undefined) return noData('the result is not a scalar or an instant vector of numbers', true);
  // JSON has no infinity.
  const values = series.map(({ value: [, text] }) => Number.parseFloat(text.replace('Inf', String(Number.MAX_VALUE))));
  const highest = values.reduce((a, b) => (b > a ? b : a), -Infinity);
  if (highest > max) return { value: highest };
  if (values.length === 0) return noData('the result is empty');
  if (values.some(Number.isNaN)) return noData('the result is NaN, as without traffic');
  // Other warnings come from the storage, so a failing series may be missing.
  return (warnings ?? []).every((text) => text.startsWith('PromQL ')) ? { value: highest } : noData('Prometheus warns of a partial result');
}

/** Never rejects. @param atMs a past time to evaluate it for */
export async function readMetric(
  server: PrometheusSettings | null,
  { query, max }: Metric,
  fleet: Fleet,
  timeoutMs: number,
  atMs?: number,
): Promise<Reading> {
  if (server === null) return noData('the setting prometheus-url is missing on a node, and each one needs it', true);
  const expanded = expandQuery(query, fleet);
  if (expanded === null) return noData('the names of the instances make the query longer than 1 MiB');
  const response = await postQuery(server, expanded, timeoutMs, atMs);
  return 'error' in response
    ? noData(`the request to Prometheus failed (${response.error})`)
    : readingOf(response.status, response.body, max);
}
