import { expect, test } from 'vitest';
import type { ComparedRow } from '../../lib/changes/promotion.ts';
import { recheck } from './sides.ts';

const row = (change: Partial<ComparedRow>): ComparedRow => ({ key: 'pool', state: 'value', ...change }) as ComparedRow;

test.each([
  [{ secret: true }, 'secret'],
  [{ state: 'unknown', left: { restricted: true } as ComparedRow['left'] }, 'secret'],
  [{ isMarkedOwn: true }, 'environment-specific'],
  [{ state: 'only-right' }, 'a deletion'],
] as const)('a key that has become %o is promoted only if it was shown so', (change, label) => {
  const latest = [row(change)];
  expect(recheck([row({})], latest)).toEqual({ rows: [], note: `Skipped: pool (now ${label}).` });
  expect(recheck(latest, latest)).toEqual({ rows: latest, note: '' });
});
