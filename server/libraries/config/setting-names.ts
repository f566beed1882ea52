/** Every name that a settings file may contain. One file may serve both nodes and commands. */
import { COMMAND } from './command-name.ts';
import { clientTable } from './client-table.ts';
import { nodeTable } from './node-table.ts';
import { namesOf } from './sources.ts';
import { upTable } from './up-table.ts';

export const allSettingNames: readonly string[] = [nodeTable, clientTable, upTable].flatMap(namesOf);

/** Describes the nodes or commands that a setting belongs to; null if there is no such setting. */
export function ownerOfSetting(name: string): string | null {
  if (namesOf(nodeTable).includes(name)) return 'nodes';
  if (namesOf(clientTable).includes(name)) return 'the commands that ask a cluster';
  return namesOf(upTable).includes(name) ? `${COMMAND} up` : null;
}
