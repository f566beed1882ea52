import { expect, test } from 'vitest';
import type { StatusCounts } from '../../../lib/contract/client-status.ts';
import { type HealthFacts, healthOf } from './environment-health.ts';

const total = (statuses: StatusCounts) => ({ count: 3, statuses, isPartial: false });
const WELL: HealthFacts = { total: total({ current: 3 }), reads: 'complete', isProduction: false };

test.for<[string, Partial<HealthFacts>, string, string]>([
  ['all have confirmed', {}, '3 healthy', 'ok'],
  ['there are none', { total: { ...total({}), count: 0 } }, 'No instances', 'neutral'],
  ['production has none', { total: { ...total({}), count: 0 }, isProduction: true }, 'No instances', 'warn'],
  ['a node does not respond', { total: { ...total({ current: 3 }), isPartial: true } }, 'Health unknown', 'neutral'],
  ['a silent node may have the only ones', { total: { ...total({}), count: 0, isPartial: true } }, 'Health unknown', 'neutral'],
  ['a read has failed', { reads: 'incomplete' }, 'Health unknown', 'neutral'],
  ['the cluster cannot count', { total: undefined }, 'Health unknown', 'neutral'],
  ['the clients are not read yet', { reads: 'loading' }, 'Checking', 'neutral'],
  ['the statuses are unknown', { total: { ...total({}), statuses: undefined } }, '3 instances', 'neutral'],
  ['one runs a candidate', { total: total({ current: 2, candidate: 1 }) }, '3 healthy', 'ok'],
  ['the status of one is unknown', { total: total({ current: 2, unknown: 1 }) }, '3 instances', 'neutral'],
  ['all have exited, and none is left', { total: { ...total({ exited: 3 }), count: 0 } }, '3 failing', 'bad'],
  ['one never confirms', { total: total({ current: 2, unconfirmed: 1 }) }, '1 of 3 unconfirmed', 'neutral'],
  ['all have gone', { total: total({ disconnected: 3 }) }, '3 disconnected', 'neutral'],
  ['one lacks the change', { total: total({ current: 1, unconfirmed: 1, behind: 1 }) }, '1 of 3 behind', 'warn'],
  ['one has stalled', { total: total({ current: 2, stalled: 1 }) }, '1 of 3 stuck', 'bad'],
  ['one restarts', { total: total({ current: 2, waiting: 1 }) }, '1 of 3 restarting', 'accent'],
  ['one fails with the current values', { total: total({ current: 2, failing: 1 }) }, '1 of 3 failing', 'bad'],
  ['one fails, and the others are unknown', { total: total({ current: 2, failing: 1 }), reads: 'incomplete' }, '1 failing', 'bad'],
  [
    'one restarts, and the others are unknown',
    { total: total({ current: 2, waiting: 1 }), reads: 'incomplete' },
    'Health unknown',
    'neutral',
  ],
])('the health of an environment if %s', ([, facts, text, tone]) => {
  expect(healthOf({ ...WELL, ...facts })).toMatchObject({ text, tone });
});
