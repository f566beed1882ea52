/** Writes entries as the file that a program reads: without types and descriptions, and in the shape that an import takes. */
import { writeIni } from '../ini/ini.ts';
import { withRestrictedKeys } from '../restricted-keys.ts';
import { writeJson } from './json.ts';
import { writeToml } from './toml.ts';
import { unflatten } from './tree.ts';
import { writeYaml } from './yaml.ts';
import type { ParsedEntry } from '../entry.ts';
import type { Shape } from '../shape.ts';

const WRITERS = { json: writeJson, yaml: writeYaml, toml: writeToml } as const;

export type StructuredFormat = keyof typeof WRITERS | 'ini';

/** @throws Error naming an entry that the format cannot hold */
export function writeStructured(format: StructuredFormat, entries: readonly ParsedEntry[], shape: Shape): string {
  const text = format === 'ini' ? writeIni(entries, shape) : WRITERS[format](unflatten(entries, shape));
  return withRestrictedKeys(format, text, entries);
}
