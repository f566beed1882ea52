import { RAFT } from '../encryption/logs.ts';
import { inheritanceTests } from '../scenarios/inheritance.ts';
import { installFleetProgram } from './fleet-program.ts';

installFleetProgram();
inheritanceTests(RAFT);
