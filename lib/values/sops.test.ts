import { expect, test } from 'vitest';
import { modelSeeds } from '../../testing/harness/seeds.ts';
import { Random } from '../../testing/sim/random.ts';
import { type ImportFormat, parseDocument } from './documents.ts';
import { sopsOutline } from './sops.ts';

const enc = (type: string): string => `ENC[AES256_GCM,data:YQ==,iv:YQ==,tag:YQ==,type:${type}]`;
const NAMES = ['a', 'DB_URL', 'mac', 'sopsy', 'data', 'kind', 'entries'];
const TEXTS = ['x', 'a # b', 'pa$$word', 'sops: x', '[sops]', 'a=b', ''];

/** A text before and after its encryption. */
type Pair = readonly [plain: string, encrypted: string];
const join = (pairs: readonly Pair[], separator = ''): Pair => [
  pairs.map(([plain]) => plain).join(separator),
  pairs.map(([, encrypted]) => encrypted).join(separator),
];
const wrap = (before: string, [plain, encrypted]: Pair, after: string): Pair => [before + plain + after, before + encrypted + after];

/** Writes random documents in the layout of SOPS 3.13. */
class Writer {
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  env(): Pair {
    const lines = this.#names().flatMap((name): Pair[] => [
      ...this.#maybe([`# confman: {"key":"other","name":"${name}"}\n`, `#${enc('comment')}\n`], 0.1),
      [`${name}='${this.#random.pick(TEXTS)}'${this.#random.pick(['', ' # c'])}\n`, `${name}=${enc('str')}\n`],
    ]);
    return join([...lines, ...this.#maybe(['# c\n', `#${enc('comment')}\n`]), ['', `sops_mac=${enc('str')}\nsops_version=3.13.1\n`]]);
  }

  ini(): Pair {
    const section = (): Pair => join(this.#names().map((name) => wrap(`${name} = `, ['x', enc('str')], '\n')));
    const sections = this.#names().flatMap((name) => [
      ...this.#maybe(['; c\n', `; ${enc('comment')}\n`]),
      wrap(`[${name}]\n`, section(), '\n'),
    ]);
    return join([...sections, ['', `[sops]\nmac     = ${enc('str')}\nversion = 3.13.1\n`]]);
  }

  json(): Pair {
    const [plain, encrypted] = this.#jsonMap(0);
    return [plain, JSON.stringify({ ...(JSON.parse(encrypted) as object), sops: { mac: enc('str') } }, null, this.#random.pick(['\t', 2]))];
  }

  yaml(): Pair {
    const [plain, encrypted] = this.#yamlMap('');
    return [plain || '{}\n', `${encrypted}sops:\n    mac: ${enc('str')}\n    version: 3.13.1\n`];
  }

  #names(): readonly string[] {
    return NAMES.filter(() => this.#random.chance(0.3));
  }

  #maybe(pair: Pair, chance = 0.3): readonly Pair[] {
    return this.#random.chance(chance) ? [pair] : [];
  }

  #scalar(quote: string): Pair {
    const text = this.#random.pick(TEXTS);
    return this.#random.pick<Pair>([
      [JSON.stringify(text), text === '' ? '""' : quote + enc('str') + quote],
      ['1', quote + enc('int') + quote],
      ['true', quote + enc('bool') + quote],
      ['null', 'null'],
      ['[]', '[]'],
    ]);
  }

  #jsonMap(depth: number): Pair {
    const value = (): Pair => (depth < 2 && this.#random.chance(0.3) ? this.#jsonMap(depth + 1) : this.#scalar('"'));
    const member = (name: string): Pair =>
      wrap(`"${name}":`, this.#random.chance(0.2) ? wrap('[', join([value(), value()], ','), ']') : value(), '');
    return wrap('{', join(this.#names().map(member), ','), '}');
  }

  #yamlMap(indent: string): Pair {
    const inner = `${indent}    `;
    const item = (): Pair =>
      join([...this.#maybe([`${inner}# c\n`, `${inner}- ${enc('comment')}\n`]), wrap(`${inner}- `, this.#scalar(''), '\n')]);
    const value = (): Pair => {
      if (indent.length < 8 && this.#random.chance(0.3)) return wrap('\n', this.#yamlMap(inner), '');
      return this.#random.chance(0.2) ? wrap('\n', join([item(), item()]), '') : wrap(' ', this.#scalar(''), '\n');
    };
    const comment: Pair = [`${indent}# c\n`, `${indent}#${enc('comment')}\n`];
    return join(this.#names().flatMap((name) => [...this.#maybe(comment), wrap(`${indent}${name}:`, value(), '')]));
  }
}

test.each(modelSeeds(3, 10))('an outline has the keys of the decrypted document, however the file is saved: seed %i', async (seed) => {
  const random = new Random(seed, 'sops');
  for (let round = 0; round < 100; round += 1) {
    const format: ImportFormat = random.pick(['env', 'ini', 'json', 'yaml'] as const);
    const shape = random.pick([{ separator: null }, { separator: '/' }, { separator: '/', lists: 'index' }] as const);
    const keysOf = async (text: string): Promise<readonly string[]> => {
      const parsed = await parseDocument(format, text, shape);
      if (parsed.kind === 'error') throw new Error(`${parsed.message}\n${text}`);
      return parsed.entries.map(({ key }) => key);
    };
    const [plain, encrypted] = new Writer(random)[format]();
    const ended = random.chance(0.3) ? encrypted.trimEnd() : encrypted;
    const saved = random.pick(['', '\ufeff']) + ended.replaceAll('\n', random.pick(['\n', '\r\n']));
    const outline = await sopsOutline(format, saved, shape);
    const keys = outline !== null && 'text' in outline ? await keysOf(outline.text) : outline;
    const fault = format === 'env' && saved.includes('\r') ? 'CRLF' : plain.includes('# confman:') ? 'rename' : null;
    expect(keys, saved).toEqual(fault === null ? await keysOf(plain) : { fault: expect.stringContaining(fault) as string });
    expect(await sopsOutline(format, plain, shape), plain).toBeNull();
  }
});

test.each<[ImportFormat, (value: string) => string]>([
  ['yaml', (value) => `password: "${value}"\nhost: x\nsops:\n    mac: ${enc('str')}\n    encrypted_regex: ^password$\n`],
  ['json', (value) => JSON.stringify({ password: value || null, host: 'x', sops: { mac: enc('str'), encrypted_regex: '^password$' } })],
  ['env', (value) => `password=${value}\nhost=x\nsops_mac=${enc('str')}\nsops_encrypted_regex=^password$\n`],
  ['ini', (value) => `password = ${value}\nhost = x\n[sops]\nmac = ${enc('str')}\nencrypted_regex = ^password$\n`],
])('a rule that has encrypted nothing in %s is refused, and empty values are named as a cause', async (format, file) => {
  expect(await sopsOutline(format, file(''), {})).toEqual({
    fault: expect.stringMatching(/git: host\. .*never encrypts an empty one: password\. /) as string,
  });
  expect(await sopsOutline(format, file('p'), {})).toEqual({ fault: expect.stringContaining('no value: correct that') as string });
});
