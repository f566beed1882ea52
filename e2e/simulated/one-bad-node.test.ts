import { badNodeTests } from '../scenarios/one-bad-node.ts';
import { installFleetProgram } from './fleet-program.ts';

installFleetProgram();
badNodeTests([
  ['follower', 'cut off from all'],
  ['leader', 'stalled'],
]);
