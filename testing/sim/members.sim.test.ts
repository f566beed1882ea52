import { testSeeds } from './test-seeds.ts';

// Disks are lost and members come and go while everything else goes wrong too.
testSeeds(7001, 60, { members: true });
testSeeds(7501, 30, { readReplicas: true });
testSeeds(7601, 10, { readReplicas: true, groups: 2, without: new Set(['replace', 'rejoin']) });
