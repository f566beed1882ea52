import { testSeeds } from './test-seeds.ts';

// With the quick seeds, twice as many as most mutants need.
testSeeds(41, 180);
