/** Tells what parsers make of a YAML scalar without quotes. It needs no parser, so every export can use it. */
import { JSON_NUMBER } from './plain-violation.ts';

/** Matches the scalars that YAML 1.1 reads as a boolean or a number, apart from `true`, `false`, infinity and NaN. */
export const TYPED_IN_1_1 =
  /^(?:[Yy]es|YES|[Nn]o|NO|[Oo]n|ON|[Oo]ff|OFF|[-+]?(?:0b[01_]+|0x[\da-fA-F_]+|\d[\d_]*(?::[0-5]?\d)*(?:\.[\d_]*(?:[eE][-+]\d+)?)?|\.\d[\d_]*(?:[eE][-+]\d+)?))$/;
/** Matches the scalars that YAML 1.1 reads as a date or a time. */
export const DATE_IN_1_1 = /^\d{4}-\d\d?-\d\d?(?:(?:[Tt]|[ \t]+)\d\d?:\d\d:\d\d(?:\.\d*)?(?:[ \t]*(?:Z|[-+]\d\d?(?::\d\d)?))?)?$/;
const NUMBER_IN_1_2 = /^(?:0o[0-7]+|0x[\da-fA-F]+|[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:[eE][-+]?\d+)?|[-+]?\.(?:inf|Inf|INF)|\.(?:nan|NaN|NAN))$/;
/** Matches the booleans of go-yaml 2, the symbols of Ruby, and the floats of SnakeYAML such as `1_0e3`. */
const TYPED_ELSEWHERE = /^(?:[yYnN]|:\w+|[-+]?(?:\d[\d_]*(?:\.[\d_]*)?|\.[\d_]+)(?:[eE][-+]?\d+)?)$/;
export const YAML_NULL = /^(?:|~|null|Null|NULL)$/;

/** Whether some parser reads a scalar as a number, a date, a symbol, or a boolean other than `true` and `false`. */
export function changesInQuotes(source: string): boolean {
  return [TYPED_IN_1_1, DATE_IN_1_1, NUMBER_IN_1_2, TYPED_ELSEWHERE].some((form) => form.test(source));
}

/** Whether JSON and all versions of YAML read a scalar as the same number. YAML 1.1 reads `1e3` as text. */
export function isCommonNumber(source: string): boolean {
  return JSON_NUMBER.test(source) && TYPED_IN_1_1.test(source);
}

/** Whether a scalar is stored with the type `yaml`, because no other type gives every parser what it read: `null`, `no`, `0644`, `.5`. */
export function isKeptAsWritten(source: string): boolean {
  return YAML_NULL.test(source) || (changesInQuotes(source) && !isCommonNumber(source));
}

/** Writes a number of JSON so that YAML 1.1 reads it too: `1e3` as `1.0e+3`. */
export function numberAsYaml(json: string): string {
  return json.replace(/^(-?\d+)(?=e)/i, '$1.0').replace(/(?<=\de)(?=\d)/i, '+');
}

/**
 * Writes a scalar that is no boolean as JSON, by the rules of YAML 1.2: `+.5` as `0.5`, `0x1F` as `31`. A number that JSON lacks, or that is
 * another number in YAML 1.1, becomes a string: `.inf`, `0644`.
 */
export function scalarAsJson(source: string): string {
  if (YAML_NULL.test(source)) return 'null';
  if (!NUMBER_IN_1_2.test(source)) return JSON.stringify(source);
  if (/^0[xo]/.test(source)) return String(BigInt(source));
  const digits = source
    .replace(/^\+/, '')
    .replace(/^-?(?=\.)/, (sign) => `${sign}0`)
    .replace(/\.(?=e|$)/i, '');
  return JSON_NUMBER.test(digits) ? digits : JSON.stringify(source);
}

/** Matches the start of a map or a list. */
const COLLECTION = /^[ \t]*[[{]|:(?:\s|$)|^[ \t]*-(?:\s|$)/m;

/**
 * Says why a value whose type nobody has stated cannot keep the type `yaml`; null if it can. An entry that held `null` or `0644` has that
 * type, and its next value may be a password such as `#Xy7`, or a certificate.
 */
export function lossAsYaml(value: string): string | null {
  const text = value.trim();
  if (text.includes('\n')) return COLLECTION.test(text) || /^(?:[#|>'"!&]|---\s)/.test(text) ? null : 'YAML would join its lines';
  // A colon in a comment makes no map.
  if (COLLECTION.test(text.replace(/(?:^|[ \t])#.*/, ''))) return null;
  return /^[#&!|>]|^[^'"].*[ \t]#/.test(text) ? 'YAML would read a part of it as a comment, a tag or an anchor' : null;
}
