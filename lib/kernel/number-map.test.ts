import fc from 'fast-check';
import { expect, test } from 'vitest';
import { NumberMap } from './number-map.ts';

const key = fc.oneof(fc.nat(300), fc.maxSafeNat());
const step = fc.oneof(
  { weight: 5, arbitrary: fc.record({ do: fc.constant('set' as const), key }) },
  { weight: 4, arbitrary: fc.record({ do: fc.constant('take' as const), key }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('clear' as const), key }) },
);

test('behaves like a Map', () => {
  fc.assert(
    fc.property(fc.array(step, { maxLength: 600 }), (steps) => {
      const [map, model] = [new NumberMap<number>(), new Map<number, number>()];
      for (const [value, one] of steps.entries()) {
        if (one.do === 'clear') {
          map.clear();
          model.clear();
        } else if (one.do === 'set') {
          map.set(one.key, value);
          model.set(one.key, value);
        } else {
          expect(map.take(one.key)).toBe(model.get(one.key));
          model.delete(one.key);
        }
        expect([map.size, map.get(one.key)]).toEqual([model.size, model.get(one.key)]);
      }
      expect(new Map(map.entries())).toEqual(model);
      for (const [at, value] of model) expect(map.get(at)).toBe(value);
    }),
  );
});

test('reuses its slots for a sliding window of keys', () => {
  const map = new NumberMap<number>();
  const wrong: number[] = [];
  for (let last = 0; last < 100_000; last += 1) {
    map.set(last, last);
    if (last >= 1000 && map.take(last - 1000) !== last - 1000) wrong.push(last);
  }
  expect([map.size, wrong]).toEqual([1000, []]);
});

test('refuses a key that it would not find again', () => {
  expect(() => new NumberMap<number>().set(-1, 0)).toThrow('keys from 0 on');
});
