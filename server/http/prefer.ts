/** The `wait` preference of RFC 7240, with which a conditional read becomes a long poll. */
import type { IncomingMessage } from 'node:http';
import { header } from './request-context.ts';

const WAIT_SECONDS_MAX = 600;

/** The time for which the caller wants to wait; 0 without a valid preference, which the RFC says to ignore. */
export function preferredWaitMs(prefer: string | undefined): number {
  const first = prefer
    ?.replaceAll(/"(?:[^"\\]|\\.)*"/g, (quoted) => (/^"\d+"$/.test(quoted) ? quoted.slice(1, -1) : '""'))
    .split(',')
    .find((preference) => /^\s*wait\s*(?:[=;]|$)/i.test(preference));
  return 1000 * Math.min(WAIT_SECONDS_MAX, Number(/^\s*wait\s*=\s*(\d+)\s*(?:;|$)/i.exec(first ?? '')?.[1] ?? 0));
}

/** The time for which a request waits for a change; 0 unless it is conditional. */
export function longPollMs(request: IncomingMessage): number {
  return request.headers['if-none-match'] === undefined ? 0 : preferredWaitMs(header(request, 'prefer'));
}

export function waitAppliedHeader(waitMs: number): { readonly 'preference-applied': string } {
  return { 'preference-applied': `wait=${waitMs / 1000}` };
}
