/**
 * Parses JSON whose property names users choose. In Node.js 24 and 26, `JSON.parse` can replace a name that has an escape by a name with a
 * backslash from an earlier object: https://github.com/nodejs/node/issues/63785
 */
import { readJson } from './json.ts';

/** Matches from the last escape of a name to its colon. A rare match inside a string only costs time. */
const ESCAPED_NAME = /\\.[^"\\]*"\s*:/;

/**
 * Returns what `JSON.parse` should.
 *
 * @param parseScalar parses the source of each string, number, boolean and null
 * @throws SyntaxError
 */
export function jsonData(text: string, parseScalar?: (source: string) => unknown): unknown {
  const data: unknown = JSON.parse(text);
  return parseScalar === undefined && !ESCAPED_NAME.test(text) ? data : fromTokens(text, parseScalar ?? JSON.parse);
}

function fromTokens(text: string, parseScalar: (source: string) => unknown): unknown {
  const root: unknown[] = [];
  const parents: unknown[] = [root];
  let name = '';
  readJson(text, (kind, start, end) => {
    if (kind === 'name') name = JSON.parse(text.slice(start, end)) as string;
    else if (kind === '}' || kind === ']') parents.pop();
    else if (kind !== ',' && kind !== ':') {
      const value = kind === '{' ? {} : kind === '[' ? [] : parseScalar(text.slice(start, end));
      const parent = parents.at(-1);
      if (Array.isArray(parent)) parent.push(value);
      // An assignment to `__proto__` would set the prototype.
      else Object.defineProperty(parent, name, { value, enumerable: true, writable: true, configurable: true });
      if (kind === '{' || kind === '[') parents.push(value);
    }
  });
  return root[0];
}
