import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { execFileSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { dataOf, toJson, toYaml } from './data.ts';
import { renderTemplate, templateData } from './templates.ts';
import type { Setting } from '../subscription/settings.ts';
import { jsonData } from '../../../../../lib/values/json-data.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'confman-template-'));
});
afterEach(() => {
  rmSync(folder, { recursive: true, force: true });
});

const settings: readonly Setting[] = [
  { key: 'db/pool', type: 'json', value: '{"max": 40, "id": 12345678901234567890, "ratio": 1.10, "hosts": ["a", "b"], "note": "1.10"}' },
  { key: 'logging', type: 'yaml', value: 'level: info\nmode: 0644\nzip: 01234\nroot: &r {a: 1}\nother: {<<: *r, b: 2}\n' },
  { key: 'name', type: 'text', value: 'it\'s $HOME `x` \\ \n"end"' },
  { key: 'port', type: 'number', value: '8080' },
  { key: 'price', type: 'number', value: '1.50' },
  { key: 'on', type: 'boolean', value: 'false' },
];
const data = templateData([{ namespace: 'app', token: null, entries: new Map(settings.map((one) => [one.key, one])) }]);

function render(text: string, name = 't.liquid'): string {
  writeFileSync(join(folder, name), text);
  return renderTemplate(join(folder, name), data);
}

describe('templates', () => {
  test.each([
    ["{{ config['db/pool'].max }} {{ config.port }} {{ config.price }} {{ config.on }}", '40 8080 1.50 false'],
    [
      "{{ config['db/pool'].id }} {{ config['db/pool'].ratio }} {{ config.logging.mode }} {{ config.logging.zip }}",
      '12345678901234567890 1.10 0644 01234',
    ],
    ["{% if config['db/pool'].ratio > 1 and config.price < 2 and config.port == 8080 %}yes{% endif %}", 'yes'],
    ["{{ config['db/pool'].hosts | join: ',' }} {{ config['db/pool'].hosts }}", 'a,b ["a","b"]'],
    ["{{ config['db/pool'] | json }}", '{"max":40,"id":12345678901234567890,"ratio":1.10,"hosts":["a","b"],"note":"1.10"}'],
    ['{{ config.on | default: true }} {{ config.port | default: 1 }} {{ "" | default: 2 }}', 'false 8080 2'],
    ["{{ config['absent'] | default: 'x' }}{% if config.absent %}no{% endif %}", 'x'],
    ['{% for entry in entries %}{{ entry.key }} {% endfor %}', 'db/pool logging name on port price '],
    ['{{ config.logging.other.a }}', '1'],
    ['{{ config.logging | yaml: 2 }}', 'level: info\n  mode: 0644\n  zip: 01234\n  root: &r {a: 1}\n  other: {<<: *r, b: 2}'],
  ])('renders %j', (template, expected) => {
    expect(render(template)).toBe(expected);
  });

  test.each([
    ['false', false],
    ['False', false],
    ['false\n', false],
    ['true', true],
    ['falsehood', true],
    ['', true],
  ])('takes the text %j as %s in every condition, and leaves its value', (value, expected) => {
    const flag = templateData([{ namespace: 'app', token: null, entries: new Map([['f', { key: 'f', type: 'text', value }]]) }]);
    const rendered = (text: string): string => {
      writeFileSync(join(folder, 't'), text);
      return renderTemplate(join(folder, 't'), flag);
    };
    const tested = (condition: string): string => `{% if ${condition} %}true{% else %}false{% endif %}`;
    for (const text of [
      tested('config.f'),
      tested('config.f and true'),
      tested('config.absent or config.f'),
      tested('config.absent | default: config.f'),
      '{% if not config.f %}false{% else %}true{% endif %}',
      '{% if false %}{% elsif config.f %}true{% else %}false{% endif %}',
      '{% unless config.f %}false{% else %}true{% endunless %}',
      '{% unless true %}{% elsif config.f %}true{% else %}false{% endunless %}',
      '{% liquid\nassign on = config.f\nif on\necho true\nelse\necho false\nendif %}',
      "{{ entries | has: 'data' }}",
      "{{ entries | has_exp: 'entry', 'entry.data' }}",
      `{% assign on = entries | where: 'data' %}${tested('on.size == 1')}`,
      `{% assign off = entries | reject_exp: 'entry', 'entry.data | strip' %}${tested('off.size == 0')}`,
    ])
      expect(rendered(text), text).toBe(String(expected));
    expect(rendered('{{ config.f }}')).toBe(value);
    for (const text of [
      tested('config.f != nil'),
      tested(`config.f == "${value}"`),
      `{% case config.f %}{% when "${value}" %}true{% endcase %}`,
      `{{ entries | has: 'data', "${value}" }}`,
    ])
      expect(rendered(text), text).toBe('true');
  });

  test('treats a missing key as an error in assign and case, and when it is named size', () => {
    writeFileSync(join(folder, 'size.liquid'), '{{ pool.size }}');
    for (const text of [
      '{% assign p = config.nope %}',
      '{% case config.nope %}{% else %}x{% endcase %}',
      '{{ config.logging.size }}',
      '{{ config.size }}',
      "{% render 'size.liquid', pool: config.logging %}",
    ])
      expect(() => render(text), text).toThrow('undefined variable');
    expect(
      render("{% assign p = config.logging.size | default: 20 %}{{ p }} {{ config['db/pool'].hosts.size }} {{ config.logging | size }}"),
    ).toBe('20 2 5');
  });

  test('prints numbers and objects in filters as they were written', () => {
    const entries = new Map<string, Setting>([['list', { key: 'list', type: 'json', value: '[0.5,1.0,{"a":1}]' }]]);
    writeFileSync(join(folder, 't'), "{{ config.list | join: ',' }} {{ 'x' | append: config.list[2] }}");
    expect(renderTemplate(join(folder, 't'), templateData([{ namespace: 'app', token: null, entries }]))).toBe('0.5,1.0,{"a":1} x{"a":1}');
  });

  test('quotes for a shell what is text', () => {
    expect(execFileSync('/bin/sh', ['-c', render('printf %s {{ config.name | sh }}')], { encoding: 'utf8' })).toBe(settings[2]?.value);
  });

  test.each([
    ['a\n{{ config.absent }}', /undefined variable: config\.absent, file:.*t\.liquid, line:2/],
    ["a\n{% include 'part.liquid' %}", /undefined variable: config\.gone, file:.*part\.liquid, line:3/],
    ["{{ config['db/pool'].maxx }}", /undefined variable: (?!.*an entry is read)/],
    ['{{ DB_POOL }}', /undefined variable: DB_POOL, .*; an entry is read as config\['KEY'\]$/],
    ['{{ db.pool }}', /undefined variable: db, .*; an entry is read as config\['KEY'\]$/],
    ['{{ config.constructor }}', /undefined variable/],
    ['{{ process.env }}', /undefined variable/],
    ['{{ config.port | nope }}', /nope.*line:1/],
    ['{% for i in (1..100000000) %}x{% endfor %}', /limit/],
    ["{% include '../secret' %}", /ENOENT/],
    ["{% include 'link' %}", /ENOENT/],
    ["{% include '/etc/hostname' %}", /ENOENT/],
    ["{% include 'yaml' %}", /ENOENT/],
  ])('refuses %j', (template, message) => {
    writeFileSync(join(folder, 'secret'), 'secret');
    mkdirSync(join(folder, 'in'));
    writeFileSync(join(folder, 'in', 'part.liquid'), '\n\n{{ config.gone }}');
    symlinkSync(join(folder, 'secret'), join(folder, 'in', 'link'));
    expect(() => render(template, 'in/t.liquid')).toThrow(message);
  });

  test('leaves out byte order marks, which some editors write', () => {
    writeFileSync(join(folder, 'part.liquid'), '\ufeff[{{ config.port }}]');
    expect(render("\ufeffa{% include 'part.liquid' %}")).toBe('a[8080]');
  });

  test('includes partials of its own folder', () => {
    writeFileSync(join(folder, 'part.liquid'), '[{{ config.port }}]');
    expect(render("{% render 'part.liquid', config: config %}{% include 'part.liquid' %}")).toBe('[8080][8080]');
  });
});

test('JSON comes out as it went in, whatever it holds', () => {
  const plain = fc.jsonValue();
  fc.assert(
    fc.property(plain, fc.bigInt(), (value, big) => {
      const text = `{"v":${JSON.stringify(value)},"n":[${big},${big}.0,1e400]}`;
      expect(toJson(dataOf({ key: 'k', type: 'json', value: text }))).toBe(text);
      expect(parse(toJson(value))).toEqual(jsonData(JSON.stringify(value)));
    }),
    { numRuns: 200 },
  );
});

describe('YAML', () => {
  const inBoth = (value: string): readonly string[] => {
    const read = dataOf({ key: 'k', type: 'yaml', value });
    return [toJson(read), toYaml(read)];
  };

  test.each([
    ['a: 0x1F\nb: [+1, .5, -.5, 1., 0o17]\n', '{"a":31,"b":[1,0.5,-0.5,1,15]}', 'a: 0x1F\nb: [+1, .5, -.5, 1., 0o17]'],
    ['mode: 0644\nmost: .inf\n', '{"mode":"0644","most":".inf"}', 'mode: 0644\nmost: .inf'],
    ['1.10: a\n01: b\nnull: c\n', '{"1.10":"a","01":"b","null":"c"}', '1.10: a\n01: b\nnull: c'],
    ['a: !!binary aGk=\nb: !!timestamp 2026-01-01\n', '{"a":"aGk=","b":"2026-01-01"}', 'a: !!binary aGk=\nb: !!timestamp 2026-01-01'],
    ['---\na: 1\n---\n# nothing\n', '{"a":1}', 'a: 1'],
    [`a: &a 1\nb: [${'*a, '.repeat(300)}]\n`, `{"a":1,"b":[${'1,'.repeat(299)}1]}`, `a: &a 1\nb: [${'*a, '.repeat(300)}]`],
  ])('is data with the text that was written: %j', (value, json, yaml) => {
    expect(inBoth(value)).toEqual([json, yaml]);
  });

  test('that its aliases make too large is refused', () => {
    const lines = Array.from({ length: 30 }, (_, at) => `k${at}: &k${at} [${at === 0 ? 'x' : `*k${at - 1}, *k${at - 1}`}]`);
    expect(() => inBoth(lines.join('\n'))).toThrow('its aliases, written out, are more than a template can use');
  });

  test.each([
    ['a\tb', '"a\\tb"'],
    ['=', '"="'],
    ['no', '"no"'],
    ['two\nlines\n', '|\n  two\n  lines'],
    [' two\nlines', '" two\\nlines"'],
    ['two\n\n', '"two\\n\\n"'],
    ['a\u00a0', '"a\u00a0"'],
  ])('has the text %j in a form that every parser reads, behind a key too', (text, expected) => {
    expect(toYaml(text)).toBe(expected);
    expect(parse(`k: ${toYaml(text)}\n\nl:\n  - ${toYaml({ m: text }, 4)}\n`)).toEqual({ k: text, l: [{ m: text }] });
  });
});
