/** The one status of a client, which the API works out and every page and command shows. */
import type { Failure } from './instances.ts';
import type { Restarts } from './schemas/restarts.ts';

/** Allowed names of readers, which they send in the header `X-Confman-Client`. */
export const READER_NAME = /^[\w.:@/+-]{1,128}$/;

/** Maximum number of key patterns in one list of a report. */
export const READER_KEYS_MAX = 256;

/** On a report: what the program has now, as the JSON of `ReportedRunning`. */
export const RUNNING_HEADER = 'x-confman-running';

/** A client has the first of these that applies to it. */
export const CLIENT_STATUSES = [
  'exited',
  'fallback',
  'failing',
  'recovering',
  'locked-out',
  'rejected',
  'waiting',
  'unready',
  'switching',
  'stalled',
  'disconnected',
  'behind',
  'unconfirmed',
  'candidate',
  'unknown',
  'current',
] as const;
export type ClientStatus = (typeof CLIENT_STATUSES)[number];

export type StatusCounts = Readonly<Partial<Record<ClientStatus, number>>>;

export const FAILING_STATUSES: readonly ClientStatus[] = ['exited', 'fallback', 'failing', 'recovering'];

export function countIn(counts: StatusCounts, statuses: readonly ClientStatus[] = CLIENT_STATUSES): number {
  return statuses.reduce((sum, status) => sum + (counts[status] ?? 0), 0);
}

/** Something that the list of restarts says about an instance. */
export interface Trouble {
  readonly namespace: string;
  readonly name: string;
  readonly status: ClientStatus;
  readonly failure?: Failure | undefined;
  readonly forMs?: number | undefined;
}

type RestartLists = Pick<Restarts, 'instances' | 'unavailable' | 'exits'>;

/** The lists of restarts end after this many rows. */
const LISTED_MAX = 1000;

/** An instance can have several. */
export function troublesOf({ instances, unavailable = [], exits = [] }: RestartLists): readonly Trouble[] {
  return [
    ...exits.map((one): Trouble => ({ ...one, status: 'exited' })),
    ...instances.map(({ namespace, name, condition, failure }): Trouble => ({ namespace, name, status: condition, failure })),
    ...unavailable.map(({ namespace, name, state, failure, forMs }): Trouble => ({ namespace, name, status: state, failure, forMs })),
  ];
}

/** Whether failing instances may lie beyond the end of a list. */
export function lacksFailures({ counts, unavailable = [], exits = [] }: RestartLists & Pick<Restarts, 'counts'>): boolean {
  return Math.max(unavailable.length, exits.length, counts.fallback) >= LISTED_MAX;
}
