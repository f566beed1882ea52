/** Runs the query of a metric. Of the response, only the worst value or the reason of an error leaves this file: labels may be confidential. */
import * as z from 'zod';
import { type Limits, excessOf, isFailing } from '../../../../lib/contract/rollout-metrics.ts';
import type { Metric } from '../../../../lib/contract/rollouts.ts';
import type { PrometheusSettings } from '../../../services/settings.ts';
import { postQuery } from './post-query.ts';
import { type Fleet, expandQuery } from './query.ts';

/** `mistake`: waiting cannot help. `lost`: there was no response. `some-nan`: other series have numbers. */
type ProblemKind = 'mistake' | 'lost' | 'empty' | 'nan' | 'some-nan';

export type Reading =
  | { readonly value: number }
  | { readonly value: null; readonly problem: string; readonly kind?: ProblemKind | undefined };

/** Whether Prometheus has responded in full, and has no number. */
export function isAbsent(reading: Reading): boolean {
  return reading.value === null && (reading.kind === 'empty' || reading.kind === 'nan');
}

export function isPassing(limits: Limits, { value }: Reading): boolean {
  return value !== null && !isFailing(limits, value);
}

const STATUS_HINTS: Readonly<Record<number, string>> = {
  200: ' without a result',
  401: ': check prometheus-user and prometheus-token-file',
  422: ': the query is invalid, or exceeds a limit such as -search.maxQueryLen of VictoriaMetrics',
};

const Point = z.tuple([z.number(), z.string()]);
const Response = z.object({
  warnings: z.array(z.string()).nullish(),
  isPartial: z.boolean().nullish(),
  data: z.object({ result: z.unknown() }).nullish(),
});
const Result = z.union([z.array(z.object({ value: Point })), Point.transform((value) => [{ value }])]);

/** As Prometheus, Google, gateways and proxies state an error. */
const Refusal = z.union([
  z.object({ error: z.string() }).transform(({ error }) => error),
  z.object({ error: z.object({ message: z.string() }) }).transform(({ error }) => error.message),
  z.object({ message: z.string() }).transform(({ message }) => message),
  z.string().regex(/^\s*[^\s<]/),
]);
const REASON_CHARS_MAX = 200;

/** One bounded line. A long reason loses its middle, because servers put the cause first or last. */
function lineOf(text: string): string {
  const line = text.replaceAll(/[\s\p{Cc}\p{Cf}]+/gu, ' ').trim();
  const half = REASON_CHARS_MAX / 2;
  return (line.length > REASON_CHARS_MAX ? `${line.slice(0, half - 3)}...${line.slice(-half)}` : line).toWellFormed();
}

/** Without the series that it quotes, and without the credentials in a URL. */
function reasonOf(error: string): string {
  const [open, close] = [error.indexOf('{'), error.lastIndexOf('}')];
  const text = open === -1 ? error : `${error.slice(0, open)}{...}${close > open ? error.slice(close + 1) : ''}`;
  return lineOf(text.replaceAll(/:\/\/[^\s/]*@/g, '://'));
}

const noData = (problem: string, kind?: ProblemKind): Reading => ({ value: null, problem, kind });

function readingOf(status: number, body: unknown, limits: Limits): Reading {
  const error = Refusal.safeParse(body).data ?? '';
  const { warnings, isPartial, data } = Response.safeParse(body).data ?? {};
  // A parse error quotes only the query, but other errors quote series.
  const syntax = status === 400 ? /parse error: .{1,200}/.exec(error)?.[0] : undefined;
  if (syntax !== undefined) return noData(lineOf(syntax), 'mistake');
  // With status 200, the body may be any page, such as one with metrics.
  const reason = status === 200 ? '' : reasonOf(error);
  if (status !== 200 || !data)
    return noData(`Prometheus returned status ${status}${reason && ` (${reason})`}${STATUS_HINTS[status] ?? ''}`);
  const series = Result.safeParse(data.result).data;
  if (series === undefined) return noData('the result is not a scalar or an instant vector of numbers', 'mistake');
  // JSON has no infinity.
  const values = series.map(({ value: [, text] }) => Number.parseFloat(text.replace('Inf', String(Number.MAX_VALUE))));
  const numbers = values.filter((value) => !Number.isNaN(value));
  const [worst] = numbers.toSorted((a, b) => excessOf(limits, b) - excessOf(limits, a));
  if (worst !== undefined && isFailing(limits, worst)) return { value: worst };
  // Other warnings come from the storage, so a failing series may be missing.
  if (isPartial === true || (warnings ?? []).some((text) => !text.startsWith('PromQL ')))
    return noData('Prometheus warns of a partial result');
  if (numbers.length < values.length) return noData('the result is NaN, as without traffic', worst === undefined ? 'nan' : 'some-nan');
  return worst === undefined ? noData('the result is empty', 'empty') : { value: worst };
}

/** Never rejects. @param atMs a past time to evaluate it for */
export async function readMetric(
  server: PrometheusSettings | null,
  metric: Metric,
  fleet: Fleet,
  timeoutMs: number,
  atMs?: number,
): Promise<Reading> {
  if (server === null) return noData('the setting prometheus-url is missing on a node, and each one needs it', 'mistake');
  const expanded = expandQuery(metric.query, fleet);
  if (expanded === null) return noData('the names of the instances make the query longer than 1 MiB');
  const response = await postQuery(server, expanded, timeoutMs, atMs);
  return 'error' in response
    ? noData(`the request to Prometheus failed (${response.error})`, 'lost')
    : readingOf(response.status, response.body, metric);
}
