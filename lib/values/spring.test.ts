import { expect, test } from 'vitest';
import { type ImportFormat, parseDocument } from './documents.ts';

/** Returns `key=value` of each entry and the notes, or the error. */
async function read(format: ImportFormat, text: string, profiles: string): Promise<readonly string[] | string> {
  const parsed = await parseDocument(format, text, { springProfiles: profiles.split(',') });
  if (parsed.kind === 'error') return parsed.message;
  return [...parsed.entries.map(({ key, value }) => `${key}=${value}`), ...(parsed.notes ?? []).map((note) => note.text)];
}

const onProfile = (expression: string): string => `a=0\n#---\nspring.config.activate.on-profile=${expression}\na=1\n`;

test.each([
  ['prod', 'prod', 1],
  ['dev, prod', 'prod', 1],
  ['!prod', 'prod', 0],
  ['!prod', 'default', 1],
  ['prod & eu', 'prod', 0],
  ['prod & (eu | us)', 'prod,us', 1],
  ['prod & !(eu | us)', 'prod,us', 0],
])('a document on the profile %j with %s active gives %i', async (expression, active, value) => {
  expect(await read('properties', onProfile(expression), active)).toEqual([`a=${value}`]);
});

test.each(['a & b | c', '(a', 'a b', '&', `${'('.repeat(600)}a${')'.repeat(600)}`])(
  'an invalid expression is refused: %.9s',
  async (expression) => {
    expect(await read('properties', onProfile(expression), 'a')).toMatch(/^line 3 is no profile expression/);
  },
);

test('groups and included profiles are active too', async () => {
  const on = (name: string): string => `---\nspring.config.activate.on-profile: [${name}]\n${name}: 1\n`;
  const text = `spring.profiles:\n  include: base\n  group: {prod: [db], db: pool}\n${['base', 'pool', 'dev'].map(on).join('')}`;
  expect((await read('yaml', text, 'prod')).slice(3)).toEqual(['base=1', 'pool=1']);
});

test('a later document replaces whole lists, and names in any spelling', async () => {
  const text = 'a: {hosts: [x, y], max-size: 1, ports: [1], kept: 1}\n---\na.hosts: [z]\na: {maxSize: 2, ports: "2,3"}\n';
  expect(await read('yaml', text, 'default')).toEqual(['a.kept=1', 'a.hosts[0]=z', 'a.maxSize=2', 'a.ports=2,3']);
});

test('an empty list and null are the empty text, and an empty map sets nothing', async () => {
  const text = 'hosts: [x, y]\nkept: 1\n---\nhosts: &none [ ]\nports: *none\nkept: {}\na: {b: {}, c: null, d: "[]"}\n';
  expect(await read('yaml', text, 'default')).toEqual(['kept=1', 'hosts=', 'ports=', 'a.c=', 'a.d=[]']);
});

test('a document for a cloud platform and an unknown profile get notes', async () => {
  expect(await read('yaml', 'a: 1\n---\nspring.config.activate.on-cloud-platform: kubernetes\na: 2\n', 'prd')).toEqual([
    'a=1',
    'no document names the profile prd',
    expect.stringContaining('cloud platform'),
  ]);
});

test('several documents are refused without backtracking over empty lines', async () => {
  const parsed = await parseDocument('properties', `a=1${'\n'.repeat(500_000)}#---\nb=1`);
  expect(parsed.kind === 'error' && parsed.message).toContain('2 documents');
});
