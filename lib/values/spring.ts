/** Merges the documents of a Spring Boot file, as an application with certain active profiles sees them. */
import type { OnNote, ParsedEntry } from './entry.ts';
import type { Shape } from './shape.ts';

/** The form of Spring's own property names, in which `a.b: 1` and `a: {b: 1}` are the same. */
export const SPRING_SHAPE: Shape = { separator: '.', lists: 'brackets' };

/** The next three constants match canonical names. `spring.profiles` is the condition of versions before 2.4. */
const ON_PROFILE = /^spring\.(?:config\.activate\.onprofile|profiles)(?:\[\d+\])?$/;
const ON_PLATFORM = 'spring.config.activate.oncloudplatform';
const ADDS_PROFILES = /^spring\.profiles\.(?:include|group\.([^[]+))(?:\[\d+\])?$/;
const EXPRESSION_CHARS_MAX = 1000;

type Document = readonly ParsedEntry[];

/** Returns the form in which Spring compares names: `max-size`, `maxSize` and `max_size` are one property. */
function canonicalName(key: string): string {
  return key.toLowerCase().replaceAll(/[-_]/g, '');
}

/** Returns the canonical name of what a later document replaces as a whole: a value, or the outermost list around it. */
function unitOf({ key }: ParsedEntry): string {
  return canonicalName(key).replace(/\[\d+\].*/, '');
}

const isCondition = ({ key }: ParsedEntry): boolean => ON_PROFILE.test(canonicalName(key));
const itemsOf = (text: string): readonly string[] => text.split(',').flatMap((item) => item.trim() || []);

/**
 * @param documents the entries of each document, in `SPRING_SHAPE`
 * @throws Error naming the line of an invalid profile expression
 */
export function mergeProfiles(documents: readonly Document[], profiles: readonly string[], onNote: OnNote): readonly ParsedEntry[] {
  const common = mergeDocuments(documents.filter((document) => !document.some(isCondition)));
  const active = activeProfiles(common, profiles);
  const expressions = documents.flat().filter(isCondition);
  const knownProfiles = new Set([
    'default',
    ...expressions.flatMap(({ value }) => value.split(/[\s,()&|!]+/)),
    ...common.flatMap(({ key }) => /^spring\.profiles\.group\.([^[]+)/.exec(key)?.[1] ?? []),
  ]);
  for (const profile of profiles) if (!knownProfiles.has(profile)) onNote({ text: `no document names the profile ${profile}` });
  const chosen = documents.filter((document) => {
    const conditions = document.filter(isCondition);
    const results = conditions.flatMap(({ value, line }) => itemsOf(value).map((item) => matches(item, active, line)));
    if (results.length > 0 && !results.includes(true)) return false;
    const platform = document.find(({ key }) => canonicalName(key) === ON_PLATFORM);
    if (platform !== undefined) onNote({ line: platform.line, text: 'this document is left out, because it depends on a cloud platform' });
    return platform === undefined;
  });
  return mergeDocuments(chosen).filter((entry) => !isCondition(entry));
}

function mergeDocuments(documents: readonly Document[]): Document {
  const last = new Map(documents.flatMap((document) => document.map((entry) => [unitOf(entry), document] as const)));
  return documents.flatMap((document) => document.filter((entry) => last.get(unitOf(entry)) === document));
}

/** Adds the profiles that `spring.profiles.include` and the groups of active profiles name. */
function activeProfiles(common: Document, profiles: readonly string[]): ReadonlySet<string> {
  const membersByGroup = new Map<string, string[]>();
  for (const { key, value } of common) {
    const found = ADDS_PROFILES.exec(canonicalName(key));
    if (found === null) continue;
    const members = membersByGroup.get(found[1] ?? '') ?? [];
    for (const member of itemsOf(value)) members.push(member);
    membersByGroup.set(found[1] ?? '', members);
  }
  const active = new Set([...(membersByGroup.get('') ?? []), ...profiles]);
  for (const profile of active) for (const member of membersByGroup.get(canonicalName(profile)) ?? []) active.add(member);
  return active;
}

/** Evaluates an expression such as `prod & !(eu | us)`. As in Spring, `&` and `|` may not be mixed without parentheses. */
function matches(expression: string, active: ReadonlySet<string>, line: number | undefined): boolean {
  const syntaxError = (): Error => new Error(`line ${line} is no profile expression of Spring, such as prod & (eu | !us)`);
  if (expression.length > EXPRESSION_CHARS_MAX) throw syntaxError();
  const tokens = (expression.match(/[()&|!]|[^\s()&|!]+/g) ?? []).toReversed();
  const readOperand = (): boolean => {
    const token = tokens.pop();
    if (token === undefined || /[)&|]/.test(token)) throw syntaxError();
    if (token === '!') return !readOperand();
    return token === '(' ? readChain(')') : active.has(token);
  };
  const readChain = (end?: string): boolean => {
    const results = [readOperand()];
    const operator = tokens.at(-1) === '&' ? '&' : '|';
    while (tokens.at(-1) === operator) {
      tokens.pop();
      results.push(readOperand());
    }
    if (tokens.pop() !== end) throw syntaxError();
    return operator === '&' ? !results.includes(false) : results.includes(true);
  };
  return readChain();
}
