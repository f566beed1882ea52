import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

import { changedFiles, testsFor } from './changed-tests.mjs';

const [PAGE, PUT, OUTPUT, JOB, READS, VOTES] = [
  'components/settings/new-webhooks.test.tsx',
  'server/cli/commands/webhooks/put.test.ts',
  'server/cli/output.test.ts',
  'server/features/webhooks/job.test.ts',
  'server/raft/reads.test.ts',
  'server/raft/votes.test.ts',
];

test.each([
  ['server/features/webhooks/job.ts', [PAGE, PUT, JOB]],
  ['components/webhooks/dialogs/secret.tsx', [PAGE, PUT, JOB]],
  ['server/features/hooks/job.ts', []],
  ['server/raft/leader.ts', [READS, VOTES]],
  ['server/cli/target/context.ts', [OUTPUT]],
  [READS, [READS]],
  ['server/raft/deleted.test.ts', []],
  ['server/raft/README.md', []],
  ['package.json', []],
])('a change of %s selects its tests', (path, expected) => {
  expect(testsFor([path], [PAGE, PUT, OUTPUT, JOB, READS, VOTES])).toEqual(expected);
});

test('edited, deleted and new files count as changed, and committed ones since an earlier commit', () => {
  const cwd = mkdtempSync(join(tmpdir(), 'confman-changes-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const identity = ['-c', 'user.name=test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgsign=false'];
  const git = (...args: string[]) => execFileSync('git', [...identity, ...args], { cwd });
  const commit = (...names: string[]) => {
    for (const name of names) writeFileSync(join(cwd, name), 'ignored');
    git('add', '.');
    git('commit', '-qm', 'step');
  };
  git('init', '-q');
  commit('.gitignore', 'same', 'edited', 'deleted');
  commit('committed');
  for (const name of ['edited', 'née new', 'ignored']) writeFileSync(join(cwd, name), 'text');
  rmSync(join(cwd, 'deleted'));

  expect(changedFiles(cwd, 'HEAD')).toEqual(['deleted', 'edited', 'née new']);
  expect(changedFiles(cwd, 'HEAD~')).toEqual(['committed', 'deleted', 'edited', 'née new']);
  expect(() => changedFiles(cwd, 'typo')).toThrow('git cannot list the changes since typo');
});
