import { expect, test } from 'vitest';
import { replayLevel13 } from '../testing/level-13-log.ts';
import { LEVEL_7_SAMPLES } from '../testing/level-7.ts';
import { LEVEL_9_SAMPLES } from '../testing/level-9.ts';

const [hold, release] = LEVEL_7_SAMPLES.filter(({ type }) => type.endsWith('-restarts'));

function replayHolds() {
  const h = replayLevel13();
  for (const body of [hold!, hold!, release!, LEVEL_9_SAMPLES[0]!]) h.run(body);
  return h;
}

test('stored holds give the state hash that 0.10.0 computed', () => {
  expect(replayHolds().machine.hash()).toBe('d928df4f3c024b0260a8cd977a43310eec890a374a34dccb4393a3898ecef948');
});

test.each([
  { level: 13, count: 1 },
  { level: 14, count: 0 },
])('at level $level, $count stored holds are left', ({ level, count }) => {
  const h = replayHolds();
  h.run({ type: 'raise-level', level });
  expect(h.run(release!).result).toEqual({ kind: 'holds-released', count });
});
