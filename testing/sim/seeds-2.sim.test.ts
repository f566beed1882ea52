import { testSeeds, QUICK_SEEDS, SEEDS_PER_FILE } from './test-seeds.ts';

testSeeds(1 + QUICK_SEEDS, SEEDS_PER_FILE);
