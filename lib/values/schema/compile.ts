/** Prepares a JSON Schema for the validator, and finds what is invalid, unsupported or probably a typo in it. */
import { dereference, escapePointer, format, type Schema, type SchemaDraft, schemaMapKeyword } from '@cfworker/json-schema';
import { jsonData } from '../json-data.ts';

export interface CompiledSchema {
  readonly schema: Schema | boolean;
  readonly draft: SchemaDraft;
  /** Subschemas by URI. */
  readonly lookup: Record<string, Schema | boolean>;
}

/** A remark about the location in a schema that a JSON Pointer names. */
export interface SchemaNote {
  readonly pointer: string;
  readonly detail: string;
}

export interface SchemaLint {
  readonly errors: SchemaNote[];
  readonly warnings: SchemaNote[];
}

/** Draft 7 only adds keywords to draft 6. */
const DRAFTS = new Map<string, SchemaDraft>([
  ['draft-04', '4'],
  ['draft-06', '7'],
  ['draft-07', '7'],
  ['draft/2019-09', '2019-09'],
  ['draft/2020-12', '2020-12'],
]);
const TYPES: readonly unknown[] = ['null', 'boolean', 'integer', 'number', 'string', 'array', 'object'];

// The validator's non-standard `url` rejects private addresses and most schemes, which configuration is full of.
format['url'] = (text) => /^[a-z][a-z0-9+.-]*:\/\/\S+$/i.test(text) && (URL.canParse(text) || hasHostList(text));
// The validator would take the names of dependencies for keywords, and miss the references below some of them.
schemaMapKeyword['dependencies'] = true;

/** Whether a URL is valid with each of several hosts, as the drivers of databases list them. */
function hasHostList(url: string): boolean {
  const [, scheme = '', authority = ''] = /^([^:]+):\/\/([^/?#]*)/.exec(url) ?? [];
  const hosts = authority.slice(authority.lastIndexOf('@') + 1).split(',');
  return hosts.length > 1 && hosts.every((host) => host !== '' && URL.canParse(`${scheme}://${host}`));
}

const words = (text: string): ReadonlySet<string> => new Set(text.split(' '));
const isObject = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null && !Array.isArray(value);
const isNames = (value: unknown): boolean => Array.isArray(value) && value.every((name) => typeof name === 'string');
const isNonEmptyList = (value: unknown): boolean => Array.isArray(value) && value.length > 0;

function isPattern(value: unknown): boolean {
  try {
    return typeof value === 'string' && new RegExp(value, 'u').unicode;
  } catch {
    return false;
  }
}

const SINGLE_SCHEMA = words(
  'items additionalItems unevaluatedItems contains additionalProperties unevaluatedProperties propertyNames not if then else',
);
const LIST_KEYWORDS = words('allOf anyOf oneOf prefixItems');
const MAP_KEYWORDS = words('$defs definitions properties patternProperties dependentSchemas dependencies');
const ANNOTATIONS = words(
  '$schema $id id $anchor $dynamicAnchor $comment $defs definitions title description default examples deprecated readOnly writeOnly contentEncoding contentMediaType contentSchema',
);

/** Keywords, what their argument must be, and the test for that. */
const ARGUMENTS: readonly (readonly [ReadonlySet<string>, string, (value: unknown, draft: SchemaDraft) => boolean])[] = [
  [words('type'), `one or several of ${TYPES.join(', ')}`, (value) => [value].flat().every((type) => TYPES.includes(type))],
  [words('minimum maximum'), 'a number', (value) => typeof value === 'number'],
  [words('multipleOf'), 'a number above 0', (value) => typeof value === 'number' && value > 0],
  [
    words('exclusiveMinimum exclusiveMaximum'),
    'a number (a boolean in draft 4)',
    (value, draft) => (draft === '4' ? typeof value === 'boolean' : typeof value === 'number'),
  ],
  [
    words('minLength maxLength minItems maxItems minProperties maxProperties minContains maxContains'),
    'an integer of 0 or more',
    (value) => Number.isInteger(value) && Number(value) >= 0,
  ],
  [words('uniqueItems $recursiveAnchor'), 'true or false', (value) => typeof value === 'boolean'],
  [words('$ref format'), 'a string', (value) => typeof value === 'string'],
  [words('$recursiveRef'), '"#"', (value) => value === '#'],
  [words('$dynamicRef'), 'replaced by $ref: dynamic references are not supported', () => false],
  [words('pattern'), 'a valid regular expression (ECMAScript, Unicode mode)', isPattern],
  [
    words('patternProperties'),
    'an object whose names are valid regular expressions',
    (value) => isObject(value) && Object.keys(value).every(isPattern),
  ],
  [words('required'), 'an array of property names', isNames],
  [words('dependentRequired'), 'an object of arrays of property names', (value) => isObject(value) && Object.values(value).every(isNames)],
  [words('enum'), 'an array', Array.isArray],
  [LIST_KEYWORDS, 'a non-empty array of schemas', isNonEmptyList],
  [MAP_KEYWORDS, 'an object of schemas', isObject],
];

function draftOf(schema: unknown): SchemaDraft | undefined {
  const uri = isObject(schema) ? schema['$schema'] : undefined;
  if (typeof uri !== 'string') return uri === undefined ? '2020-12' : undefined;
  return DRAFTS.get(/^https?:\/\/json-schema\.org\/(.+)\/schema#?$/.exec(uri)?.[1] ?? '');
}

/** @param text JSON of a schema in which `lintSchema` finds no error */
export function compileSchema(text: string): CompiledSchema {
  const schema = jsonData(text) as Schema | boolean;
  const draft = draftOf(schema);
  if (draft === undefined) throw new TypeError('$schema must name draft 4, 6, 7, 2019-09 or 2020-12 of json-schema.org');
  return { schema, draft, lookup: dereference(schema, undefined, new URL('https://schema.invalid/')) };
}

/** The subschema that the `$ref` of a schema points to. */
export function targetOf({ lookup }: CompiledSchema, schema: Schema): Schema | boolean | undefined {
  return schema.$ref === undefined ? undefined : lookup[schema['__absolute_ref__'] ?? schema.$ref];
}

/** The subschemas in the argument of a keyword, each with its relative pointer. */
function subschemasOf(keyword: string, value: unknown): readonly (readonly [string, unknown])[] {
  if (!LIST_KEYWORDS.has(keyword) && !MAP_KEYWORDS.has(keyword) && !(keyword === 'items' && Array.isArray(value)))
    return SINGLE_SCHEMA.has(keyword) ? [['', value]] : [];
  return Object.entries(value as Record<string, unknown>)
    .filter(([, one]) => keyword !== 'dependencies' || !isNames(one))
    .map(([name, one]) => [`/${escapePointer(name)}`, one]);
}

function warningOf(schema: Schema, keyword: string, draft: SchemaDraft): string | null {
  if (ANNOTATIONS.has(keyword) || keyword.startsWith('x-')) return null;
  if (keyword !== 'const' && !SINGLE_SCHEMA.has(keyword) && !ARGUMENTS.some(([keywords]) => keywords.has(keyword)))
    return 'unknown keyword: it has no effect';
  if (keyword === 'format' && !Object.hasOwn(format, schema.format ?? '')) return 'unknown format: it has no effect';
  return keyword !== '$ref' && hidesSiblings(schema, draft) ? 'up to draft 7, a keyword beside $ref has no effect' : null;
}

const hidesSiblings = (schema: Schema, draft: SchemaDraft): boolean => schema.$ref !== undefined && (draft === '4' || draft === '7');

function referenceErrorOf(compiled: CompiledSchema, schema: Schema): string | null {
  if (schema.$ref === undefined) return null;
  if (targetOf(compiled, schema) === undefined) return 'must point to a place inside this schema: nothing is fetched';
  const hasId = schema !== compiled.schema && ('$id' in schema || 'id' in schema);
  return hasId && hidesSiblings(schema, compiled.draft) ? 'up to draft 7, an identifier beside $ref is not supported' : null;
}

function lintCompiled(compiled: CompiledSchema): SchemaLint {
  const { errors, warnings }: SchemaLint = { errors: [], warnings: [] };
  const seen = new Set<unknown>();
  // References may lead below unknown keywords. They come last, so that every other subschema is named by its own location.
  const roots: [string, unknown][] = [['', compiled.schema]];
  const visit = (at: string, schema: unknown): void => {
    if (typeof schema === 'boolean' || seen.has(schema)) return;
    if (!isObject(schema)) {
      errors.push({ pointer: at, detail: 'a schema must be an object, true or false' });
      return;
    }
    seen.add(schema);
    for (const [keyword, value] of Object.entries(schema)) {
      const pointer = `${at}/${escapePointer(keyword)}`;
      const violatedRule = ARGUMENTS.find(([keywords, , accepts]) => keywords.has(keyword) && !accepts(value, compiled.draft));
      if (violatedRule !== undefined) {
        errors.push({ pointer, detail: `must be ${violatedRule[1]}` });
        continue;
      }
      const warning = warningOf(schema, keyword, compiled.draft);
      if (warning !== null) warnings.push({ pointer, detail: warning });
      for (const [below, one] of subschemasOf(keyword, value)) visit(pointer + below, one);
    }
    const detail = referenceErrorOf(compiled, schema);
    if (detail === null) roots.push([`${at}/$ref`, targetOf(compiled, schema) ?? true]);
    else errors.push({ pointer: `${at}/$ref`, detail });
  };
  for (const [at, schema] of roots) visit(at, schema);
  return { errors, warnings };
}

/** @param text JSON of a schema */
export function lintSchema(text: string): SchemaLint {
  try {
    return lintCompiled(compileSchema(text));
  } catch (error) {
    return { errors: [{ pointer: '', detail: error instanceof Error ? error.message : String(error) }], warnings: [] };
  }
}
