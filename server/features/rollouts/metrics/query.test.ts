import { expect, test } from 'vitest';
import { expandQuery } from './query.ts';

/** Reads the string as Prometheus does, and anchors it. */
function matcher(quote: string, placeholder: string, instances: string[], others: string[]): RegExp {
  const [, literal = '', rest] = expandQuery(`up{pod=~${quote}${placeholder}${quote}}`, { instances, others })!.split(quote);
  expect(rest).toBe('}');
  const pattern = quote === '`' ? literal : (JSON.parse(`"${literal}"`) as string);
  return new RegExp(`^(?:${pattern.replaceAll('\\x{', '\\u{')})$`, 'u');
}

test.each(['"', "'", '`'])('in %s quotes, each placeholder matches exactly its names', (quote) => {
  const pieces = ['a', 'b', '.', '*', '|', '(', ')', '[', '\\', '"', "'", '`', '$others', '$&', '#', '\n', 'é', '𝄞', '-', ':'];
  let seed = 1;
  const piece = () => pieces[(seed = (seed * 48_271) % 2_147_483_647) % pieces.length];
  for (let round = 0; round < 300; round++) {
    const names = [...new Set(Array.from({ length: 12 }, (_, at) => Array.from({ length: 1 + (at % 3) }, piece).join('')))];
    const fleet = { $instances: names.slice(0, round % 4), $others: names.slice(4, 4 + (round % 3)) };
    for (const [placeholder, expected] of Object.entries(fleet)) {
      const pattern = matcher(quote, placeholder, fleet.$instances, fleet.$others);
      expect(['', ...names].filter((name) => pattern.test(name))).toEqual(expected);
    }
  }
});

test('a default name also matches its host, which is then none of the others', () => {
  expect(expandQuery('# it\'s $others\n"$instances:80" "$others"', { instances: ['a/1'], others: ['a/2', 'b/3'] })).toBe(
    '# it\'s $others\n"(?:a/1|a):80" "(?:a/2|b/3|b)"',
  );
});

test('10,000 pods fit twice, and a longer query is refused', () => {
  const instances = Array.from({ length: 10_000 }, (_, at) => `web-7d9c5b6f4-${at}/1`);
  expect(expandQuery('"$instances"'.repeat(2), { instances, others: [] })).toContain('web-7d9c5b6f4-9999');
  expect(expandQuery('"$instances"'.repeat(150), { instances, others: [] })).toBeNull();
});
