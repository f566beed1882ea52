import * as fc from 'fast-check';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { Lexer, type Node, isCollection, isPair, isScalar } from 'yaml';
import { isViolation } from './violation.ts';
import { composeYaml, readYaml, someNode } from './yaml.ts';
import { yamlEntries } from './yaml-entries.ts';
import { YamlSource } from './yaml-source.ts';

afterEach(() => void vi.restoreAllMocks());

function contentOf(node: unknown): unknown {
  if (isPair(node)) return { key: contentOf(node.key), value: contentOf(node.value) };
  if (isCollection(node)) return node.items.map(contentOf);
  return isScalar(node) ? node.source : '';
}

/** Checks each collection of a text. @returns whether the text is valid */
function expectSameAlone(text: string): boolean {
  const parsed = readYaml(text);
  if (isViolation(parsed)) return false;
  const source = new YamlSource(parsed);
  const check = (node: Node): boolean => {
    const alone = isCollection(node) ? composeYaml(source.textOf(node).text) : null;
    if (alone !== null)
      expect(isViolation(alone) ? alone : alone.map(({ contents }) => contentOf(contents)), text).toEqual([contentOf(node)]);
    return false;
  };
  for (const { contents } of parsed.documents) someNode(contents, check);
  return true;
}

describe('a collection that is taken out of its text', () => {
  test.each([
    'k:\n  ? a: b\n  : c\n',
    'k:\n  --- a: 1\n',
    'k:\n  ... : 1\n',
    'k: ["a":1]\n',
    'k:\n  a: |+\n    x\n\n\nj: 1\n',
    'k:\n    a: |1\n       x\n',
    'k:    [a,\n b\n c]\n',
    '\ufeff? a\n: - b\n  - c\n',
    '%TAG !e! tag:e,2000:\n---\nk:\n  a: !e!x 1\n',
  ])('means the same alone: %j', (text) => {
    expect(expectSameAlone(text)).toBe(true);
  });

  test('means the same alone, whatever was typed into the text', () => {
    const start = fc.constantFrom(
      'k:\n  a: 1\n  b:\n    - x\n    - y: 2\n      z: [1]\nm: 2\n',
      'k:\n- a\n- - b\n  - c\n',
      'k:\n  ? a\n  : b\n',
    );
    const typed = fc.constantFrom('\n', '\n  ', ' ', '\t', '\r\n', '- ', '? ', ': ', 'c: ', '[x]', '"q"', ' # c', '|+', '--- ', '... ');
    let valid = 0;
    fc.assert(
      fc.property(start, fc.array(fc.tuple(fc.nat(), typed), { maxLength: 3 }), (text, edits) => {
        const edited = edits.reduce<string>((old, [at, part]) => old.slice(0, at % old.length) + part + old.slice(at % old.length), text);
        if (expectSameAlone(edited)) valid += 1;
      }),
      { seed: 7, numRuns: 300 },
    );
    expect(valid).toBeGreaterThan(100);
  });

  test('is not parsed a second time if its items are plain', () => {
    const lex = vi.spyOn(Lexer.prototype, 'lex');
    const text = Array.from({ length: 20 }, (_, at) => `k${at}:\n  # why\n  hosts:\n    - "a" # first\n  ports: [1, 2]\n`).join('');
    expect(yamlEntries(text)).toHaveLength(20);
    expect(lex).toHaveBeenCalledTimes(1);
  });
});
