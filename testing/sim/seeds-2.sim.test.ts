import { testSeeds, SEEDS_PER_FILE } from './test-seeds.ts';

testSeeds(1 + SEEDS_PER_FILE, SEEDS_PER_FILE);
