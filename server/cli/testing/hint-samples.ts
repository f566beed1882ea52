/** Values for the variables and placeholders in hints. A list has the alternatives of a variable. */
import { restrictionFor } from '../../../lib/contract/shallow-patterns.ts';
import { shellWord } from '../../../lib/kernel/shell-word.ts';
import { GUESSES, revertWords } from '../guesses.ts';
import { listAssignment } from '../list-assignment.ts';

type Samples = Readonly<Record<string, readonly unknown[]>>;

export const NAMESPACE = 'shop/prod';
/** Keys are the only names that may have spaces, quotes and a leading dash. */
export const KEYS = ['k', `it's "a" $HOME; *`, '--help', '-x y'];
const ASSIGNMENTS = [['k', 'db/*'], KEYS.map(restrictionFor)].map((patterns) => listAssignment('restricted', patterns));
const CHANGE = 'ab'.repeat(16);
const REQUESTS = [1, 2].map((iteration) => ({ namespace: NAMESPACE, number: 1, iteration }));
const REVERTS = ['1:3', '1', ...KEYS].map((word) => revertWords(NAMESPACE, word));

const each = (names: string, values: readonly unknown[]): Samples => Object.fromEntries(names.split(' ').map((name) => [name, values]));

const EVERYWHERE: Samples = {
  ...each('namespace path', [NAMESPACE]),
  ...each('request receipt row', REQUESTS),
  ...each('number iteration', [1]),
  key: KEYS,
  keys: [[], KEYS],
  version: ['1:3'],
  change: [CHANGE],
};

/** By the end of a file's path. */
const IN_FILE: Readonly<Record<string, Samples>> = {
  'cluster/external-log.ts': { clusterName: ['prod'] },
  'features/change-requests/check-stops.ts': { failed: REQUESTS },
  'features/change-requests/propose.ts': { exposed: [KEYS.map((key) => ({ key }))], redescribed: KEYS.map((key) => ({ key })) },
  'features/change-requests/submit.ts': { body: REQUESTS },
  'inheritance/recheck.ts': { edit: [{ path: NAMESPACE }] },
  'contract/upgrades.ts': { node: ['n1'] },
  'node/absence-reasons.ts': { id: ['n3'] },
  'change-requests/edit.ts': { currentRevision: [1] },
  'change-requests/requests.ts': { command: ['rollout start', 'requests publish'] },
  'entries/read-comparison.ts': { from: [NAMESPACE], to: ['shop/new'] },
  'entries/promote-choice.ts': { from: [NAMESPACE], to: ['shop/new'] },
  'entries/pending.ts': { rollsOut: [() => true, () => false] },
  'entries/run-undo.ts': {
    command: [`revert ${NAMESPACE} ${CHANGE}`, `revert ${NAMESPACE} --request 1`, `restore ${NAMESPACE} --to 1:3`],
    options: [KEYS.map((key) => `--keep=${shellWord(key)}`)],
    flags: [KEYS.flatMap((key) => [`--keep=${key}`, `--keep-in=${NAMESPACE}:${key}`])],
    given: [[]],
    revision: [1],
  },
  'entries/undo.ts': {
    run: [null],
    keyFlags: [() => '', () => KEYS.map((key) => ` --only=${shellWord(key)}`).join('')],
    other: REQUESTS,
    name: REQUESTS.slice(0, 1),
    meant: REVERTS,
  },
  'entries/write-steps.ts': { name: KEYS, file: ['FILE'] },
  'identity/keys.ts': { key: [{ id: 'ID' }] },
  'identity/leftovers.ts': { user: ['ann'] },
  'identity/login-checks.ts': { endpoints: [['URL']], username: ['ann'], ca: [null] },
  'identity/login-to-context.ts': { name: ['staging'], inUse: ['staging'], username: ['ann'], endpoints: [['URL']], ca: [null] },
  'identity/users.ts': { username: ['ann'], saved: [' --context staging --endpoint URL'], ca: [null] },
  'import-export/export.ts': { isAlone: [true, false], run: [{ explicit: () => false }], options: [[]] },
  'policies/consent.ts': { words: ASSIGNMENTS.map((one) => [one]), flags: [[], ['--yes']] },
  'rollouts/restarts.ts': { service: ['web', '-n'], action: ['status', 'rollback'] },
  'rollouts/rollouts.ts': each('only data', REQUESTS),
  'rollouts/target.ts': { one: REQUESTS },
  'rollouts/wait.ts': { isPending: [true, false] },
  'webhooks/webhooks.ts': { name: ['chat'] },
  'cli/connect.ts': { ownEndpoints: [[]], endpoint: ['URL'], context: ['staging', null] },
  'cli/find-change.ts': { change: [{ version: '1:3' }] },
  'cli/guesses.ts': { revert: REVERTS, line: GUESSES.flatMap(([, ...lines]) => lines.flat()) },
  'plan/plan.ts': { source: [{ prefix: 'shop' }], format: ['json'] },
  'plan/secrets.ts': { assignment: ASSIGNMENTS },
  'target/refused-credential.ts': { user: [[], ['ann']], context: ['staging'], options: [['--context', 'staging']] },
  'target/saved-contexts.ts': { name: ['staging'], NO_CONTEXT: ['none'] },
};

export function samplesFor(path: string): Samples {
  const own = Object.entries(IN_FILE).find(([end]) => path.endsWith(end));
  return { ...EVERYWHERE, ...own?.[1] };
}

/** What a user types in place of a placeholder. Those that depend on the cluster are added by the test. */
export const PLACEHOLDERS: Readonly<Record<string, string>> = {
  NAMESPACE,
  FROM: NAMESPACE,
  TO: 'shop/new',
  KEY: 'k',
  'KEY...': 'k',
  VALUE: '2',
  'KEY=VALUE': 'k=2',
  'KEY=VALUE...': 'k=2',
  'FIELD=VALUE...': 'restricted=k',
  'restricted=KEY,...': 'restricted=k',
  'inherits=SOURCE,...': 'inherits=shared',
  NUMBER: '1',
  REVISION: '1',
  VERSION: '1:3',
  REASON: 'outage',
  NAME: 'staging',
  NODE: 'n1',
  ID: '0123456789abcdef',
  USER: 'ann',
  USERNAME: 'ann',
  FILE: 'file.json',
  FOLDER: 'folder',
  PATH: 'tree',
  PROGRAM: 'true',
  TEXT: 'APP_',
};
