import { expect, test, vi } from 'vitest';
import { tuneV8 } from './v8-tuning.ts';
import { NODES } from '../../scripts/nodes.mjs';

test('V8 flags are set only on the versions of Node.js that are tested', () => {
  vi.spyOn(process, 'once').mockReturnThis();
  const tuned = Array.from({ length: 20 }, (_, at) => String(18 + at)).filter((major) => {
    const setFlags = vi.fn<(flags: string) => void>();
    tuneV8(`${major}.1.0`, setFlags);
    return setFlags.mock.calls.length > 0;
  });
  expect(tuned).toEqual(Object.keys(NODES));
});

test.each([
  ['--enable-source-maps', true],
  ['--max-semi-space-size=32', false],
  ['--expose-gc --max_semi_space_size=2', false],
  ['--min-semi-space-size=16', false],
])('with the flags %s, the young generation is bounded: %s', (userFlags, isBounded) => {
  vi.spyOn(process, 'once').mockReturnThis();
  const flags: string[] = [];
  tuneV8('24.1.0', (flag) => void flags.push(flag), userFlags);
  expect(flags.includes('--max-semi-space-size=8')).toBe(isBounded);
});
