import { testSeeds, QUICK_SEEDS } from './test-seeds.ts';

testSeeds(1, QUICK_SEEDS);
