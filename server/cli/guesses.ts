/** What users of kubectl, Consul, Vault, Doppler and git type, and Confman's own removed names, with the commands that do it here. */
import { CHANGE_ID } from '../../lib/contract/change-key.ts';
import { keyError, namespaceError } from '../../lib/contract/names.ts';
import { parseToken } from '../../lib/contract/token.ts';
import { shellWord } from '../../lib/kernel/shell-word.ts';
import { hint } from './hints.ts';

const ROLLBACKS = 'rollback, rollout undo, kv rollback';
const REQUEST_REVERT = 'requests revert';
const RESTRICT = 'policy set NAMESPACE restricted=KEY,...';

/**
 * Each row has guesses, separated by commas, and then alternatives: a command line, or several that run one after the other. The first
 * words of a guess may be a command or a group, and the last may be an option that this command lacks.
 */
export const GUESSES: readonly (readonly [guesses: string, ...alternatives: (string | readonly string[])[]])[] = [
  ['read, cat, show, kv get, secrets get, config get', 'get NAMESPACE KEY', 'ls NAMESPACE --values'],
  ['get, secrets, describe, inspect', 'ls NAMESPACE --values', 'get NAMESPACE KEY'],
  ['put, write, create, add, update, patch, kv put, kv patch, config set', 'set NAMESPACE KEY=VALUE...'],
  ['secrets set', [RESTRICT, 'set NAMESPACE KEY=VALUE...']],
  ['edit', 'edit NAMESPACE KEY', ['export FILE --namespace NAMESPACE --format json', 'apply FILE --namespace NAMESPACE']],
  ['delete, del, remove, unset, kv delete, secrets delete', 'rm NAMESPACE KEY'],
  ['list, namespaces, projects, configs, environments, kv list, secrets list, config list', 'ls', 'ls NAMESPACE'],
  ['kv', 'get NAMESPACE KEY', 'set NAMESPACE KEY=VALUE...', 'ls NAMESPACE'],
  ['kv export, secrets download, download, dump, env', 'export --namespace NAMESPACE --format env'],
  ['kv import, upload', 'import FILE --namespace NAMESPACE'],
  ['secrets upload', [RESTRICT, 'import FILE --namespace NAMESPACE']],
  ['apply -f, apply --file, apply --filename', 'apply FILE --namespace NAMESPACE', 'apply PATH'],
  ['plan -f, plan --file, plan --filename', 'plan FILE --namespace NAMESPACE', 'plan PATH'],
  ['import -f, import --file, import --filename', 'import FILE --namespace NAMESPACE', 'import PATH'],
  [ROLLBACKS, 'revert NAMESPACE', 'revert NAMESPACE --only KEY'],
  ['kv undelete, undelete', 'deleted NAMESPACE', 'revert NAMESPACE --only KEY'],
  ['log, logs, activity, rollout history, kv metadata', 'history NAMESPACE', 'audit NAMESPACE'],
  ['blame', 'history NAMESPACE', 'history NAMESPACE KEY'],
  ['approve', 'requests approve NAMESPACE NUMBER'],
  ['reject', 'requests request-changes NAMESPACE NUMBER'],
  ['review, reviews', 'requests list --waiting'],
  ['publish, merge', 'requests publish NAMESPACE NUMBER'],
  ['compare', 'diff-env FROM TO'],
  ['copy, cp, clone, configs clone', 'promote FROM TO --create'],
  ['environments create, configs create, projects create, namespaces create', 'promote FROM TO --create', 'set NAMESPACE KEY=VALUE...'],
  ['exec', 'run --namespace NAMESPACE -- PROGRAM'],
  ['template', 'render --namespace NAMESPACE TEMPLATE:FILE'],
  ['validate', 'plan PATH'],
  ['init, operator init', 'up', 'init-cluster create NAME NODE=HOST...'],
  ['tls', 'init-cluster create NAME NODE=HOST...'],
  ['server, serve, start', 'up', 'node'],
  ['info, health, cluster-info', 'status'],
  ['nodes, operator raft', 'members list'],
  ['snapshot, snapshot save', 'backup FILE'],
  ['snapshot restore', 'restore-backup FILE --data DIR'],
  ['auth, signin, setup, configure, config set-context', 'login URL USER'],
  ['me, auth whoami, token lookup, config current-context', 'whoami'],
  ['contexts, config get-contexts', 'context list'],
  ['use, use-context, config use-context', 'context use NAME'],
  ['config view', 'config check --client'],
  ['token create, acl token', 'keys create NAME --role viewer'],
  ['token revoke, keys delete, keys rm', 'keys revoke ID'],
  ['policy read', 'policy get PATH'],
  ['policy write', 'policy set PATH FIELD=VALUE...'],
  ['policy delete', 'policy rm PATH'],
  // Removed names.
  [REQUEST_REVERT, 'revert NAMESPACE --request NUMBER'],
  ['run --prefix', 'run --namespace NAMESPACE --env-prefix TEXT -- PROGRAM'],
  ['run --keep', 'run --namespace NAMESPACE --keep-env -- PROGRAM'],
  ['import --delete', 'import FILE --namespace NAMESPACE --prune'],
  ['check -r, check --recursive', 'check NAMESPACE --subtree'],
  ['users add -n, users add --namespace', 'users add USERNAME --role viewer --scope NAMESPACE'],
  ['webhooks put --namespaces', 'webhooks put NAME --scope NAMESPACE'],
  ['diff-env --bring', 'promote FROM TO KEY...'],
];

function isToken(word: string): boolean {
  try {
    return parseToken(word).length > 0;
  } catch {
    return false;
  }
}

/** The `revert` command for a word that names a change, a request or a key; null if it names none. A script passes "null" for no change. */
export function revertWords(namespace: string, word: string): string | null {
  if (namespaceError(namespace) !== null || word === 'null') return null;
  if (CHANGE_ID.test(word) || isToken(word)) return `revert ${namespace} ${word}`;
  if (/^[1-9]\d{0,8}$/.test(word)) return `revert ${namespace} --request ${word}`;
  return keyError(word) === null ? `revert ${namespace} --only=${shellWord(word)}` : null;
}

/**
 * Returns the hint for the longest guess with which a command line begins; null if there is none.
 *
 * @param words the command line without the program
 * @param wordsMin how many of the words a guess has to cover
 */
export function guessHint(words: readonly string[], wordsMin: number): string | null {
  for (let count = words.length; count >= wordsMin; count -= 1) {
    const typed = words.slice(0, count).join(' ');
    const [row, ...alternatives] = GUESSES.find(([guesses]) => guesses.split(', ').includes(typed)) ?? [];
    const [namespace = '', word = '-'] = words.slice(count);
    const revert = (row === ROLLBACKS || row === REQUEST_REVERT) && !word.startsWith('-') ? revertWords(namespace, word) : null;
    if (revert !== null) return `Try: ${hint(revert)}`;
    const lines = alternatives.flatMap((steps, at) =>
      [steps].flat().map((line, step) => `${step > 0 ? '     then:' : at === 0 ? 'Try:' : ' or:'} ${hint(line)}`),
    );
    if (lines.length > 0) return lines.join('\n');
  }
  return null;
}

/** Returns the hint for the first of a command's arguments that is a removed option; null if none is. */
export function removedOptionHint(path: readonly string[], args: readonly string[]): string | null {
  const end = args.indexOf('--');
  const flags = args.slice(0, end < 0 ? undefined : end).flatMap((word) => /^(?:--[\w-]+|-\w)/.exec(word)?.[0] ?? []);
  return flags.map((flag) => guessHint([...path, flag], path.length + 1)).find((text) => text !== null) ?? null;
}

/** Returns the hint for an option with which other tools store a secret; null for any other option. */
export function secretOptionHint(option: string): string | null {
  if (!/^(?:secret|secure|sensitive|restrict(?:ed)?|mask(?:ed)?)$/.test(option)) return null;
  return `To store a secret, first add its key to the restricted keys: ${hint('policy set NAMESPACE restricted=KEY,...')}`;
}
