import { expect, test } from 'vitest';
import { SeededRandom } from '../../e2e/cluster/seeded-random.ts';
import { parseList } from './parse-list.ts';

const ITEMS = ['on-call', 'on-call trainees', 'a  b', '*/prod', 'größe', 'x;y'];
const SEPARATORS = [',', ', ', ' , ', '\n', '\r\n', ',,', ',\n '];

test('returns each item once and whole, whatever commas, line breaks and spaces are between them', () => {
  const random = new SeededRandom(1);
  for (let round = 0; round < 500; round++) {
    const items = Array.from({ length: random.below(6) }, () => random.pick(ITEMS));
    const text = items.map((item) => random.pick(['', ' ']) + item + random.pick(SEPARATORS)).join('');
    expect(parseList(text), JSON.stringify(text)).toEqual([...new Set(items)]);
  }
});
