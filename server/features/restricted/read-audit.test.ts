import { expect, onTestFinished, test } from 'vitest';
import { TestCluster } from '../../engine/testing/test-cluster.ts';
import { systemCall } from '../../services/routing/group-client.ts';
import { ReadAudit } from './read-audit.ts';

test('reads of a service are recorded once per revision and day, also after a failed flush', async () => {
  const cluster = new TestCluster({ nodes: ['n1'] });
  onTestFinished(() => cluster.close());
  const engine = cluster.engine('n1');
  let nowMs = 0;
  const audit = new ReadAudit(engine, () => nowMs);
  const call = systemCall(new AbortController().signal);
  const values = Array.from({ length: 300 }, (_, at) => ({ namespace: 'shop', key: 'password', revision: at + 1 }));
  const unfiltered = {
    scope: null,
    namespace: null,
    key: null,
    actor: null,
    search: null,
    fromMs: null,
    toMs: null,
    before: null,
    asOf: null,
  };
  const readAndCount = async (): Promise<number> => {
    expect(audit.defer(call, values)).toBe(true);
    await audit.flush();
    return engine.read('default', { type: 'audit', action: 'secret.revealed', rowsMax: 1000, ...unfiltered }).data.rows.length;
  };
  cluster.fates.push('lose');
  expect([await readAndCount(), await readAndCount(), await readAndCount()]).toEqual([0, 300, 300]);
  nowMs += 86_400_000;
  expect(await readAndCount()).toBe(600);
});
