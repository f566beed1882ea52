/** Describes the response or error of an attempt in the terms of `failover/machine.ts`. */
import { ConfmanError } from '../errors.ts';
import { blamesEndpoint } from './backoff.ts';
import type { Cause } from './failover/endpoint.ts';
import type { Outcome } from './failover/types.ts';
import { isRecorded, mayHaveTakenEffect } from './write-outcome.ts';

type Facts = Pick<Outcome<unknown>, 'staleNode' | 'startsSearch'>;

export const FROM_CURRENT_NODE: Facts = { staleNode: null, startsSearch: false };

/** @param hasKey whether all attempts of the call have the same idempotency key */
export function outcomeOf<T>(value: T | ConfmanError, facts: Facts & { isReplay?: boolean; hasKey?: boolean }): Outcome<T | ConfmanError> {
  const { staleNode, startsSearch, isReplay = false, hasKey = false } = facts;
  if (!(value instanceof ConfmanError))
    return { kind: isReplay ? 'replay' : 'success', value, staleNode, startsSearch, hasResponse: true, mayTakeEffect: false };
  const common = { value, staleNode, startsSearch, hasResponse: value.status !== 0, mayTakeEffect: mayHaveTakenEffect(value) };
  // The log has the last word, however stale the node is that reports it.
  if (hasKey && isRecorded(value)) return { ...common, kind: 'recorded', startsSearch: false };
  if (!value.retryable) return { ...common, kind: 'refusal' };
  const cause = blamesEndpoint(value) ? causeOf(value) : null;
  return { ...common, kind: 'failure', cause, isFromNode: value.problem !== null, isRateLimit: value.code === 'rate-limited' };
}

function causeOf({ staleNode, code }: ConfmanError): Cause {
  if (staleNode !== null || code === 'no-leader' || code === 'node-not-ready') return 'stale';
  return code === 'deadline' ? 'silent' : 'down';
}
