import { isFirstOrLatest, logTests } from './cases.ts';

logTests(isFirstOrLatest);
