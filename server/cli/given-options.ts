/** Turns the options of the running command back into words, for a hint that repeats it. */
import type { Command, Option } from 'commander';
import { unescapeValue } from './hidden-values.ts';

function wordsOf(option: Option, value: unknown): readonly string[] {
  const flag = option.long ?? option.flags;
  if (typeof value === 'boolean') return value === option.negate ? [] : [flag];
  // `--no-state` shares its value with `--state FILE`.
  if (option.negate) return [];
  return [value].flat().flatMap((one) => {
    const text = unescapeValue(String(one));
    return option.optional || text.startsWith('-') ? [`${flag}=${text}`] : [flag, text];
  });
}

/** Returns the options that were given to `source` and that `target` has too, by their names. */
export function optionWords(source: Command, target: Command): ReadonlyMap<string, readonly string[]> {
  const given = new Map<string, readonly string[]>();
  for (const option of source.options) {
    const name = option.attributeName();
    if (source.getOptionValueSource(name) !== 'cli' || !target.options.some(({ long }) => long === option.long)) continue;
    const words = wordsOf(option, source.getOptionValue(name));
    if (words.length > 0) given.set(name, words);
  }
  return given;
}
