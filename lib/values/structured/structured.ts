/** Writes entries as the file that a program reads: without types and descriptions, and in the shape that an import takes. */
import { parseDocument } from '../documents.ts';
import { planImport } from '../../changes/plan-import.ts';
import { writeIni } from '../ini/ini.ts';
import { writeJson } from './json.ts';
import { writeToml } from './toml.ts';
import { unflatten } from './tree.ts';
import { writeYaml } from './yaml.ts';
import type { Entry } from '../../contract/model.ts';
import type { ParsedEntry } from '../entry.ts';
import type { Shape } from '../shape.ts';

const WRITERS = { json: writeJson, yaml: writeYaml, toml: writeToml } as const;

export type StructuredFormat = keyof typeof WRITERS | 'ini';

/** @throws Error naming an entry that the format cannot hold */
export function writeStructured(format: StructuredFormat, entries: readonly ParsedEntry[], shape: Shape): string {
  return format === 'ini' ? writeIni(entries, shape) : WRITERS[format](unflatten(entries, shape));
}

/** Returns the keys of the entries that an import of the written text, in the same shape, would not leave as they are. */
export async function changedByImport(
  format: StructuredFormat,
  text: string,
  entries: readonly Entry[],
  shape: Shape,
): Promise<readonly string[]> {
  const parsed = await parseDocument(format, text, shape);
  const rows = await planImport(parsed.kind === 'fault' ? [] : parsed.entries, entries);
  const equal = new Set(rows.filter(({ kind }) => kind === 'equal').map(({ key }) => key));
  return entries.map(({ key }) => key).filter((key) => !equal.has(key));
}
