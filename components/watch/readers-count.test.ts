import { renderToStaticMarkup } from 'react-dom/server';
import { expect, test } from 'vitest';
import type { ReaderRow } from '../../lib/contract/schemas/readers.ts';
import { ReadersCount } from './readers-count.tsx';

const row = (name: string, state: ReaderRow['state'], stalled = false): ReaderRow => ({
  name,
  state,
  stalled,
  told: null,
  has: null,
  revision: null,
  since: null,
  reportedAt: null,
  connected: true,
});

test('names a client that has stopped confirming, and counts it once', () => {
  const readers = [row('frozen', 'told', true), row('restarting', 'told'), row('healthy', 'has')];
  const list = {
    namespace: 'n',
    key: 'k',
    version: '2:5',
    entryRevision: 2,
    stalled: 1,
    counts: { has: 1, told: 2, behind: 0 },
    readers,
    missing: [],
    revision: '',
  };
  expect(renderToStaticMarkup(ReadersCount({ list })).replaceAll(/<[^>]*>/g, '')).toBe(
    '1 up to date, 1 unconfirmed, 1 stopped confirming (frozen)',
  );
});
