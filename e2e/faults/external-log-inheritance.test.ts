import { POSTGRES } from '../encryption/logs.ts';
import { inheritanceTests } from '../scenarios/inheritance.ts';

inheritanceTests(POSTGRES);
