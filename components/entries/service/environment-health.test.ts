import { expect, test } from 'vitest';
import { type HealthFacts, healthOf } from './environment-health.ts';

const states = (some: object) => ({ stuck: 0, disconnected: 0, behind: 0, told: 0, has: 0, ...some });
const total = (some: object) => ({ count: 3, states: states(some), isPartial: false });
const troubles = (kind: string) => ({
  failing: new Set<string>(),
  held: new Set<string>(),
  restarting: new Set<string>(),
  [kind]: new Set(['a']),
});
const WELL: HealthFacts = { total: total({ has: 3 }), troubles: undefined, reads: 'complete', isProduction: false };

test.for<[string, Partial<HealthFacts>, string, string]>([
  ['all have confirmed', {}, '3 healthy', 'ok'],
  ['there are none', { total: { ...total({}), count: 0 } }, 'No instances', 'neutral'],
  ['production has none', { total: { ...total({}), count: 0 }, isProduction: true }, 'No instances', 'warn'],
  ['a node does not respond', { total: { ...total({ has: 3 }), isPartial: true } }, 'Health unknown', 'neutral'],
  ['a silent node may have the only ones', { total: { ...total({}), count: 0, isPartial: true } }, 'Health unknown', 'neutral'],
  ['a read has failed', { reads: 'incomplete' }, 'Health unknown', 'neutral'],
  ['the cluster cannot count', { total: undefined }, 'Health unknown', 'neutral'],
  ['the failures are not read yet', { reads: 'loading' }, 'Checking', 'neutral'],
  ['the states are unknown', { total: { ...total({}), states: undefined } }, '3 instances', 'neutral'],
  ['one never confirms', { total: total({ has: 2, told: 1 }) }, '1 of 3 unconfirmed', 'neutral'],
  ['all have gone', { total: total({ disconnected: 3 }) }, '3 disconnected', 'neutral'],
  ['one lacks the change', { total: total({ has: 1, told: 1, behind: 1 }) }, '1 of 3 behind', 'warn'],
  ['one has stalled', { total: total({ has: 2, stuck: 1 }) }, '1 of 3 stuck', 'bad'],
  ['one is held back', { troubles: troubles('held') }, '1 of 3 held back', 'warn'],
  ['one restarts', { troubles: troubles('restarting') }, '1 of 3 restarting', 'accent'],
  ['one fails with the current values', { troubles: troubles('failing') }, '1 of 3 failing', 'bad'],
  ['one fails, and the others are unknown', { troubles: troubles('failing'), reads: 'incomplete' }, '1 failing', 'bad'],
  ['one restarts, and the others are unknown', { troubles: troubles('restarting'), reads: 'incomplete' }, 'Health unknown', 'neutral'],
])('the health of an environment if %s', ([, facts, text, tone]) => {
  expect(healthOf({ ...WELL, ...facts })).toEqual({ text, tone });
});
