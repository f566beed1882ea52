import { testSeeds } from './test-seeds.ts';

// The mutants are searched from the first seed on.
testSeeds(1, 200);
