import { expect, test } from 'vitest';
import { storeWarnings } from './log-status.ts';

test('warns of the etcd versions whose linearizable reads can be stale', () => {
  const old = ['etcd 3.4.9', 'etcd 3.4.41', 'etcd 3.5.27', 'etcd 3.6.8'];
  const good = ['etcd 3.4.42', 'etcd 3.5.28', 'etcd 3.6.10', 'etcd 3.7.0', 'PostgreSQL 15.4'];
  expect([...old, ...good].filter((name) => storeWarnings({ name }).length > 0)).toEqual(old);
});
