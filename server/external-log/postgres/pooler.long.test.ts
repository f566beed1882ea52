import { describe, expect, onTestFinished, test } from 'vitest';
import { until } from '../../../testing/harness/until.ts';
import { ensureTool } from '../../../scripts/tools.mjs';
import { encodeRecord } from '../record.ts';
import { STORE_PASSWORD } from '../testing/credentials.ts';
import { PGBOUNCER, PgBouncer } from '../testing/pgbouncer.ts';
import { hasPostgres, PostgresServer } from '../testing/postgres-server.ts';
import { LOG_BEGINNING } from '../types.ts';
import { PostgresLog } from './postgres-log.ts';

const identity = { clusterId: 'c0c0c0c0', lineages: [{ id: '11110000', forkIndex: null }], level: 1 };
const programs = hasPostgres ? await ensureTool(PGBOUNCER) : null;

describe.runIf(programs !== null)('with a PgBouncer (apt-get install pgbouncer postgresql)', () => {
  test('epoch and timeline change when the pooler switches to a standby that lacks the newest record', async () => {
    const primary = await PostgresServer.start();
    onTestFinished(async () => primary.remove());
    const pooler = await PgBouncer.start(programs ?? '', primary);
    onTestFinished(async () => pooler.remove());
    const log = new PostgresLog({
      urls: [pooler.url],
      password: () => STORE_PASSWORD,
      applicationName: 'confman test',
      env: {},
      name: 'pooled',
    });
    onTestFinished(async () => log.close());
    await log.create(identity, LOG_BEGINNING);
    await log.identity();
    const standby = await PostgresServer.start({ follows: primary });
    onTestFinished(async () => standby.remove());
    await standby.detach();
    standby.promote();
    await log.append(LOG_BEGINNING, encodeRecord(LOG_BEGINNING, 5, 'n1', [Buffer.from('a')]));
    const before = await log.head();
    expect(await log.head()).toMatchObject({ index: 2, epoch: before.epoch, timeline: 1 });

    pooler.pointAt(standby);
    const after = await until('the standby responds', async () => log.head().then((head) => head.index === 1 && head));
    expect(after.epoch).not.toBe(before.epoch);
    expect(after.timeline).toBe(2);
  });
});
