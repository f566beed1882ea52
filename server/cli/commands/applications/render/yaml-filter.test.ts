/** A program reads from a template what it read from the imported file. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { Liquid } from 'liquidjs';
import { afterAll, expect, test } from 'vitest';
import { parseDocument } from '../../../../../lib/values/documents.ts';
import { writeStructured } from '../../../../../lib/values/structured/structured.ts';
import { typedPyYaml } from '../../../../../lib/values/testing/parsers.ts';
import type { Setting } from '../subscription/settings.ts';
import { renderTemplate, templateData } from './templates.ts';

const folder = mkdtempSync(join(tmpdir(), 'confman-yaml-'));
afterAll(() => rmSync(folder, { recursive: true }));

function render(template: string, settings: readonly Setting[], readKeys?: Set<string>): string {
  writeFileSync(join(folder, 't'), template);
  const entries = new Map(settings.map((one) => [one.key, one]));
  return renderTemplate(join(folder, 't'), templateData([{ namespace: 'app', token: null, entries }], readKeys));
}

const yaml = (key: string, value: string): Setting => ({ key, type: 'yaml', value });

const WORDS = 'no On y "no" ~ 0644 09 0o7 0x1F 0b1 1_000 12:30 1:2.5 1.10 1e3 1.0e+3 .inf 12345678901234567890 2026-03-01 "2026-03-01" é';
const scalar = fc.constantFrom(
  ...WORDS.split(' '),
  '2026-03-01 10:00:00',
  '!!float 1',
  '!!bool yes',
  '!!str 1',
  '!!binary aGk=',
  '"a &b *c\\n\\n"',
  '*m',
  '*s',
  '{<<: *m, 404: no}',
  // Python prints a set with a string in an order that differs between processes.
  '!!set {010, 1}',
  '!!omap [a: no]',
  '{}',
);
const name = fc.constantFrom('404', 'no', '"on"', '1.5', '~', '2026-03-01', 'k');
const value = fc.oneof(
  { weight: 3, arbitrary: scalar },
  fc.tuple(name, scalar).map(([key, inner]) => `{${key}: ${inner}}`),
  fc.tuple(name, scalar).map(([key, inner]) => `\n    # why\n    ${key}: ${inner} # &so\n    z: &z [off]\n    zz: *z`),
  scalar.map((item) => `\n  - ${item}\n  - k: ${item}`),
  fc.constantFrom('|\n    a &b\n\n    *c', '|+\n    a\n', '>-\n    a\n    b', '|2\n      a'),
);

const TEMPLATES = [
  '{{ config | yaml }}\n\n',
  '{% for entry in entries %}{{ entry.key }}:\n  {{ entry.data | yaml: 2 }}\n\n{% endfor %}',
  '{% for entry in entries %}{{ entry.key }}:\n{% for pair in entry.data %}  {{ pair[0] }}:\n    {{ pair[1] | yaml: 4 }}\n\n{% endfor %}{% endfor %}',
];

test.runIf(typedPyYaml.isInstalled)(
  'PyYAML reads the same from an imported file, its export, and templates of all or of parts',
  async () => {
    const files = fc
      .sample(fc.tuple(value, value, value), { seed: 7, numRuns: 80 })
      // PyYAML refuses an anchor that occurs twice.
      .filter((values) => values.filter((one) => one.includes('&z')).length < 2)
      .map(([a, b, c]) => `base:\n  m: &m {p: yes, q: 010}\n  s: &s 12:30\nweb:\n  a: ${a}\n  b: ${b}\nworker:\n  <<: *m\n  c: ${c}\n`);
    const expected = typedPyYaml.read(files);
    expect(files.filter((_, at) => expected[at] === null)).toEqual([]);
    const written: string[][] = [];
    for (const file of files) {
      const parsed = await parseDocument('yaml', file);
      const entries = parsed.kind === 'error' ? [] : parsed.entries;
      if (!file.includes('|+')) expect(render('{{ config | yaml }}\n', entries)).toBe(writeStructured('yaml', entries, {}));
      written.push([writeStructured('yaml', entries, {}), ...TEMPLATES.map((template) => render(template, entries))]);
    }
    const readings = typedPyYaml.read(written.flat());
    for (const [at, texts] of written.entries())
      for (const [form, text] of texts.entries()) expect(readings[at * texts.length + form], `${files[at]}\n${text}`).toEqual(expected[at]);
  },
);

test.each([
  ['{{ config.k | yaml }}', '# licence\n---\ndebug: no\n...\n', 'debug: no'],
  ['{{ config | yaml }}', '\ufeff# licence\r\n---\r\ndebug: no\r\n404: a\r\n', 'k:\n  debug: no\n  404: a'],
  ['{{ config.k | yaml }}\nmore: 1', '{debug: no, l: [1]}', 'debug: no\nl:\n  - 1\nmore: 1'],
  ["{{ config.k | where: 'debug', 'no' | yaml }}", '- {debug: no, 1: a}\n- {debug: yes}\n', '- debug: no\n  1: a'],
  ["{{ config.k | map: 'at' | yaml }}", '- at: 12:30\n- at: "12:30"\n', '- 12:30\n- "12:30"'],
  ['{{ config.k.a | yaml }} {{ config.k.a | downcase | yaml }} {{ config.k.a }}', 'a: NO', 'NO "no" NO'],
  ['{{ config.k.a | yaml }} {{ config.k.a }}', 'a: !secret db', '!secret db db'],
  ['{{ config.k.b | yaml }}', 'a: &a 1\nb:\n  ? [x]\n  : *a\n', '?\n  - x\n: &a 1'],
  ['{{ config.k | json }} {{ config.k | yaml }}', '<<: !include a.yaml\n', '{"<<":"a.yaml"} <<: !include a.yaml'],
  ['{{ config.k.x }} {{ config.k | yaml }}', '<<: {x: 1}\n<<: {x: 2}\n', '1 <<: {x: 1}\n<<: {x: 2}'],
])('%j writes %j', (template, stored, expected) => {
  expect(render(template, [yaml('k', stored)])).toBe(expected);
});

test.each(['no', 'n', '0644', '12:30', '2026-03-01', ':info', '.5', '1e3'])('%s keeps its quotes, or stays without them', async (word) => {
  const file = `a: ${word}\nb: "${word}"`;
  const parsed = await parseDocument('yaml', file);
  expect(render('{{ config | yaml }}', parsed.kind === 'error' ? [] : parsed.entries)).toBe(file);
});

test.each([
  ['no', 'off off off is-false'],
  ['Off', 'off off off is-false'],
  ['yes', 'on on on is-true'],
  ['"no"', 'on on on '],
  ['!secret no', 'on on on '],
])('in conditions, %s gives %j', (word, expected) => {
  const tests = ['config.k', 'config.map.k', 'config.map.k and true'].map((one) => `{% if ${one} %}on{% else %}off{% endif %} `);
  const template = `${tests.join('')}{% if config.k == false %}is-false{% endif %}{% if true == config.k %}is-true{% endif %}`;
  expect(render(template, [yaml('k', word), yaml('map', `k: ${word}\n`)])).toBe(expected);
});

test('a case takes a bare no as false, or as its text', () => {
  const cases = ['false', "'no'", 'true'].map((branch) => `{% case config.k %}{% when ${branch} %}1{% else %}0{% endcase %}`);
  expect(render(cases.join(''), [yaml('k', 'no')])).toBe('110');
});

test('digits that are kept as written have the size of their text', () => {
  expect(render('{{ config.k | size }} {{ config.k.size }} {{ config.k | slice: 0, 2 }}', [yaml('k', '01234')])).toBe('5 5 01');
});

test('the filters that select take a bare no as false', () => {
  const hosts = yaml('k', '- {name: a, up: yes}\n- {name: b, up: no}\n');
  const template =
    "{{ config.k | where: 'up' | map: 'name' }} {{ config.k | where: 'up', false | map: 'name' }} {{ config.k | reject_exp: 'h', 'h.up' | map: 'name' }}";
  expect(render(template, [hosts])).toBe('["a"] ["b"] ["b"]');
});

test('JSON is written so that parsers of YAML 1.1 read the same data', () => {
  const settings: readonly Setting[] = [{ key: 'k', type: 'json', value: '{"no": [1e3, 2.5E-7, "\\ud83d\\ude00\u2028", {"a": {}}]}' }];
  const text = '"no":\n  - 1.0e+3\n  - 2.5E-7\n  - "😀\\u2028"\n  - a: {}';
  expect(render('{{ config.k | yaml }}', settings)).toBe(text);
  expect(render('{{ config | yaml }}', settings)).toBe(`k:\n  ${text.replaceAll('\n', '\n  ')}`);
});

test('a template that writes the whole config depends on every key', () => {
  const readKeys = new Set<string>();
  render('{{ config | yaml }}', [yaml('k', 'a: 1')], readKeys);
  expect(readKeys).toContain('*');
});

test('apart from its truth, a bare no is ordinary text for every filter and tag', () => {
  const filters = Object.keys(new Liquid().filters).filter((filter) => !/^(?:sample|jsonify|inspect|\w+_exp)$/.test(filter));
  const templates = [
    ...filters.flatMap((filter) =>
      [`v | ${filter}`, `v | ${filter}: 1`, `l | ${filter}`, `'x no' | ${filter}: v`, `m | ${filter}: 'a', v`].map((use) => `{{ ${use} }}`),
    ),
    '{{ v.size }} {{ v[0] }} {{ l | jsonify }} {{ v | sh }} {{ l }} {{ config.k[v] }}{% echo v %}{% cycle v %}{% capture c %}{{ v }}{% endcapture %}{{ c }}',
    ...["v == 'no'", "'no' == v", "v contains 'o'", "l contains 'no'", 'l contains v', "v > 'a'", 'v == blank', 'v == empty'].map(
      (condition) => `{% if ${condition} %}1{% endif %}`,
    ),
    "{% case v %}{% when 'no' %}1{% endcase %}{% for one in v %}{{ one }}{% endfor %}",
  ];
  const outcomes = (word: string): readonly string[] =>
    templates.map((template) => {
      const stored = `v: ${word}\nl: [${word}, b, ${word}]\nm: [{a: ${word}}, {a: b}]\n"no": 1\n`;
      try {
        return `${template} ${render(`{% assign v = config.k.v %}{% assign l = config.k.l %}{% assign m = config.k.m %}${template}`, [yaml('k', stored)])}`;
      } catch {
        return `${template} fails`;
      }
    });
  expect(outcomes('no')).toEqual(outcomes('"no"'));
});
