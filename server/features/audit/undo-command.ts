/** Names the command that undoes the writes behind a hold. A command for each key would end the hold too early. */
import type { RestartHold } from '../../../lib/contract/schemas/restarts.ts';
import { cliCommand } from '../../../lib/contract/sentence.ts';
import { shellWord } from '../../../lib/kernel/shell-word.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { listTimeline } from './timeline/list.ts';

const KEPT_MAX = 10;

/** @returns undefined if the caller does not find those writes among the latest changes */
export async function undoCommand(
  services: Services,
  call: Call,
  namespace: string,
  keys: RestartHold['keys'] = [],
): Promise<string | undefined> {
  const open = new Map(keys.filter(({ revision, previous }) => revision !== previous).map(({ key, previous }) => [key, previous]));
  const [[firstKey, firstRevision] = ['', null]] = open;
  if (open.size === 0) return undefined;
  const page = await listTimeline(services, call, { namespace, subtree: false, limit: 100, cursor: null, include: [] }).catch(() => null);
  const changes = (page?.data.items ?? []).map(({ parts }) => parts.filter((part) => !part.inherited && part.kind === 'entries'));
  const blamed = changes.filter((parts) => {
    const held = parts.flatMap((part) => part.keys).filter(({ key }) => open.has(key));
    // If an instance has not named the revision that it ran, only the latest write counts.
    for (const { key, oldRevision } of held) if (open.get(key) === null || open.get(key) === (oldRevision ?? 0)) open.delete(key);
    return held.length > 0;
  });
  if (open.size === 0 && blamed.length === 1) return cliCommand(`revert ${namespace} ${blamed[0]?.[0]?.version}`).text;
  if (keys.length === 1 && firstRevision !== null) {
    if (firstRevision === 0) return cliCommand(`rm ${firstKey.startsWith('-') ? '-- ' : ''}${namespace} ${shellWord(firstKey)}`).text;
    return cliCommand(`restore ${firstKey.startsWith('-') ? '-- ' : ''}${namespace} ${shellWord(firstKey)} ${firstRevision}`).text;
  }
  const undone = changes.splice(0, changes.indexOf(blamed.at(-1) ?? []) + 1).flat();
  const others = new Set(undone.flatMap((part) => part.keys.map(({ key }) => key)));
  for (const { key } of keys) others.delete(key);
  const [before] = changes.flat();
  if (open.size > 0 || before === undefined || others.size > KEPT_MAX) return undefined;
  return cliCommand([`restore ${namespace} --to ${before.version}`, ...[...others].map((key) => `--keep=${shellWord(key)}`)].join(' '))
    .text;
}
