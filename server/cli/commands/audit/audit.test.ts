import { expect, test } from 'vitest';
import { COMMAND_LEVEL_MAX } from '../../../../lib/contract/command-levels.ts';
import { EXPIRE_NOTHING } from '../../../state/testing/harness.ts';
import { CliFixture } from '../../testing/cli-fixture.ts';

const fixture = new CliFixture();
const confman = fixture.run;

test('shows the account of each actor, and filters by its id', async () => {
  const secret = (await confman(['keys', 'create', 'admin', '--role', 'editor'])).stdout.trim();
  await confman(['put', 'app', 'by-first', 'v']);
  await confman(['put', 'app', 'by-second', 'v'], { env: { CONFMAN_KEY: secret } });
  const both = (await confman(['audit', 'app', '--action', 'config.created', '--output', 'table'])).stdout;
  const [, id = ''] = /API key (key_\w+) .*by-second/.exec(both) ?? [];
  expect(both).toMatch(/API key admin .*by-first/);
  expect(JSON.parse((await confman(['audit', '--actor-id', id, '--output', 'json'])).stdout)).toMatchObject([{ key: 'by-second' }]);
});

test('says when events that could match have expired', async () => {
  await confman(['put', 'old', 'k', 'v']);
  expect((await confman(['audit', 'old'])).stderr).toBe('');
  const body = { ...EXPIRE_NOTHING, auditBeforeMs: Date.now() + 1000 };
  fixture.api.apis.cluster.append({
    level: COMMAND_LEVEL_MAX,
    actor: { keyId: '', name: 'system' },
    requestId: '',
    idempotency: null,
    body,
  });
  await confman(['put', 'new', 'k', 'v']);
  expect((await confman(['audit', 'old'])).stderr).toMatch(/^confman: events before \S+ are no longer kept\n$/);
  expect((await confman(['audit', 'old', '--from', '2999-01-01T00:00:00Z'])).stderr).toBe('');
});
