/** Seeds the property tests that name no seed. fast-check would draw a new one in each run, so that they could fail by chance. */
import fc from 'fast-check';

fc.configureGlobal({ seed: Number(process.env['CONFMAN_PROPERTY_SEED'] ?? 1) });
