import { backupTests, isFirstOrLatest, logTests } from './cases.ts';

for (const tests of [backupTests, logTests]) tests((archive) => !isFirstOrLatest(archive));
