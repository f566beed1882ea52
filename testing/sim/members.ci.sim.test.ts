import { testSeeds } from './test-seeds.ts';

// Disks are lost and members come and go while everything else goes wrong too.
testSeeds({ from: 7021, count: 20 }, { from: 7001, count: 60 }, { members: true });
testSeeds({ from: 7501, count: 10 }, { from: 7501, count: 30 }, { readReplicas: true });
testSeeds({ from: 7605, count: 4 }, { from: 7601, count: 10 }, { readReplicas: true, groups: 2, without: new Set(['replace', 'rejoin']) });
