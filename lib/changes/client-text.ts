/** Describes in words the status of a client and what it runs, for the console and the command line alike. */
import type { ClientStatus } from '../contract/client-status.ts';
import { failureText } from '../contract/instances.ts';
import type { ActiveRollout, ReaderRow, Rejection } from '../contract/schemas/readers.ts';
import { REGISTRY_GROUP, formatBareToken, parseToken } from '../contract/token.ts';
import { durationText } from '../kernel/duration-text.ts';
import { CONDITION_LABELS, UNAVAILABLE_LABELS } from './restart-text.ts';

/** Each fits after a number. */
export const STATUS_LABELS: Readonly<Record<ClientStatus, string>> = {
  ...CONDITION_LABELS,
  ...UNAVAILABLE_LABELS,
  exited: 'exited',
  recovering: 'recovering',
  'locked-out': 'locked out',
  rejected: 'rejected a change',
  stalled: 'stopped confirming',
  disconnected: 'disconnected',
  behind: 'behind',
  unconfirmed: 'unconfirmed',
  candidate: 'running a candidate',
  unknown: 'unknown',
  current: 'up to date',
};

/** The registry's part of a version says nothing about how new the values are. */
const bare = (version: string): string => formatBareToken(parseToken(version).filter(({ group }) => group !== REGISTRY_GROUP));

/** Such as "rejected 2:100 to 2:104: the validation exited with code 1". */
function rejectionText({ first, last, failure }: Rejection): string {
  return `rejected ${[...new Set([first, last].map(bare))].join(' to ')}: ${failureText(failure)}`;
}

function requestText({ namespace, number }: Omit<ActiveRollout, 'state'>, own: string): string {
  return `${namespace === own ? '' : `${namespace} `}#${number}`;
}

function candidatesText({ running }: ReaderRow, own: string): string {
  return (running?.candidates ?? []).map((one) => requestText(one, own)).join(' and ');
}

/** Such as "the rollout of #3 is paused". */
export function rolloutText(rollout: ActiveRollout, namespace: string): string {
  return `the rollout of ${requestText(rollout, namespace)} is ${rollout.state}`;
}

/** Such as "failing for 15 s", or "waiting to restart in shared/prod". */
export function statusText(row: ReaderRow, namespace: string): string {
  const { status, source, forMs, rejected } = row;
  if (status === 'locked-out') return `${STATUS_LABELS[status]}: lacks the reveal permission`;
  if (status === 'rejected' && rejected !== undefined) return rejectionText(rejected);
  if (status === 'candidate' && row.running !== null) return `running the candidate of ${candidatesText(row, namespace)}`;
  // Nodes of another release may send a status that this one lacks, or none.
  const label = Object.hasOwn(STATUS_LABELS, status) ? STATUS_LABELS[status] : STATUS_LABELS.unknown;
  return `${label}${forMs === undefined ? '' : ` for ${durationText(forMs)}`}${source === undefined ? '' : ` in ${source}`}`;
}

/** What follows `statusText`, with its punctuation; empty if there is nothing to add. */
export function detailsText({ status, failure, rejected, connected }: ReaderRow): string {
  const isRejectionsCause = rejected !== undefined && failure !== undefined && failureText(rejected.failure) === failureText(failure);
  return [
    failure === undefined || isRejectionsCause ? '' : `: ${failureText(failure)}`,
    rejected === undefined || status === 'rejected' ? '' : `, ${rejectionText(rejected)}`,
    connected || status === 'disconnected' || status === 'exited' ? '' : ', disconnected',
  ].join('');
}

/** Such as "version 2:97 with the changes of #3". For a key, it names the revision instead, if that is known. */
export function runningText(row: ReaderRow, namespace: string): string {
  const { status, running, connected } = row;
  if (status === 'exited') return 'nothing';
  if (!running) return 'unknown';
  const published = running.revision === null ? `version ${bare(running.version)}` : `revision ${running.revision}`;
  const text = running.candidates.length === 0 ? published : `${published} with the changes of ${candidatesText(row, namespace)}`;
  return connected ? text : `unknown, last ${text}`;
}
