import { backupTests, isFirstOrLatest } from './cases.ts';

backupTests(isFirstOrLatest);
