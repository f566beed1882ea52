import { expect, test } from 'vitest';
import { COMMAND } from '../../../../libraries/config/command-name.ts';
import { firstCommand } from './first-command.ts';

const OWN = 'CONFMAN_ENDPOINT=http://local CONFMAN_KEY=k ';

test.each([
  ['/home/.confman', { CONFMAN_CONTEXT: '' }, ''],
  ['/data', {}, OWN],
  ['/home/.confman', { CONFMAN_ENDPOINT: 'https://prod' }, OWN],
  ['/home/.confman', { CONFMAN_CONFIG: 'prod.yaml' }, OWN],
  ['/home/.confman', { CONFMAN_CONTEXT: 'prod' }, `CONFMAN_CONTEXT=none ${OWN}`],
  ['/data', { CONFMAN_CONTEXT: 'prod' }, `CONFMAN_CONTEXT=none ${OWN}`],
])('the suggested command reaches the cluster in %s from a shell with %j', (directory, env, variables) => {
  expect(firstCommand({ cwd: '/home', env }, directory, 'http://local', 'k')).toBe(`${variables}${COMMAND} put demo greeting hello`);
});
