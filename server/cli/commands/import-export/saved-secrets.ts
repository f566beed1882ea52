/** A saved plan has neither the values of declared secrets nor digests of them. It records how to read their files again. */
import { resolve } from 'node:path';
import * as z from 'zod';
import { editId } from '../../../../lib/changes/edit.ts';
import { valueOfFile } from '../../../../lib/values/file-type.ts';
import type { BatchOperation } from '../../../../lib/contract/schemas/entries.ts';
import { shellWord } from '../../../../lib/kernel/shell-word.ts';
import { listOption, textOption } from '../../arguments.ts';
import type { Run } from '../../declaration.ts';
import { CommandError, EXIT, UsageError } from '../../exit.ts';
import { type SourceEntry, type SourceReader, locationOf, readValue } from '../../plan/source.ts';
import { openSource } from './open-source.ts';

/** The argument and the planning options of `plan`. */
export const SavedSource = z.strictObject({
  path: z.string(),
  options: z.record(z.string(), z.union([z.string(), z.boolean(), z.array(z.string()).readonly()]).optional()),
});
export type SavedSource = z.infer<typeof SavedSource>;

/** By `editId`. */
export type Secrets = ReadonlyMap<string, SourceEntry & { readonly value: string }>;

function isPathRepeated(run: Run, path: string): boolean {
  const given = textOption(run, 'secretsFrom') ?? (run.explicit('secrets') ? '-' : '');
  if ([given, path].some((one) => one === '-' || one === '')) return given === path;
  return resolve(run.io.cwd, given) === resolve(run.io.cwd, path);
}

/** The caller has to repeat the path and the patterns, so that an edited plan cannot choose the files. */
export async function readSecrets(run: Run, { path, options }: SavedSource, listExisting: Parameters<SourceReader>[0]): Promise<Secrets> {
  const [saved, given] = [listOption({ ...run, options }, 'secrets'), listOption(run, 'secrets')];
  if (!isPathRepeated(run, path) || saved.length !== given.length || !saved.every((pattern) => given.includes(pattern))) {
    const flags = saved.map((pattern) => `--secrets ${shellWord(pattern)}`);
    if (path !== '-' || saved.length === 0) flags.push(`--secrets-from ${shellWord(path)}`);
    throw new UsageError(`the plan holds no secrets, and reads them again from "${path}": if you expect that, repeat ${flags.join(' ')}`);
  }
  const source = await openSource({ ...run, options, explicit: (name) => name in options }, path)(listExisting);
  const [refused] = source.refused;
  if (refused !== undefined) throw new CommandError(`${locationOf(refused)}: ${refused.reason}`);
  const secrets = source.entries.filter(({ isSecret }) => isSecret === true);
  return new Map(
    secrets.map((entry) => {
      const value = readValue(entry, options['trimNewline'] === true);
      if (typeof value !== 'string') throw new CommandError(`${locationOf(entry)}: ${value.message}`);
      return [editId(entry), { ...entry, value }];
    }),
  );
}

/** `ifChanged` is left out too: it depends on who applies the plan. */
export function operationToSave(operation: BatchOperation): BatchOperation {
  if (operation.op !== 'put') return operation;
  return { ...operation, value: operation.ifRestricted === true ? '' : operation.value, ifChanged: undefined };
}

/** @throws CommandError if the files no longer have the secret */
export function operationToApply(namespace: string, operation: BatchOperation, secrets: Secrets): BatchOperation {
  if (operation.op !== 'put' || operation.ifRestricted !== true) return operation;
  const id = editId({ namespace, key: operation.key });
  const secret = secrets.get(id);
  if (secret === undefined) throw new CommandError(`the files no longer have the secret ${id}: plan again`, EXIT.conflict);
  const type = secret.explicitType === true ? secret.type : operation.type;
  return { ...operation, type, value: valueOfFile(type ?? 'text', secret.value) };
}
