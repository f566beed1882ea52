/** Prints the entries that a path of Consul's protocol names, and where a new one would be stored. */
import { isConfmanError } from '../../../../lib/client/errors.ts';
import { type EntryName, candidatesOf, newEntryNameOf, pathError, readablePath } from '../../../../lib/contract/paths.ts';
import { CommandError, UsageError } from '../../exit.ts';
import type { Run } from '../../declaration.ts';

const ABSENT_CODES = ['entry-not-found', 'namespace-not-found', 'forbidden'] as const;

/** Whether the requested object exists and the key may see it. */
async function exists(request: Promise<unknown>): Promise<boolean> {
  try {
    await request;
    return true;
  } catch (error) {
    if (ABSENT_CODES.some((code) => isConfmanError(error, code))) return false;
    throw error;
  }
}

export async function wherePath(run: Run, text: string): Promise<undefined> {
  const path = readablePath(text);
  const pathViolation = pathError(path);
  if (pathViolation !== null) throw new UsageError(pathViolation);
  const candidates = candidatesOf(path);
  const { client, read, print } = await run.connect();
  const readOptions = { ...read, consistency: read.consistency ?? 'linearizable' } as const;
  const entries: EntryName[] = [];
  const namespaces = new Set<string>();
  for (const { namespace, key } of candidates) {
    if (!(await exists(client.namespaces.get(namespace, readOptions)))) continue;
    namespaces.add(namespace);
    if (await exists(client.config.get(namespace, key, { ...readOptions, restricted: 'omit' }))) entries.push({ namespace, key });
  }
  const target = entries[0] ?? newEntryNameOf(path, (namespace) => namespaces.has(namespace));
  if (target === null) throw new CommandError(`no entry can have the path ${path}`);
  await print({ path, entries, target }, () => describe(path, entries, target));
}

function describe(path: string, [first, ...hidden]: readonly EntryName[], { namespace, key }: EntryName): string {
  if (first === undefined) return `Nothing has the path ${path}. It would be written to ${namespace} as ${key}.\n`;
  const others = hidden.map((other) => `\nHidden behind it: ${other.key} in ${other.namespace}.`).join('');
  return `${path} is ${key} in ${namespace}.${others}\n`;
}
