/** Keys, purges, rotations and redactions with an external log. */
import { keyTests } from '../scenarios/encryption-keys.ts';
import { purgeTests } from '../scenarios/encryption-purge.ts';
import { rotationTests } from '../scenarios/encryption-rotation.ts';
import { textTests } from '../scenarios/encryption-texts.ts';
import { ETCD, POSTGRES } from './logs.ts';

for (const log of [POSTGRES, ETCD]) for (const tests of [keyTests, purgeTests, rotationTests, textTests]) tests(log);
