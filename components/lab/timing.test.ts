import { describe, expect, test } from 'vitest';
import type { EntrySteps } from '../../lib/contract/schemas/journal.ts';
import { estimateStepTimes } from './timing.ts';

const steps = (received: number, durable: number | null, committed: number | null, applied: number | null, term = 3): EntrySteps => ({
  index: 42,
  term,
  receivedAgoMs: received,
  durableAgoMs: durable,
  committedAgoMs: committed,
  appliedAgoMs: applied,
});

describe('steps on the clock of the browser', () => {
  test('are in the middle of the interval that one response allows', () => {
    expect(estimateStepTimes([{ sentMs: 100, respondedMs: 110, entry: steps(50, 48, 45, 40) }], {})).toEqual({
      received: 55,
      durable: 57,
      committed: 60,
      applied: 65,
      plusMinusMs: 5,
    });
  });

  test('become more certain with every response', () => {
    const stepTimes = estimateStepTimes(
      [
        { sentMs: 100, respondedMs: 110, entry: steps(50, null, null, null) },
        { sentMs: 120, respondedMs: 126, entry: steps(66, 64, 60, 58) },
      ],
      {},
    );
    expect(stepTimes).toMatchObject({ received: 57, applied: 65, plusMinusMs: 3 });
  });

  test('come after their cause and before their effect', () => {
    const observations = [{ sentMs: 100, respondedMs: 120, entry: steps(95, 94, 92, 90) }];
    expect(estimateStepTimes(observations, {})).toMatchObject({ received: 15, plusMinusMs: 10 });
    expect(estimateStepTimes(observations, { received: { notBefore: 9 }, applied: { notAfter: 18 } })).toMatchObject({
      received: 11,
      applied: 16,
      plusMinusMs: 2,
    });
  });

  test('ignore a bound that contradicts the responses', () => {
    expect(
      estimateStepTimes([{ sentMs: 100, respondedMs: 102, entry: steps(50, 50, 50, 50) }], { received: { notBefore: 60 } }),
    ).toMatchObject({
      received: 51,
      plusMinusMs: 1,
    });
  });

  test('are null where a step was not taken, or the entry was overwritten meanwhile', () => {
    expect(estimateStepTimes([{ sentMs: 1, respondedMs: 3, entry: steps(1, 1, null, null) }], {})).toMatchObject({
      committed: null,
      applied: null,
    });
    expect(
      estimateStepTimes(
        [
          { sentMs: 1, respondedMs: 3, entry: steps(1, 1, 1, 1, 3) },
          { sentMs: 1, respondedMs: 3, entry: steps(1, 1, 1, 1, 4) },
        ],
        {},
      ),
    ).toBeNull();
    expect(estimateStepTimes([], {})).toBeNull();
  });
});
