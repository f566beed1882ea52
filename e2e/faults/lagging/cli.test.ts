/** Commands that read before or after they write, at a follower that applies nothing. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { confman } from '../../cluster/cli.ts';
import { RealCluster } from '../../cluster/cluster.ts';
import type { NodeProcess } from '../../cluster/node-process.ts';

test('every kind of command that writes succeeds, and one that only reads still fails', async () => {
  const cluster = await RealCluster.start();
  onTestFinished(() => cluster.stop());
  const leader = await cluster.leader();
  const node = cluster.others(leader)[0] as NodeProcess;
  await cluster.lab(node, { holdApply: true });
  await cluster.put(leader, 'other', 'k', 'v');
  const file = join(cluster.folder, 'mailer.env');
  writeFileSync(file, 'SIZE=50\nMODE=a\n');
  const env = {
    CONFMAN_ENDPOINT: node.url,
    CONFMAN_KEY: cluster.adminKey,
    CONFMAN_TIMEOUT: '10s',
    XDG_STATE_HOME: cluster.folder,
    EDITOR: 'echo 70 >',
  };

  for (const [line, expected] of [
    [`import --from env ${file} -n staging --infer-types --yes`, '2 new'],
    [`apply --from env ${file} -n prod --infer-types --yes`, '2 added'],
    ['put staging SIZE 200', 'changed, revision 2'],
    ['put staging SIZE 200 --max-wait 1s', 'unchanged'],
    ['promote staging prod --yes', 'SIZE'],
    ['edit prod SIZE', 'revision 3'],
    ['policy set prod protected=true', 'prod'],
    ['restore prod SIZE 1 --propose', '#1'],
    ['requests comment prod 1 fine', '#1'],
    ['requests publish prod 1', 'published'],
  ] as const) {
    const { code, out, err } = await confman(line.split(' '), env);
    expect([code, out + err], line).toEqual([0, expect.stringContaining(expected)]);
  }
  expect((await cluster.get(leader, 'prod', 'SIZE')).json['value']).toBe('50');

  const failing = ['get prod SIZE', 'promote staging prod --yes --on-timeout fail', `put prod SIZE 1 --node ${node.id}`];
  for (const line of failing) {
    const { code, err } = await confman([...line.split(' '), '--max-wait', '20ms'], env);
    expect([code, err], line).toEqual([5, expect.stringMatching(`${node.id} (has applied|is behind)`)]);
  }
});
