import { testSeeds } from './test-seeds.ts';

// `npm test` has the seeds 21 to 40. The mutants are searched from the first seed on.
testSeeds({ from: 41, count: 45 }, { from: 1, count: 200 });
