import { count, number } from './words.ts';

/** Texts about purges and purged values. */
export const purgeText = {
  tag: 'Purged',
  purged: (n: number) => `The value of revision ${number(n)} was purged`,
  purgedHint: 'It cannot be shown, compared or restored.',
  notReverted: (keys: readonly string[]) => `The previous value was purged, so these keys cannot be reverted: ${keys.join(', ')}`,
  purge: 'Purge',
  action: (n: number) => `Purge revision ${number(n)}`,
  title: (key: string) => `Purge old values of ${key}`,
  current: (n: number) => `Revision ${number(n)} is the current value`,
  currentHint: 'Clients still read it. Replace the value or delete the key first, then purge this revision.',
  lead: (n: number) => `Erases the value of revision ${number(n)} on every node. Author, time and message stay. This cannot be undone.`,
  leaked: 'Change a leaked credential first',
  leakedHint: 'Older backups, clients and everybody who has read the value still have it.',
  addEqual: (revisions: readonly number[]) =>
    `Also purge the same value in ${revisions.length === 1 ? 'revision' : 'revisions'} ${revisions.join(', ')}`,
  equalLeft: (n: number) => `That is the limit of one purge. It leaves ${count(n, 'revision', 'revisions')} with this value.`,
  equalCurrent: 'The current revision has the same value, and keeps it.',
  equalUnknown: 'You cannot read the values of this key, so other revisions were not checked for the same value.',
  openRequests: 'Open change requests keep their values of this key, unless you close them first:',
  discardDrafts: (drafts: readonly { readonly number: number; readonly author: string }[]) =>
    `Also close these private drafts, and erase their values of this key: ${drafts.map((draft) => `#${draft.number} of ${draft.author}`).join(', ')}`,
  finishedRequests: 'Closed and published change requests lose all their values of this key:',
  confirm: (namespace: string) => `Type ${namespace} to confirm`,
  submit: (n: number) => `Purge ${count(n, 'revision', 'revisions')}`,
  submitting: 'Purging…',
  failed: 'The purge was not confirmed',
  done: (n: number) => `${count(n, 'revision', 'revisions')} purged`,
  doneHint: 'The nodes now scrub their files. The cluster page shows the progress.',
  pending: (groups: readonly string[]) => `The purge has not reached these groups yet: ${groups.join(', ')}`,
  pendingHint: 'They keep the value until they respond. The cluster retries by itself, and the cluster page shows the progress.',
} as const;
