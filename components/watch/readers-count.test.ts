import { renderToStaticMarkup } from 'react-dom/server';
import { expect, test } from 'vitest';
import type { ReaderRow } from '../../lib/contract/schemas/readers.ts';
import { ReadersCount } from './readers-count.tsx';

const row = (name: string, status: ReaderRow['status']): ReaderRow => ({
  name,
  status,
  running: null,
  state: null,
  stalled: false,
  told: null,
  has: null,
  revision: null,
  since: null,
  reportedAt: null,
  connected: true,
});

test('names a client that has stopped confirming, and counts it once', () => {
  const readers = [row('frozen', 'stalled'), row('restarting', 'unconfirmed'), row('healthy', 'current')];
  const list = {
    namespace: 'n',
    key: 'k',
    version: '2:5',
    entryRevision: 2,
    stalled: 1,
    counts: { has: 1, told: 2, behind: 0 },
    statuses: { stalled: 1, unconfirmed: 1, current: 1 },
    readers,
    missing: [],
    revision: '',
  };
  expect(renderToStaticMarkup(ReadersCount({ list })).replaceAll(/<[^>]*>/g, '')).toBe(
    '1 up to date, 1 unconfirmed, 1 stopped confirming (frozen)',
  );
});
