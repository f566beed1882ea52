import { expect, test } from 'vitest';
import { areSimilar } from './similar-names.ts';

const pairsOf = (text: string): readonly string[][] => text.split(', ').map((pair) => pair.split(' '));

test.each(pairsOf('prd prod, Prod prod, dve dev, stagign staging, production prod, stage staging, eu_west eu-west, prd-eu1 prod-eu1'))(
  '%s is similar to %s',
  (a, b) => expect([areSimilar(a, b), areSimilar(b, a)]).toEqual([true, true]),
);

test.each(
  pairsOf(
    'prod prod, shard1 shard2, prod prod2, eu us, fra ams, qa ci, prod-eu prod-us, eu-west us-west, app-a app-b, nodeA nodeB, prod preprod, v1.10 v11.0',
  ),
)('%s is not similar to %s', (a, b) => expect([areSimilar(a, b), areSimilar(b, a)]).toEqual([false, false]));
