import { isConfmanError } from '../../../../lib/client/errors.ts';
import { isNamespace } from '../../../../lib/contract/names.ts';
import {
  keyArgument,
  namespaceArgument,
  numberArgument,
  readValueFile,
  refuseOptions,
  textOption,
  warnOfOptions,
} from '../../arguments.ts';
import { CommandError, EXIT, UsageError } from '../../exit.ts';
import { checkGlobalOptions } from '../../help/global-options.ts';
import { hint } from '../../hints.ts';
import { resolvedEntry } from '../../inherited.ts';
import { unifiedDiff } from '../../line-diff.ts';
import { MASK, maskSecrets } from '../../masking.ts';
import type { StyleOf } from '../../output.ts';
import { failWithNamespace } from '../../resolve-namespace.ts';
import type { Revision } from '../../../../lib/contract/schemas/entries.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { diffOfChange } from './diff-change.ts';

const LINE_COLORS: Readonly<Record<string, ReturnType<StyleOf>>> = { '-': 'red', '+': 'green', '@': 'cyan' };

/** Prints a unified diff; nothing if there is no difference. */
export async function diff(run: Run, [namespaceText, keyText, fromText, toText]: readonly string[]): Promise<number | undefined> {
  const namespace = namespaceArgument(namespaceText);
  const change = textOption(run, 'change');
  if ((change === undefined) === (keyText === undefined))
    throw new UsageError('diff takes either a key, or --change VERSION for a row of history');
  const warnOfOutput = async (): Promise<void> => checkGlobalOptions(run.io, 'diff', 'text', run.flags);
  if (change !== undefined) {
    await warnOfOutput();
    refuseOptions(run, ['file'], 'works only with a key');
    await run.io.stdout.write(await diffOfChange(run, namespace, change), diffColor);
    return EXIT.ok;
  }
  const key = keyArgument(keyText);
  const file = textOption(run, 'file');
  if (file !== undefined && toText !== undefined) throw new UsageError('--file takes the place of the second revision');
  const [from, to] = [fromText, toText].map((text) => (text === undefined ? undefined : numberArgument(text, 'a revision', 1)));
  const connection = await run.connect();
  const otherName = file === undefined && from === undefined && key !== namespace && isNamespace(key) ? key : undefined;
  const fail = async (error: unknown): Promise<never> => failWithNamespace(connection, namespace, error, otherName);
  if (otherName !== undefined && (await isOtherNamespace(connection, namespace, otherName).catch(fail))) {
    await warnOfOptions(run, ['reveal'], `on a comparison of namespaces; to see a value: ${hint('get', namespace, 'KEY')}`);
    return (await import('./diff-env.ts')).diffEnv({ ...run, connect: async () => connection }, [namespace, key]);
  }
  await warnOfOutput();
  const printDiff = async (
    beforeName: string,
    before: string,
    afterName: string,
    after: string,
    revisions: readonly number[],
  ): Promise<void> => {
    const text = unifiedDiff(before, after);
    if (text === '') return;
    // Only a read that omits restricted values tells whether a revision is masked.
    const options = { ...connection.read, restricted: 'omit' } as const;
    const read = await Promise.all(revisions.map(async (one) => connection.client.config.getRevision(namespace, key, one, options)));
    const secret = read.some(({ data }) => data.secret === true);
    const sides = await maskSecrets(
      run,
      connection,
      [before, after].map((value) => ({ namespace, key, value, secret })),
    );
    const shown = sides.some((side) => side.masked === true) ? `-${MASK}\n+${MASK}\n` : text;
    await run.io.stdout.write(`--- ${beforeName}\n+++ ${afterName}\n${shown}`, diffColor);
  };
  if (file === undefined) {
    const [before, after] = await twoRevisions(connection, namespace, key, from, to).catch(fail);
    await printDiff(
      `revision ${before.revision}`,
      before.value ?? '',
      after.deleted ? '(deleted)' : `revision ${after.revision}`,
      after.value ?? '',
      [before, after].flatMap(({ deleted, revision }) => (deleted ? [] : revision)),
    );
    return EXIT.ok;
  }
  const stored =
    from === undefined
      ? (await connection.client.config.get(namespace, key, connection.read).catch(fail)).data
      : (await connection.client.config.getRevision(namespace, key, from, connection.read).catch(fail)).data;
  await printDiff(
    `revision ${stored.revision}`,
    stored.value ?? '',
    file === '-' ? 'standard input' : file,
    await readValueFile(run.io, file),
    from === undefined ? [] : [from],
  );
  return EXIT.ok;
}

/** Whether a word names another namespace, and no key that this one has, had or inherits. */
async function isOtherNamespace({ client, read }: Connection, namespace: string, word: string): Promise<boolean> {
  const options = { ...read, restricted: 'omit' } as const;
  try {
    await client.config.history(namespace, word, { ...options, limit: 1 }).page();
    return false;
  } catch (error) {
    if (!isConfmanError(error, 'entry-not-found')) throw error;
  }
  if ((await client.namespaces.get(word, read).catch(() => null)) === null) return false;
  return (await resolvedEntry(client, namespace, word, options)) === undefined;
}

async function twoRevisions(
  { client, read }: Connection,
  namespace: string,
  key: string,
  from: number | undefined,
  to: number | undefined,
): Promise<readonly [Revision, Revision]> {
  const readRevision = async (revision: number): Promise<Revision> =>
    (await client.config.getRevision(namespace, key, revision, read)).data;
  if (from !== undefined && to !== undefined) return [await readRevision(from), await readRevision(to)];
  const { items } = (await client.config.history(namespace, key, { ...read, limit: 2 }).page()).data;
  const [newest, previous] = items;
  if (newest === undefined) throw new CommandError('the entry has no revisions', EXIT.notFound);
  if (from !== undefined) return [await readRevision(from), newest];
  if (previous === undefined) throw new CommandError('the entry has a single revision: there is nothing to compare it with', EXIT.notFound);
  // Reading a purged revision fails, so that it is not compared as an empty value.
  return [previous.purged === true ? await readRevision(previous.revision) : previous, newest];
}

function diffColor(line: string): ReturnType<StyleOf> {
  return LINE_COLORS[line.charAt(0)];
}
