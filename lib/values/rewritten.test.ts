/** A document gives the same entries in each form that tools such as yq and SOPS write for the same data. */
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { modelSeeds } from '../../testing/harness/seeds.ts';
import { Random } from '../../testing/sim/random.ts';
import { parseDocument } from './documents.ts';
import { yamlViolation } from './yaml.ts';
import { instancesOf } from './schema/instances.ts';
import type { Shape } from './shape.ts';
import { jsonOf } from './structured/json.ts';
import { writeStructured } from './structured/structured.ts';

const SHAPES: readonly Shape[] = [{}, { separator: '/' }, { separator: '/', lists: 'index' }, { springProfiles: ['prod'] }];

async function entriesOf(text: string, shape: Shape) {
  const parsed = await parseDocument('yaml', text, shape);
  if (parsed.kind === 'error') throw new Error(`${parsed.message}\n${text}`);
  return parsed.entries;
}

/** Writes maps that merge earlier ones. `§` stands where yq writes its tag. */
function drawDocument(random: Random): string {
  const anchors: string[] = [];
  const drawMap = (indent: string): string => {
    const items = ['a', 'b', 'c'].filter(() => random.chance(0.6)).map((name) => () => `${name}:${drawValue(`${indent}  `)}`);
    const sources = anchors.filter(() => random.chance(0.4)).map((name) => `*${name}`);
    const source = sources.length === 1 ? sources[0] : sources.length > 1 ? `[${sources.join(', ')}]` : '{m: 1}';
    items.splice(random.pick([0, 1, 3]), 0, () => `§<<: ${source}`);
    return items.map((item) => item()).join(`\n${indent}`);
  };
  const drawValue = (indent: string): string => {
    if (indent.length > 4 || random.chance(0.5)) return ` ${random.pick(['1', 'x', '§<<', '"!!merge <<"', '{§<<: {n: 2}, a: 3}'])}`;
    if (random.chance(0.3)) return `\n${indent}- ${drawMap(`${indent}  `)}`;
    const content = drawMap(indent);
    anchors.push(`m${anchors.length}`);
    return ` &${anchors.at(-1)}\n${indent}${content}`;
  };
  return `${drawMap('')}\n`;
}

test.each(modelSeeds(3, 10))('merge keys give the data of the library, with or without their tag: seed %i', async (seed) => {
  const random = new Random(seed, 'merge');
  for (let round = 0; round < 8; round += 1) {
    const document = drawDocument(random);
    const [plain, tagged] = [document.replaceAll('§', ''), document.replaceAll('§', '!!merge ')];
    for (const shape of SHAPES) expect(await entriesOf(tagged, shape), tagged).toEqual(await entriesOf(plain, shape));
    const members = (await entriesOf(tagged, {})).map((entry) => [entry.key, JSON.parse(jsonOf({ kind: 'entry', entry })) as unknown]);
    expect(Object.fromEntries(members), tagged).toEqual(parse(plain, { merge: true, maxAliasCount: -1 }));
  }
});

test.each([
  ['d: &d {a: 1}\ndb: {!<tag:yaml.org,2002:merge> <<: *d}', 'd: {a: 1}\ndb: {a: 1}'],
  ['%YAML 1.1\n---\nd: &d {a: 1}\ndb: {<<: *d}', 'd: {a: 1}\ndb: {a: 1}'],
  ['db: {!!str <<: {a: 1}}', 'db: {"<<": {a: 1}}'],
  ['db: !!map {a: !!seq [1]}', 'db: {a: [1]}'],
  ['a: !!int "5"\nb: !!float 1.5\nc: !!bool "true"\nd: !!null null', 'a: 5\nb: 1.5\nc: true\nd: null'],
  ['a: !!float 1\nb: !!float "-2"\nc: !!float 1.5\nd: !!bool yes\ne: !!bool "Off"', 'a: 1.0\nb: -2.0\nc: 1.5\nd: true\ne: false'],
  ['a: !!int 1_000\nb: !!float 1:30.5\nc: !!int 0644\nd: !!timestamp 2026-01-01', 'a: 1_000\nb: 1:30.5\nc: 0644\nd: 2026-01-01'],
  ['a: ! 12\nb: !!null ""\nc: !!str', 'a: "12"\nb:\nc: ""'],
])('%j is flattened as %j', async (one, other) => {
  const [found, expected] = await Promise.all(
    [one, other].map(async (text) =>
      (await entriesOf(text, { separator: '/', lists: 'index' })).map(({ key, type, value }) => [key, type, value]),
    ),
  );
  expect(found).toEqual(expected);
});

test('a stored value with tagged merge keys is validated and exported with the merged data', () => {
  const value = '!!merge <<: {a: 1}\n!!merge <<: {b: 2}\n';
  expect(instancesOf('yaml', value)[0]?.data).toEqual({ a: 1, b: 2 });
  expect(jsonOf({ kind: 'entry', entry: { key: 'db', type: 'yaml', value } })).toBe('{"a":1,"b":2}');
});

test.each(['!!int abc', '!!int 1.5', '!!float yes', '!!bool 1', '!!null x', '!!map x', '!!seq {a: 1}', '!!str [a]'])(
  '%s is refused, because it contradicts its tag',
  async (value) => {
    expect(await entriesOf(`a: ${value}`, {})).toMatchObject([{ line: 1, fault: expect.stringContaining('its tag') as string }]);
  },
);

test('standard tags within a value count for schemas and for JSON', () => {
  const value = 'rate: !!float 1\nopen: !!bool yes\n';
  expect(instancesOf('yaml', value)[0]?.data).toEqual({ rate: 1, open: true });
  expect(jsonOf({ kind: 'entry', entry: { key: 'k', type: 'yaml', value } })).toBe('{"rate":1,"open":true}');
});

test('a name that loses its YAML type by becoming a key gets one note, and so does a tag', async () => {
  const text = 'pages: {404: a, "500": b}\non: {x: 1, z: 2}\nday: 2026-01-01\nlogo: !!binary aGk=\n';
  const noted = (await entriesOf(text, { separator: '/' })).filter(({ note }) => note !== undefined);
  expect(noted.map(({ key }) => key)).toEqual(['pages/404', 'on/x', 'logo']);
});

test('keys that would name one entry are refused', async () => {
  await expect(entriesOf('a:\n  1: x\n  "1": y\n', { separator: '/' })).rejects.toThrow('line 3, column 3: the key "1" occurs twice');
});

test('a no-break space after a colon, which turns a map into text, gets a note', async () => {
  const entries = await entriesOf('a:\n  b:\u00a030\nc: "b:\u00a030"\n', {});
  expect(entries.map(({ note }) => note)).toEqual([expect.stringContaining('no-break space'), undefined]);
});

test('a manifest with an invalid merge is refused, and not read as a plain map', async () => {
  const text = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n  <<:\n  a: b\n';
  expect(await parseDocument('yaml', text, {})).toMatchObject({
    kind: 'error',
    message: expect.stringContaining('"<<" needs a map') as string,
  });
});

const FAULTY_MERGES = [
  ['{<<: *a, <<: *b}', 'as in <<: [*a, *b]', { x: 1 }],
  ['{!!merge <<: *b, !!merge <<: *a}', 'occurs twice', { x: 2 }],
  ['{<<: a}', 'write <<: *name', { '<<': 'a' }],
  ['{<<: "*a"}', 'without quotes', { '<<': '*a' }],
  ['{<<: }', 'needs a map', { '<<': null }],
  ['{<<: [*a, 5]}', 'needs a map', { '<<': [{ x: 1 }, 5] }],
  ['{<<: [[*a]]}', 'needs a map', { '<<': [[{ x: 1 }]] }],
  ['{<<: !include common.yaml}', 'store the whole file as text', { '<<': 'common.yaml' }],
  ['{<<: !include {file: f}}', 'cannot follow a tag', { '<<': { file: 'f' } }],
] as const;
const withMerge = (map: string): string => `a: &a {x: 1}\nb: &b {x: 2}\ndb: ${map}\n`;

test.each([...FAULTY_MERGES, ['&c {d: {<<: *c}}', 'contains it', null] as const])(
  'the merge %s is refused with its line, in a document and in a value',
  async (map, advice) => {
    for (const shape of SHAPES) {
      await expect(entriesOf(withMerge(map), shape)).rejects.toThrow(/^line 3, /);
      await expect(entriesOf(withMerge(map), shape)).rejects.toThrow(advice);
    }
    expect(yamlViolation(withMerge(map))).toMatchObject({ line: 3, detail: expect.stringContaining(advice) as string });
  },
);

test.each(FAULTY_MERGES)('a stored value with the merge %s is still read and exported', (map, _, data) => {
  const value = withMerge(map);
  expect(instancesOf('yaml', value)[0]?.data).toHaveProperty('db', data);
  expect(writeStructured('yaml', [{ key: 'k', type: 'yaml', value }], {})).toContain(`\n  db: ${map}\n`);
});

test.each(modelSeeds(3, 10))('a spoilt merge is refused wherever it is: seed %i', async (seed) => {
  const random = new Random(seed, 'spoilt');
  for (let round = 0; round < 8; round += 1) {
    const lines = drawDocument(random)
      .replaceAll('§', random.pick(['', '!!merge ']))
      .split('\n');
    const at = random.pick([...lines.keys()].filter((one) => /^[ -]*(?:!!merge )?<<:/.test(lines[one] ?? '')));
    const line = lines[at] ?? '';
    const isRepeated = random.chance(0.5);
    lines[at] = isRepeated
      ? `${line}\n${line.replace('- ', '  ')}`
      : line.replace(/<<: .*/, `<<: ${random.pick(['m0', '"*m0"', '[1]', ''])}`);
    await expect(entriesOf(lines.join('\n'), random.pick(SHAPES))).rejects.toThrow(`line ${at + (isRepeated ? 2 : 1)}, `);
  }
});

test('merges of merges take no exponential time', async () => {
  const lines = Array.from({ length: 60 }, (_, at) => `k${at + 1}: &k${at + 1} {<<: [*k${at}, *k${at}]}`);
  expect(await entriesOf(['k0: &k0 {a: 1}', ...lines].join('\n'), { separator: '/' })).toHaveLength(61);
});
