import { expect, test } from 'vitest';
import { isRestricted } from './restricted.ts';
import { isShallow, nestedForms, restrictionFor } from './shallow-patterns.ts';

/** All texts of one to four of these characters. */
function textsOf(characters: string): readonly string[] {
  const extend = (texts: readonly string[]): string[] => texts.flatMap((text) => Array.from(characters, (one) => text + one));
  const levels = [extend([''])];
  while (levels.length < 4) levels.push(extend(levels.at(-1) ?? []));
  return levels.flat();
}

const restricts = (path: string, patterns: readonly string[], key: string): boolean => isRestricted([{ path, patterns }], 'shop/prod', key);

test.each([
  ['*', ['**']],
  ['*password*', ['**password**']],
  ['DB_*', ['DB_**', '**/DB_*']],
  ['db/*', ['db/*']],
  ['**_key*', ['**_key*']],
  ['pin', ['pin']],
])('the nested forms of %s are %j', (pattern, forms) => {
  expect(nestedForms(pattern)).toEqual(forms);
});

test.each(['', 'shop', 'shop/prod'])('in the policy of "%s", nested forms match what a shallow pattern does, in any folder', (path) => {
  for (const pattern of textsOf('ab*').filter(isShallow)) {
    const forms = nestedForms(pattern);
    expect(forms.filter(isShallow)).toEqual([]);
    const keys = textsOf('ab').filter((key) => restricts(path, [pattern], key));
    const missed = keys.flatMap((key) => [key, `x/${key}`, `x/y/${key}`]).filter((key) => !restricts(path, forms, key));
    expect(missed, pattern).toEqual([]);
  }
});

test('the restriction for a key matches it, and is accepted', () => {
  for (const key of textsOf('a*!/')) {
    const pattern = restrictionFor(key);
    expect([restricts('shop', [pattern], key), isShallow(pattern), pattern.startsWith('!')], key).toEqual([true, false, false]);
  }
});
