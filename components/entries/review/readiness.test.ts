import { expect, test } from 'vitest';
import { type Readiness, type ReviewFacts, readinessOf } from './readiness.ts';

const READY: ReviewFacts = {
  areFieldsReady: true,
  isChecking: false,
  isResolving: false,
  isLoadingInstances: false,
  hasObstacle: false,
  isConfirmed: true,
  isPlanValid: true,
  isSaving: false,
};

test.each<[Partial<ReviewFacts>, Readiness['onEnter'], boolean]>([
  [{}, 'save', false],
  [{ isLoadingInstances: true }, 'queue', true],
  [{ isChecking: true }, 'queue', true],
  [{ isChecking: true, isResolving: true }, 'queue', true],
  [{ isResolving: true }, 'refuse', false],
  [{ isResolving: true, isLoadingInstances: true }, 'refuse', true],
  [{ areFieldsReady: false, isChecking: true }, 'refuse', true],
  [{ hasObstacle: true }, 'refuse', false],
  [{ isConfirmed: false }, 'refuse', false],
  [{ isPlanValid: false }, 'refuse', false],
  [{ isSaving: true }, 'refuse', false],
])('with %j, the outcome of Enter is: %s', (facts, onEnter, isWaiting) => {
  expect(readinessOf({ ...READY, ...facts })).toEqual({ onEnter, isWaiting });
});
