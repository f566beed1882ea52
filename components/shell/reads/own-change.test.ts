import { expect, test } from 'vitest';
import { ownChange } from './own-change.ts';

const at = (version: string): string => `bc3f4333.b1813696/${version}`;

test('claims that a page includes a save only if its token proves it', () => {
  expect(ownChange(at('2:9'), [at('2:9'), at('2:5')])).toEqual({ version: '2:9', included: true });
  expect(ownChange(at('2:8'), [at('2:9'), at('2:5')])).toEqual({ version: '2:9', included: false });
  expect(ownChange('bc3f4333.00000000/3:20', [at('2:9')])).toBeNull();
  expect(ownChange(at('2:9'), ['nonsense'])).toBeNull();
});
