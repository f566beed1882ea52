import { count, number } from './words.ts';

/** What the pages of a key's history and of deleted keys say. */
export const historyText = {
  title: (key: string) => `History of ${key}`,
  revisions: 'Revisions',
  revision: (n: number) => `Revision ${number(n)}`,
  current: 'current',
  deleted: 'deleted',
  deletedBy: (who: string) => `deleted by ${who}`,
  by: (who: string) => `by ${who}`,
  noMessage: 'No message',
  sources: { console: 'console', cli: 'command line', sdk: 'client library', api: 'the API' },
  source: (source: string) => `via ${source}`,
  older: 'Show older revisions',
  floor: (oldest: number) => `Older revisions are no longer kept. The oldest one is ${number(oldest)}.`,
  complete: 'This is the complete history.',
  comparison: 'Comparison',
  from: 'Compare',
  to: 'with',
  nothing: 'nothing',
  beforeFirst: 'Before it existed',
  side: (n: number, deleted: boolean) => (deleted ? `Revision ${number(n)}, deleted` : `Revision ${number(n)}`),
  same: 'The values are identical.',
  typeChanged: (from: string, to: string) => `The type changed from ${from} to ${to}.`,
  bothGone: 'Neither revision has a value.',
  gone: (n: number) => `Revision ${number(n)} is no longer kept`,
  goneHint: 'It was removed by the retention policy. Choose another one.',
  restore: 'Restore',
  restoreThis: (n: number) => `Restore revision ${number(n)}`,
  isDeletedTitle: (who: string) => `This key was deleted by ${who}`,
  isDeleted: 'To bring the key back, choose a revision and restore it.',
  viewer: 'As a viewer, you can compare revisions but not restore them.',
  never: 'This entry has never existed',
  neverBody: (key: string, namespace: string) => `${namespace} has never had a key ${key}.`,

  restoring: {
    title: (n: number, key: string) => `Restore revision ${number(n)} of ${key}`,
    sentence: (from: number, to: number, type: string) =>
      `The value of revision ${number(from)} becomes revision ${number(to)} (${type}). All revisions stay in the history.`,
    sentenceBack: (from: number, to: number, type: string) =>
      `The key comes back with the value of revision ${number(from)}, as revision ${number(to)} (${type}).`,

    same: 'This is already the current value. Restoring it adds a revision with your message.',
    submit: 'Restore',
  },

  /** What a restore says of itself where nobody gives a reason. */
  restoredFrom: (n: number) => `Restored from revision ${number(n)}`,

  /** The history of a namespace as a whole. */
  namespace: {
    title: 'History',

    changes: 'Changes',
    together: (n: number) => `${count(n, 'entry', 'entries')} changed together`,
    more: (n: number) => `and ${number(n)} more`,
    version: (version: string) => `Version ${version}`,
    older: 'Show older changes',
    end: 'Older changes are no longer kept, or there are none.',
    at: 'As it was on',
  },

  deletedKeys: {
    title: 'Deleted keys',

    label: (namespace: string) => `Deleted keys of ${namespace}`,
    columns: { key: 'Key', value: 'Last value', type: 'Type', time: 'Deleted', author: 'By', message: 'Message', restore: 'Restore' },
    restore: (key: string) => `Restore ${key}`,
    notKept: 'no longer kept',
    filter: 'Filter deleted keys',
    empty: 'No deleted keys',
    emptyHint: 'Deleted keys are listed here for as long as their history is kept.',
    noMatch: (filter: string) => `No deleted key matches “${filter}”.`,
    shown: (shown: number, all: number, more: boolean) =>
      shown === all
        ? `${count(all, 'deleted key', 'deleted keys')}${more ? ' so far' : ''}`
        : `${number(shown)} of ${count(all, 'deleted key', 'deleted keys')}`,
    more: 'Show more',
  },
} as const;
