import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Entry, EntryType } from '../../../lib/contract/model.ts';
import { MASK } from '../../policies/secret-masking.tsx';
import { textOfDraft } from './text-draft.ts';
import { editsOfText, toBlocks } from './text-mode.ts';

const toText = (...args: Parameters<typeof toBlocks>): string => textOfDraft(toBlocks(...args), null);

function entry(key: string, value: string, type: EntryType = 'text'): Entry {
  return { namespace: 'n', key, value, type, revision: 1, version: '2:1', createdAt: '', updatedAt: '', updatedBy: '', message: '' };
}

const entries = [entry('old', 'x'), entry('password', 'hunter2'), entry('pool', '5', 'number'), entry('zip', '007')];
const original = toText(entries, ({ key }) => key === 'password');

test('edits only changed lines, keeps types, and leaves masked secrets and concurrent additions alone', async () => {
  expect(original).toBe(`old: x\npassword: ${MASK}\npool: 5\nzip: 007\n`);
  const edits = await editsOfText('n', original, `password: ${MASK}\npool: 6\nzip: 8\non: true\n`, [...entries, entry('theirs', 'x')]);
  expect(edits.map(({ key, after }) => [key, after])).toEqual([
    ['pool', { value: '6', type: 'number' }],
    ['zip', { value: '8', type: 'text' }],
    ['on', { value: 'true', type: 'boolean' }],
    ['old', null],
  ]);
});

test('a yaml entry becomes text if YAML would lose a part of its new value', async () => {
  const scalars = [entry('colour', '000000', 'yaml'), entry('debug', 'no', 'yaml')];
  const edits = await editsOfText(
    'n',
    toText(scalars, () => false),
    'colour: "#ff0000"\ndebug: yes\n',
    scalars,
  );
  expect(edits.map(({ after }) => after)).toEqual([
    { value: '#ff0000', type: 'text' },
    { value: 'yes', type: 'yaml' },
  ]);
});

test.each(['pool: 5O', 'colour: #fff', 'title: No #1', 'a: {"b": 1}', 'a: !x y', 'a: &x', 'old: y', `renamed: ${MASK}`, '/bad: 1'])(
  'refuses %s, and names the line',
  async (line) => {
    await expect(editsOfText('n', original, `old: x\n${line}\n`, entries)).rejects.toThrow(/^Line 2: /);
  },
);

test('reads back every value that it writes', async () => {
  const value = fc.string({ unit: fc.constantFrom('a', '1', ' ', '\n', '\r', '\t', '#', ':', '"', "'", '-', '{', '\\', '|', '~', '𝄞') });
  await fc.assert(
    fc.asyncProperty(value, value, async (a, b) => {
      const edits = await editsOfText(
        'n',
        '',
        toText([entry('a', a), entry('b', b)], () => false),
        [],
      );
      expect(edits.map(({ after }) => after?.value)).toEqual([a, b]);
    }),
    { seed: 1, numRuns: 500 },
  );
});
