/**
 * Seeds the property tests that name no seed. fast-check would draw a new one in each run, so that they could fail by chance. Only a
 * run with `CONFMAN_SEED_DATE` has a new one, which a failure prints.
 */
import fc from 'fast-check';
import { newSeedOffset } from './seeds.ts';

fc.configureGlobal({ seed: Number(process.env['CONFMAN_PROPERTY_SEED'] ?? newSeedOffset() ?? 1) });
