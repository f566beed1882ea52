import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { afterEach, expect, test, vi } from 'vitest';
import { ProcessTree } from './process-tree.ts';

afterEach(() => void vi.unstubAllEnvs());

test.each(['with', 'without'])('signals a whole process tree without /proc, %s ps', async (ps) => {
  const child = spawn('/bin/sh', ['-c', "trap wait TERM; /bin/sh -c 'echo ready; exec sleep 600' & wait"], { detached: true });
  await once(child.stdout, 'data');
  if (ps === 'without') vi.stubEnv('PATH', '/nonexistent');
  const tree = new ProcessTree(child.pid!, true, '/nonexistent');
  expect(tree.isRunning()).toBe(true);
  tree.signal('SIGTERM');
  await once(child, 'close');
  await vi.waitFor(() => expect(tree.isRunning()).toBe(false), { timeout: 20_000 });
});
