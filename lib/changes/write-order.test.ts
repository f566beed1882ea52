import { expect, test } from 'vitest';
import { SeededRandom } from '../../e2e/cluster/seeded-random.ts';
import type { LayerEntry } from '../contract/resolution.ts';
import { inWaves, writeOrder } from './write-order.ts';

const LINKS = new Map(Object.entries({ web: ['base', 'shared'], api: ['shared', 'base'] }));
const NAMESPACES = ['api', 'base', 'shared', 'web'];

/** Values by `namespace key`. */
type State = ReadonlyMap<string, string>;

function orderOf(before: State, after: State, links = LINKS, unseen: readonly string[] = []) {
  const entryOf = (name: string, value?: string): LayerEntry => ({
    namespace: name.split(' ')[0] ?? '',
    key: name.split(' ')[1] ?? '',
    value,
  });
  const changes = [...new Set([...before.keys(), ...after.keys()])]
    .filter((name) => before.get(name) !== after.get(name))
    .map((name) =>
      after.has(name) ? { op: 'put' as const, entry: entryOf(name, after.get(name)) } : { op: 'delete' as const, ...entryOf(name) },
    );
  return writeOrder({ links, entries: Array.from(before, ([name, value]) => entryOf(name, value)) }, changes, unseen);
}

const state = (values: Record<string, string>): State => new Map(Object.entries(values));

test('a key is added before it is deleted, in whichever direction it moves', () => {
  const [own, shared] = [state({ 'web k': '1' }), state({ 'shared k': '1' })];
  expect(inWaves(['web', 'shared'], orderOf(own, shared).after)).toEqual([['shared'], ['web']]);
  expect(inWaves(['shared', 'web'], orderOf(shared, own).after)).toEqual([['web'], ['shared']]);
});

test('writes that are safe in any order wait for nothing', () => {
  expect(orderOf(state({ 'web k': '5', 'shared k': '5' }), state({ 'shared k': '500' })).after.size).toBe(0);
});

test('keys that move both ways have no order', () => {
  const { unmet } = orderOf(state({ 'web a': '1', 'shared b': '1' }), state({ 'shared a': '1', 'web b': '1' }));
  expect(unmet).toEqual([{ first: 'web', second: 'shared', key: 'b', keptIn: 'web' }]);
});

test('a key that moves between sources is added first, also for consumers that are not known', () => {
  const { after } = orderOf(state({ 'base k': '1' }), state({ 'shared k': '1' }), new Map(), ['base', 'shared']);
  expect(after).toEqual(new Map([['base', new Set(['shared'])]]));
});

test('whatever part of the writes the order allows, each key has its old or its new value', () => {
  const random = new SeededRandom(1);
  const names = NAMESPACES.flatMap((namespace) => [`${namespace} a`, `${namespace} b`]);
  const some = (): State => new Map(names.flatMap((name) => (random.below(2) === 0 ? [] : [[name, String(random.below(3))] as const])));
  let ordered = 0;
  for (let round = 0; round < 1000; round++) {
    const [before, after] = [some(), some()];
    const order = orderOf(before, after);
    const valueIn = (written: readonly string[], consumer: string, key: string): string | undefined =>
      [...(LINKS.get(consumer) ?? []), consumer]
        .map((layer) => (written.includes(layer) ? after : before).get(`${layer} ${key}`))
        .findLast((value) => value !== undefined);
    if (order.unmet.some(({ keptIn }) => keptIn !== undefined)) continue;
    ordered += Math.sign(order.after.size);
    const parts = Array.from({ length: 16 }, (_, bits) => NAMESPACES.filter((__, at) => ((bits >> at) & 1) === 1));
    const allowed = parts.filter((part) => part.every((one) => [...(order.after.get(one) ?? [])].every((first) => part.includes(first))));
    for (const [consumer = '', key = ''] of ['web a', 'web b', 'api a', 'api b'].map((name) => name.split(' '))) {
      const ends = [valueIn([], consumer, key), valueIn(NAMESPACES, consumer, key)];
      if (order.unmet.length > 0 && ends.includes(undefined)) continue;
      expect(allowed.map((part) => valueIn(part, consumer, key)).filter((value) => !ends.includes(value))).toEqual([]);
    }
  }
  expect(ordered).toBeGreaterThan(300);
});
