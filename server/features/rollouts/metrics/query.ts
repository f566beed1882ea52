/** Fills in `$instances` and `$others` of a PromQL query. Pure. */
import { COMMENT_OR_STRING } from '../../../../lib/contract/query-window.ts';

/** The names for each placeholder; null matches every name. */
export type Fleet = Readonly<Record<'instances' | 'others', readonly string[] | null>>;

/** The control: a query that passes for this fleet says nothing about a candidate. */
export const NOBODY: Fleet = { instances: [], others: null };

const QUERY_CHARS_MAX = 1024 * 1024;
const PLACEHOLDER = /\$(instances|others)\b/g;

/** A client's default name is `host/pid`, and labels usually have only the host. */
export const withHosts = (names: readonly string[]): ReadonlySet<string> =>
  new Set(names.flatMap((name) => [name, name.replace(/(?<=.)\/\d+$/, '')]));

/** Code points are escaped by number, so that the pattern has no quote of any kind. */
function patternOf(names: readonly string[] | null, except: readonly string[] | null): string {
  if (names === null) return '.+';
  const excluded = withHosts(except ?? []);
  const escaped = [...withHosts(names)]
    .filter((name) => name !== '' && !excluded.has(name))
    .map((name) => name.replaceAll(/[^\w/:-]/gu, (char) => `\\x{${char.codePointAt(0)?.toString(16)}}`));
  // An empty pattern would match every series that lacks the label.
  return escaped.length === 0 ? String.raw`[^\s\S]` : `(?:${escaped.join('|')})`;
}

/** @returns null if the names make it longer than 1 MiB */
export function expandQuery(query: string, { instances, others }: Fleet): string | null {
  const patterns = { instances: patternOf(instances, null), others: patternOf(others, instances) };
  let { length } = query;
  const expanded = query.replaceAll(COMMENT_OR_STRING, (token) =>
    token.replaceAll(PLACEHOLDER, (placeholder, name: keyof Fleet) => {
      if (token.startsWith('#') || length > QUERY_CHARS_MAX) return placeholder;
      const text = token.startsWith('`') ? patterns[name] : patterns[name].replaceAll('\\', '\\\\');
      length += text.length;
      return text;
    }),
  );
  return length > QUERY_CHARS_MAX ? null : expanded;
}

export function usesInstances(query: string): boolean {
  return (query.match(COMMENT_OR_STRING) ?? []).some((token) => !token.startsWith('#') && /\$instances\b/.test(token));
}
