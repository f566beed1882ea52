import { testSeeds } from './test-seeds.ts';

testSeeds(9001, 60, { groups: 2 });
