/**
 * Formats output as YAML. This is a separate module, because a bundle cannot provide the named exports of a package in CommonJS format to
 * `import()`.
 */
import { type ScalarTag, type Tags, stringify as stringifyYaml } from 'yaml';
import { yamlString } from '../../lib/values/yaml-text.ts';

const TEXT_TAG = 'tag:yaml.org,2002:str';
/**
 * Matches texts that some parsers refuse or change in the form in which the package writes them: a tab without quotes, control
 * characters above ASCII, line breaks of Unicode, a byte order mark, `=`, only white space, and empty lines at the end.
 */
const NEEDS_QUOTING = /^[^\n]*\t[^\n]*$|[\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]|^=$|^\s+$|(?:^|\n)\n$/;

/** Writes data so that parsers of every version of YAML read the same data. Texts that YAML 1.1 would read as another type are quoted. */
export function stringify(data: unknown): string {
  return stringifyYaml(data, {
    lineWidth: 0,
    compat: 'yaml-1.1',
    customTags: (tags): Tags =>
      tags.map((tag) => (typeof tag === 'object' && tag.tag === TEXT_TAG ? withSafeQuoting(tag as ScalarTag) : tag)),
  });
}

function withSafeQuoting(tag: ScalarTag): ScalarTag {
  return {
    ...tag,
    stringify: (item, ...context) => {
      const text = String(item.value);
      return NEEDS_QUOTING.test(text) ? yamlString(text, null) : (tag.stringify?.(item, ...context) ?? yamlString(text, null));
    },
  };
}
