/** What users of kubectl, Consul, Vault, Doppler and git type, and the commands that do it here. */
import { COMMAND } from '../libraries/config/command-name.ts';

/** Each row has guesses, separated by commas, and then command lines. The first words of a guess may be a command or a group. */
export const GUESSES: readonly (readonly [guesses: string, ...commands: string[]])[] = [
  ['read, cat, show, kv get, secrets get, config get', 'get NAMESPACE KEY', 'ls NAMESPACE --values'],
  ['get, secrets, describe, inspect', 'ls NAMESPACE --values', 'get NAMESPACE KEY'],
  ['put, write, create, add, update, patch, kv put, kv patch, secrets set, config set', 'set NAMESPACE KEY=VALUE...'],
  ['delete, del, remove, unset, kv delete, secrets delete', 'rm NAMESPACE KEY'],
  ['list, namespaces, projects, configs, environments, kv list, secrets list, config list', 'ls', 'ls NAMESPACE'],
  ['kv', 'get NAMESPACE KEY', 'set NAMESPACE KEY=VALUE...', 'ls NAMESPACE'],
  ['kv export, secrets download, download, dump, env', 'export --namespace NAMESPACE --format env'],
  ['kv import, secrets upload, upload', 'import FILE --namespace NAMESPACE'],
  ['rollback, rollout undo, kv rollback', 'revert NAMESPACE', 'rollout rollback NAMESPACE'],
  ['kv undelete, undelete', 'deleted NAMESPACE', 'restore NAMESPACE KEY REVISION'],
  ['logs, activity, rollout history, kv metadata', 'history NAMESPACE', 'audit NAMESPACE'],
  ['approve', 'requests approve NAMESPACE NUMBER'],
  ['reject', 'requests request-changes NAMESPACE NUMBER'],
  ['review, reviews', 'requests list --waiting'],
  ['publish, merge', 'requests publish NAMESPACE NUMBER'],
  ['compare', 'diff-env FROM TO'],
  ['copy, cp', 'promote FROM TO'],
  ['exec', 'run --namespace NAMESPACE -- PROGRAM'],
  ['template', 'render --namespace NAMESPACE TEMPLATE:FILE'],
  ['validate', 'plan PATH'],
  ['init, operator init', 'up', 'init-cluster create NAME NODE=HOST...'],
  ['tls', 'init-cluster create NAME NODE=HOST...'],
  ['server, serve, start', 'up', 'node'],
  ['info, health, cluster-info', 'status'],
  ['nodes, operator raft', 'members list'],
  ['snapshot, snapshot save', 'backup FILE'],
  ['snapshot restore', 'restore-backup'],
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
];

/**
 * Returns the hint for the longest guess with which a command line begins; null if there is none.
 *
 * @param words the command line without the program
 * @param wordsMin how many of the words a guess has to cover
 */
export function guessHint(words: readonly string[], wordsMin: number): string | null {
  for (let count = words.length; count >= wordsMin; count -= 1) {
    const typed = words.slice(0, count).join(' ');
    const [, ...commands] = GUESSES.find(([guesses]) => guesses.split(', ').includes(typed)) ?? [];
    if (commands.length > 0) return commands.map((line, at) => `${at === 0 ? 'Try:' : ' or:'} ${COMMAND} ${line}`).join('\n');
  }
  return null;
}
