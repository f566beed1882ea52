/** Webhooks through a failover on the external logs. */
import { describe, expect, test } from 'vitest';
import { EtcdServer, hasEtcd } from '../../server/external-log/testing/etcd-server.ts';
import { hasPostgres, PostgresServer } from '../../server/external-log/testing/postgres-server.ts';
import { KEYS, killWhileDelivering } from './webhook-failover.ts';

describe.runIf(hasPostgres)('with a PostgreSQL (apt-get install postgresql)', () => {
  test('no event is missing after the writer is killed', async () => {
    expect((await killWhileDelivering(await PostgresServer.start())).delivered()).toEqual(KEYS);
  });
});

describe.runIf(hasEtcd)('with an etcd (apt-get install etcd-server)', () => {
  test('no event is missing after the writer is killed', async () => {
    expect((await killWhileDelivering(await EtcdServer.start())).delivered()).toEqual(KEYS);
  });
});
