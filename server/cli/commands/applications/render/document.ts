/** Writes the file of `--document`: what `export --resolved` writes for a program. */
import { compareKeys } from '../../../../../lib/contract/key-order.ts';
import { type ImportFormat, formatOfName, writeDocument } from '../../../../../lib/values/documents.ts';
import { textOption } from '../../../arguments.ts';
import { explain, UsageError } from '../../../exit.ts';
import { withLayerPrecedence } from '../../import-export/layered-entries.ts';
import { exportShape } from '../../import-export/shape-options.ts';
import { type Settings, layersOf } from '../subscription/settings.ts';
import type { ParsedEntry } from '../../../../../lib/values/entry.ts';
import type { Shape } from '../../../../../lib/values/shape.ts';
import type { Run } from '../../../declaration.ts';

/** @throws UsageError if the options do not fit the file's format */
export async function documentWriter(run: Run, file: string): Promise<(settings: Settings) => string> {
  // The parser has checked that the option is a format.
  const format = (textOption(run, 'format') as ImportFormat | undefined) ?? formatOfName(file);
  if (format === null) throw new UsageError(`--document ${file}: its name tells no format, so add one such as --format yaml`);
  const shape = exportShape(run, format, file);
  const write = await writerOf(format, shape);
  return (settings) => {
    const layers = layersOf(settings);
    // Descriptions are left out, so that editing one restarts no program. A namespace may be a layer twice, so each is named by its place.
    const merged = new Map(
      layers.flatMap((layer, at) => layer.map(({ key, type, value }) => [key, { key, type, value, namespace: `${at}` }])),
    );
    const entries = [...merged.values()].toSorted((a, b) => compareKeys(a.key, b.key));
    try {
      return write(withLayerPrecedence(format, shape, entries, Object.keys(layers)));
    } catch (cause) {
      throw new Error(`${file}: ${explain(cause)}`, { cause });
    }
  };
}

async function writerOf(format: ImportFormat, shape: Shape): Promise<(entries: readonly ParsedEntry[]) => string> {
  if (format === 'env' || format === 'properties') return (entries) => writeDocument(format, '', entries);
  const { writeStructured } = await import('../../../../../lib/values/structured/structured.ts');
  return (entries) => writeStructured(format, entries, shape);
}
