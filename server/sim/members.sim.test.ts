import { testSeeds } from './test-seeds.ts';

// Disks are lost and members come and go while everything else goes wrong too.
testSeeds(7001, 60, { members: true });
