import { Registry } from 'prom-client';
import { expect, test } from 'vitest';
import { familiesOf, renderMetrics } from './families.ts';

test('samples of one metric are rendered together, under one description', async () => {
  const term = { name: 'term', type: 'gauge', help: 'Current term.' } as const;
  const families = familiesOf([
    { ...term, labels: { group: 'a' }, value: 1 },
    { name: 'appends_total', type: 'counter', help: 'Appends.', value: 7 },
    { ...term, labels: { group: 'b' }, value: 2 },
  ]);
  expect((await renderMetrics(families, new Registry())).split('\n').filter(Boolean)).toEqual([
    '# HELP term Current term.',
    '# TYPE term gauge',
    'term{group="a"} 1',
    'term{group="b"} 2',
    '# HELP appends_total Appends.',
    '# TYPE appends_total counter',
    'appends_total 7',
  ]);
});
