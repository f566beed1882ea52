/** A namespace as a YAML map in which every value is a string, so that `no`, `1.10` and `007` stay as they are typed. */
import { Document, isMap, isScalar, LineCounter, parseDocument } from 'yaml';
import type { Entry } from '../../../lib/contract/model.ts';
import { keyError } from '../../../lib/contract/names.ts';
import { checkValue } from '../../../lib/values/check-value.ts';
import { suggestType } from '../../../lib/values/suggest-type.ts';
import { lossAsYaml } from '../../../lib/values/yaml-scalars.ts';
import { MASK } from '../../policies/secret-masking.tsx';
import { type Content, type Edit, changesNothing, storedContentOf } from '../../../lib/changes/edit.ts';
import { problemAtLine } from '../review/edit-messages.ts';
import type { Block } from './text-draft.ts';

/** Returns the lines of each entry, sorted by key. */
export function toBlocks(entries: readonly Entry[], isSecret: (entry: Entry) => boolean): readonly Block[] {
  return entries
    .toSorted((a, b) => (a.key < b.key ? -1 : 1))
    .map((entry) => {
      const { key, version, restricted, value = '' } = entry;
      const document = new Document(new Map([[key, restricted === true || isSecret(entry) ? MASK : value]]), { schema: 'failsafe' });
      // A block of nothing but white space would lose its spaces.
      const blockQuote = value.trim() === '' ? false : 'literal';
      const text = document.toString({ lineWidth: 0, blockQuote, doubleQuotedAsJSON: true });
      return { key, version, lines: text.slice(0, -1).split('\n') };
    });
}

interface Line {
  readonly value: string;
  readonly line: number;
}

function lineError(line: number, detail: string): Error {
  return new Error(problemAtLine(line, detail));
}

function parse(source: string): ReadonlyMap<string, Line> {
  const lineCounter = new LineCounter();
  // The library's own check for duplicate keys takes quadratic time.
  const {
    contents,
    errors: [error],
  } = parseDocument(source, { schema: 'failsafe', uniqueKeys: false, prettyErrors: false, lineCounter });
  if (error !== undefined) throw lineError(lineCounter.linePos(error.pos[0]).line, error.message);
  const lines = new Map<string, Line>();
  if (contents === null) return lines;
  if (!isMap(contents)) throw new Error('Write one key: value per line.');
  for (const { key, value } of contents.items) {
    if (!isScalar(key)) throw new Error('Write one key: value per line.');
    const { line } = lineCounter.linePos(key.range[0]);
    if (!isScalar(value) || value.tag !== undefined || value.anchor !== undefined)
      throw lineError(line, 'put this value in quotes, or start it with | and indent it on the following lines');
    if (value.type === 'PLAIN' && /^[ \t]*#/.test(source.slice(value.range[1], value.range[2])))
      throw lineError(line, '# starts a comment: put the value in quotes, or remove the comment');
    if (lines.has(key.source)) throw lineError(line, 'this key occurs twice');
    lines.set(key.source, { value: value.source, line });
  }
  return lines;
}

/**
 * Returns the edits for the lines that differ between two texts. Other keys are left alone, whatever has happened to them since.
 *
 * @throws Error that names the first invalid line
 */
export async function editsOfText(
  namespace: string,
  original: string,
  edited: string,
  entries: readonly Entry[],
  inherited: readonly Entry[] = [],
): Promise<readonly Edit[]> {
  const inheritedByKey = new Map(inherited.map((entry) => [entry.key, entry]));
  const [oldLines, newLines] = [parse(original), parse(edited)];
  const entriesByKey = new Map(entries.map((entry) => [entry.key, entry]));
  const edits: Edit[] = [];
  for (const key of new Set([...newLines.keys(), ...oldLines.keys()])) {
    const line = newLines.get(key);
    if (line?.value === oldLines.get(key)?.value) continue;
    const entry = entriesByKey.get(key);
    edits.push({
      namespace,
      key,
      before: entry === undefined ? null : storedContentOf(entry),
      after: line === undefined ? null : await contentOf(key, line, entry ?? inheritedByKey.get(key)),
    });
  }
  return edits.filter((edit) => !changesNothing(edit));
}

async function contentOf(key: string, { value, line }: Line, entry: Entry | undefined): Promise<Content> {
  const type = entry?.type ?? suggestType(value);
  const error =
    keyError(key) ??
    (value.includes(MASK.slice(0, 2)) ? 'replace the whole mask with the new value' : (await checkValue(type, value))?.detail);
  if (error !== undefined) throw lineError(line, `${key}: ${error}`);
  // The review shows the change of type.
  return { value, type: type === 'yaml' && value !== entry?.value && lossAsYaml(value) !== null ? 'text' : type };
}
