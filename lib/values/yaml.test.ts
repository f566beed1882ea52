import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { isViolation } from './violation.ts';
import { formatYaml } from './format-yaml.ts';
import { yamlEntries } from './yaml-entries.ts';
import { yamlString } from './yaml-text.ts';

/** Characters for random texts, control characters included. The units of fast-check omit these or take long to list. */
const character = fc.integer({ min: 0, max: 0x2fff }).map((code) => String.fromCodePoint(code));

const entries = (text: string): unknown => {
  const found = yamlEntries(text);
  return found === null || isViolation(found) ? found : found.map(({ key, type, value }) => [key, type, value]);
};

/** Data like that in people's YAML files, with strings that are often misread. */
const data = fc.letrec((tie) => ({
  value: fc.oneof({ maxDepth: 3 }, tie('leaf'), fc.array(tie('value'), { maxLength: 3 }), tie('map')),
  map: fc.dictionary(fc.stringMatching(/^[a-z][a-z0-9 .-]{0,8}[a-z]$/), tie('value'), { maxKeys: 4 }),
  leaf: fc.oneof(
    fc.constantFrom(
      'NO',
      '0644',
      '1.10',
      '12:30',
      '',
      ' x',
      'x ',
      '# x',
      'a: b',
      'two\nlines',
      'a\n\n b\n',
      '- x',
      '\t',
      '*x',
      '&x',
      '%',
      '\u00a0',
      '\u3000x',
    ),
    fc.string({ unit: 'grapheme' }),
    fc.integer(),
    fc.boolean(),
    fc.constant(null),
  ),
}));
const layouts = fc.record({
  indent: fc.integer({ min: 2, max: 6 }),
  indentSeq: fc.boolean(),
  lineWidth: fc.constantFrom(0, 30),
  collectionStyle: fc.constantFrom('any' as const, 'flow' as const),
});

describe('formatting YAML', () => {
  test('re-indents lines and collapses spaces', () => {
    const text = [
      '# top',
      'a:   1   # why',
      'b:',
      '    - x:  0644',
      '      y: "NO"  ',
      '    # about the next',
      '    -   - ~',
      '        - .inf',
      'c: &an !t',
      '     q: |-',
      '        text',
      '          more',
      "     r: 'it''s'",
      '',
      'd: {a: 1,',
      '      b: *an}',
      'e:',
      '- k:   12345678901234567890',
      '---',
      'f:  >2',
      '    folded',
      '',
    ].join('\n');
    expect(formatYaml(text)).toBe(
      [
        '# top',
        'a: 1   # why',
        'b:',
        '  - x: 0644',
        '    y: "NO"',
        '  # about the next',
        '  - - ~',
        '    - .inf',
        'c: &an !t',
        '  q: |-',
        '    text',
        '      more',
        "  r: 'it''s'",
        '',
        'd: {a: 1,',
        '  b: *an}',
        'e:',
        '- k: 12345678901234567890',
        '---',
        'f: >2',
        '    folded',
        '',
      ].join('\n'),
    );
    expect([formatYaml('a: ['), formatYaml('a:  1\r\nb:   2\r\n')]).toEqual([null, 'a: 1\r\nb: 2\r\n']);
    expect(formatYaml('\ufeffa:\n    b:  1\n---\nc: 2\n')).toBe('\ufeffa:\n  b: 1\n---\nc: 2\n');
  });

  test('changes white space only, whatever the layout was', () => {
    fc.assert(
      fc.property(data.map, layouts, (value, layout) => {
        const text = stringify(value, layout);
        const formatted = formatYaml(text);
        expect(formatted, text).not.toBeNull();
        expect(formatted?.replaceAll(/[ \n]/g, '')).toBe(text.replaceAll(/[ \n]/g, ''));
        expect(parse(formatted ?? '')).toEqual(parse(text));
        expect(formatYaml(formatted ?? '')).toBe(formatted);
      }),
      { seed: 7, numRuns: 60 },
    );
  });
});

describe('entries of YAML', () => {
  test('have the digits and quotes that were written', () => {
    expect(entries('zip: 01234\nmode: 0644\nrelease: 1.10\naccount: 12345678901234567890\nhex: 0x1F\nhalf: .5\n01: a\n')).toEqual([
      ['zip', 'yaml', '01234'],
      ['mode', 'yaml', '0644'],
      ['release', 'number', '1.10'],
      ['account', 'number', '12345678901234567890'],
      ['hex', 'yaml', '0x1F'],
      ['half', 'yaml', '.5'],
      ['01', 'text', 'a'],
    ]);
    expect(entries('app:\n    country: "NO" # no\n    opens: "12:30"\n\n    mode: 0644\nnext: yes\nlast: True\n')).toEqual([
      ['app', 'yaml', 'country: "NO" # no\nopens: "12:30"\n\nmode: 0644\n'],
      ['next', 'yaml', 'yes'],
      ['last', 'boolean', 'true'],
    ]);
    expect(entries('app: # said\n  # the port\n  # of all\n  port: 1 # open\n  # end\nlist:\n# one\n- a\n')).toEqual([
      ['app', 'yaml', '# the port\n# of all\nport: 1 # open\n# end\n'],
      ['list', 'yaml', '# one\n- a\n'],
    ]);
  });

  test('keep tags, and resolve merge keys and aliases', () => {
    expect(entries('p: !vault secret/db\ns: !!str 12\n')).toEqual([
      ['p', 'yaml', '!vault secret/db'],
      ['s', 'text', '12'],
    ]);
    const text = 'base: &base {pool: 05, list: [a]}\n<<: *base\nport: 80\nweb:\n  <<: *base\n  also: *base\n  port: 1\nsame: *base\n';
    expect(entries(text)).toEqual([
      ['base', 'yaml', '{pool: 05, list: [a]}\n'],
      ['pool', 'yaml', '05'],
      ['list', 'yaml', '[a]\n'],
      ['port', 'number', '80'],
      ['web', 'yaml', '<<: &base\n  pool: 05\n  list:\n    - a\nalso: *base\nport: 1\n'],
      ['same', 'yaml', '{pool: 05, list: [a]}\n'],
    ]);
  });

  test('are found among hundreds of aliases, and refused if these expand too far', () => {
    const many = `a: &a {x: 1}\nb: [${'*a, '.repeat(5000)}*a]\n`;
    expect(entries(many)).toHaveLength(2);
    const deep = Array.from({ length: 200 }, (_, at) => `k${at}: &k${at} {x: ${at === 0 ? 1 : `*k${at - 1}`}}`).join('\n');
    expect(yamlEntries(deep)).toContainEqual(
      expect.objectContaining({ key: 'k199', fault: expect.stringContaining('nested too deeply') as string }),
    );
  });

  test('come from one document', () => {
    expect(yamlEntries('a: 1\n---\nb: 2\n')).toMatchObject({ line: 3, detail: expect.stringContaining('2 documents') as string });
    expect(entries('---\na: 1\n...\n')).toEqual([['a', 'number', '1']]);
    expect([yamlEntries('- a\n'), yamlEntries(''), yamlEntries('a: [')]).toMatchObject([null, null, { line: 1 }]);
  });

  test('together have the same meaning as the document', () => {
    fc.assert(
      fc.property(data.map, layouts, (value, layout) => {
        const text = stringify(value, layout);
        const found = yamlEntries(text);
        const read =
          found === null || isViolation(found)
            ? {}
            : Object.fromEntries(found.map(({ key, type, value: source }) => [key, type === 'text' ? source : (parse(source) as unknown)]));
        expect(read, text).toEqual(parse(text));
      }),
      { seed: 7, numRuns: 60 },
    );
  });
});

test('a string is written so that it is read as the same string', () => {
  fc.assert(
    fc.property(fc.oneof(data.leaf.map(String), fc.string({ unit: character })), (text) => {
      const printable = text.toWellFormed();
      expect(parse(`k:\n  - a: ${yamlString(printable, 6)}\n    b: x\n`)).toEqual({ k: [{ a: printable, b: 'x' }] });
      expect(yamlString(printable, null)).not.toContain('\n');
    }),
    { seed: 7, numRuns: 60 },
  );
  for (const word of ['NO', 'on', 'y', '12:30:45', '0644', '0x1F', '1_000', '.inf', '~', 'null', '2026-01-01', '=', '<<', '1e3', ''])
    expect(yamlString(word, null)).toBe(JSON.stringify(word));
});
