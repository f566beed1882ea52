import { expect, test } from 'vitest';
import { storeWarnings } from './log-status.ts';

test('says which facts PostgreSQL hides, and how to grant them', () => {
  expect(storeWarnings({ name: 'PostgreSQL 16.4', hidden: ['system', 'timeline'] })).toMatchObject([
    {
      code: 'store-identity-hidden',
      text: expect.stringContaining('hides its system identifier and timeline') as unknown,
      help: expect.stringContaining('FUNCTION pg_control_system(), pg_current_wal_lsn(), pg_walfile_name(pg_lsn) TO') as unknown,
    },
  ]);
});

test('warns of the etcd versions whose linearizable reads can be stale', () => {
  const old = ['etcd 3.4.9', 'etcd 3.4.41', 'etcd 3.5.27', 'etcd 3.6.8'];
  const good = ['etcd 3.4.42', 'etcd 3.5.28', 'etcd 3.6.10', 'etcd 3.7.0', 'PostgreSQL 15.4'];
  expect([...old, ...good].filter((name) => storeWarnings({ name }).length > 0)).toEqual(old);
});
