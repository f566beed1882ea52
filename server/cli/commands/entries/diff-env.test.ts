import { expect, test } from 'vitest';
import { CliFixture } from '../../testing/cli-fixture.ts';

const cli = new CliFixture();

test('masks detected secrets, and reports an environment-specific key as drift only if it is missing', async () => {
  await cli.confman('set s/dev db/password=hunter2 dsn=postgres://app:hunter2@db db/url=dev queue/url=amqp://queue same=1');
  await cli.confman('set s/prod db/url=prod same=1');
  await cli.confman('policy set s own=*/url');
  expect((await cli.confman('diff-env s/dev s/prod --all')).stdout.split('\n')).toEqual([
    'To match s/dev, s/prod would change:',
    '  + db/password (text): ********',
    '  ~ db/url (text, environment-specific): "prod" -> "dev"',
    '  + dsn (text): ********',
    '  + queue/url (text, environment-specific): "amqp://queue"',
    '  = same (text): "1"',
    '',
  ]);
  expect((await cli.confman('diff-env s/dev s/prod db/url --exit-code')).code).toBe(0);
  const { code, stdout } = await cli.confman('diff-env s/dev s/prod db/url queue/url --exit-code -o json');
  expect([code, JSON.parse(stdout)]).toMatchObject([
    8,
    [
      { key: 'db/url', state: 'value', own: true, renamed: null, from: { type: 'text', revision: 1 }, to: { type: 'text' } },
      { key: 'queue/url', state: 'only-left', own: false, to: null },
    ],
  ]);
});
