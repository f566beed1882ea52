import { MemoryLog } from './memory-log.ts';
import { logSuite } from './log-suite.ts';

logSuite('a log in memory', async () => {
  const log = new MemoryLog(() => 0);
  return { connect: () => log, end: () => log.close() };
});
