/** Commands that read before or after they write, at a follower that applies nothing. */
import { expect, test } from 'vitest';
import { CliFixture } from './testing/cli-fixture.ts';

const cli = new CliFixture({ nodes: ['n1', 'n2', 'n3'], lab: true });

test('every kind of command that writes succeeds, and one that only reads still fails', async () => {
  const node = cli.api.apis.cluster.engine('n2');
  node.pauseApply(true);
  cli.api.put('other', 'k', 'v');
  const file = 'mailer.env';
  cli.write({ [file]: 'SIZE=50\nMODE=a\n' });
  const env = { CONFMAN_ENDPOINT: node.url, CONFMAN_TIMEOUT: '10s', EDITOR: 'echo 70 >' };

  for (const [line, expected] of [
    [`import --from env ${file} -n staging --infer-types --yes`, '2 new'],
    [`apply --from env ${file} -n prod --infer-types --yes`, '2 added'],
    ['put staging SIZE 200', 'changed, revision 2'],
    ['put staging SIZE 200 --max-wait 1s', 'unchanged'],
    ['promote staging prod SIZE --yes', 'SIZE'],
    ['edit prod SIZE', 'revision 3'],
    ['policy set prod protected=true', 'prod'],
    ['restore prod SIZE 1 --propose', '#1'],
    ['requests comment prod 1 fine', '#1'],
    ['requests publish prod 1', 'published'],
  ] as const) {
    const { code, stdout, stderr } = await cli.confman(line, { env });
    expect([code, stdout + stderr], line).toEqual([0, expect.stringContaining(expected)]);
  }
  expect(cli.api.entry('prod', 'SIZE')?.value).toBe('50');

  const failing = ['get prod SIZE', 'promote staging prod SIZE --yes --on-timeout fail', 'put prod SIZE 1 --node n2'];
  const failures = failing.map(async (line) => {
    const { code, stderr } = await cli.confman(`${line} --max-wait 20ms`, { env });
    expect([code, stderr], line).toEqual([5, expect.stringMatching('n2 (has applied|is behind)')]);
  });
  await Promise.all(failures);
});
