import { testSeeds } from './test-seeds.ts';

testSeeds({ from: 9021, count: 20 }, { from: 9001, count: 60 }, { groups: 2 });
