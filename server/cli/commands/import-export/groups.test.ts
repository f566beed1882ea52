/** A group that is down stops only the imports and plans that need it. */
import { expect, onTestFinished, test } from 'vitest';
import { entry, shardsFixture } from '../../../features/shards/testing/shards-fixture.ts';
import { outagesAt } from '../../../features/watch/testing/outages.ts';
import { TestWorkspace } from '../../testing/test-io.ts';

const nodes = shardsFixture();

test('import, plan and apply work while another group has no leader', async () => {
  const { api, apis, urls } = nodes();
  await nodes().group('g');
  await nodes().routed('far', 'g');
  await api.put(entry('near/old'), { value: 'v' });
  outagesAt(apis.cluster.engine('n1')).leaderless.add('g');
  const workspace = new TestWorkspace();
  onTestFinished(() => workspace.remove());
  const env = { CONFMAN_ENDPOINT: urls[0] ?? '', CONFMAN_KEY: apis.adminKey, CONFMAN_MAX_WAIT: '500ms' };

  for (const [line, code, message] of [
    ['import --from env - -n near/new --yes', 0, '1 new'],
    ['import --from env - -n near/old --prune --yes', 0, '1 deleted'],
    ['plan --from env - -n near/more', 0, '1 to add'],
    ['apply --from env - -n near/more --prune --yes', 0, '1 added'],
    ['plan --from env - -n far', 5, 'of g needs a quorum'],
    ['import --from env - -n far --yes', 5, 'of g needs a quorum'],
  ] as const) {
    const ended = await workspace.run(line.split(' '), { env, stdin: 'A=1\n' });
    expect([ended.code, ended.stdout + ended.stderr], line).toEqual([code, expect.stringContaining(message)]);
  }
});
