import { expect, test } from 'vitest';
import { maskSpans, spansOf } from './texts.ts';

const PIECES = ['a', 'b', '"', '\\', '\n', 'é', '𝄞'];

test('masking equals a plain replacement, in columns and in JSON, and can be repeated', () => {
  let seed = 1;
  const draw = (length: number): string =>
    Array.from({ length }, () => {
      seed = (seed * 48_271) % 2_147_483_647;
      return PIECES[seed % PIECES.length];
    }).join('');
  for (let round = 0; round < 500; round += 1) {
    const [needle, title, text] = [draw(1 + (round % 3)), draw(30), draw(30)];
    const replaced = (one: string): string => one.replaceAll(needle, '█'.repeat(needle.length));
    expect(maskSpans('revisions', title, spansOf('revisions', title, needle), needle.length)).toBe(replaced(title));
    const head = JSON.stringify({ namespace: needle, title, rollout: { cause: { text } } });
    const spans = spansOf('change_requests', head, needle);
    const once = maskSpans('change_requests', head, spans, needle.length);
    expect(JSON.parse(once)).toEqual({ namespace: needle, title: replaced(title), rollout: { cause: { text: replaced(text) } } });
    expect(maskSpans('change_requests', once, spans, needle.length)).toBe(once);
  }
});
