/** Keys, purges, rotations and redactions with embedded Raft. */
import { RAFT } from '../encryption/logs.ts';
import { keyTests } from '../scenarios/encryption-keys.ts';
import { purgeTests } from '../scenarios/encryption-purge.ts';
import { rotationTests } from '../scenarios/encryption-rotation.ts';
import { textTests } from '../scenarios/encryption-texts.ts';

for (const tests of [keyTests, purgeTests, rotationTests, textTests]) tests(RAFT);
