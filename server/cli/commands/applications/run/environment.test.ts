import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { variableOf } from '../../../../../lib/values/env.ts';
import { type EnvironmentOptions, CODE_LOADING_NAMES, variablesOf } from './environment.ts';
import type { Settings } from '../subscription/settings.ts';

const plain: EnvironmentOptions = { prefix: '', only: [], map: new Map(), keep: false };
const settings = (...namespaces: readonly Readonly<Record<string, string>>[]): Settings =>
  namespaces.map((values, at) => ({
    namespace: `n${at}`,
    token: null,
    entries: new Map(Object.entries(values).map(([key, value]) => [key, { key, type: 'text' as const, value }])),
  }));

describe('entries as variables', () => {
  test.each([
    ['db/pool', '', 'DB_POOL'],
    ['1st-Größe', '', '_1ST_GR__E'],
    ['1st', 'APP_', 'APP_1ST'],
  ])('%s with the prefix "%s" is %s', (key, prefix, name) => {
    expect(variableOf(key, prefix)).toBe(name);
  });

  test('the later namespace wins, and what does not fit is refused by name', () => {
    expect(variablesOf(settings({ a: '1', b: '1' }, { a: '2' }), plain, {}).variables).toEqual({ A: '2', B: '1' });
    const { errors } = variablesOf(
      settings({ 'a-b': '1', 'a/b': '2', big: 'x'.repeat(131_068), fits: 'x'.repeat(131_066), nul: '\0' }),
      plain,
      {},
    );
    expect(errors.join('\n')).toMatch(/a-b and a\/b are both A_B.*\nbig: .*128 KiB.*BIG.*--only.*\nnul: .*NUL/);
    expect(errors).toHaveLength(3);
  });

  test('only, map and keep choose', () => {
    const all = settings({ 'db/url': 'u', 'db/pool/max': '4', other: 'o', user: 'x', 'ld/preload': 'evil', ps4: 'evil' });
    const options = {
      ...plain,
      only: ['db/*', 'user'],
      map: new Map([
        ['DATABASE_URL', 'db/url'],
        ['PATH', 'other'],
      ]),
      keep: true,
    };
    expect(variablesOf(all, options, { USER: 'me' }).variables).toEqual({ DATABASE_URL: 'u', DB_POOL_MAX: '4', PATH: 'o' });
    expect(variablesOf(all, plain, {}).leftOut).toEqual(['LD_PRELOAD', 'PS4']);
  });

  test('keeps the case on request, and still omits loader variables unless they are allowed', () => {
    const all = settings({ TF_VAR_region: 'eu', GIT_SHA: 'abc', npm_config_script_shell: 'x', PYTHONUNBUFFERED: '1' });
    const { variables, unmatched } = variablesOf(all, { ...plain, keepCase: true, allow: ['PYTHONUN*'], only: ['*', 'DB_*'] }, {});
    expect([variables, unmatched]).toEqual([{ TF_VAR_region: 'eu', GIT_SHA: 'abc', PYTHONUNBUFFERED: '1' }, ['DB_*']]);
  });

  test.each(['production', 'eu-west_1'])('passes ENV=%s, which is one plain word', (env) => {
    const { variables, leftOut } = variablesOf(settings({ env: '/tmp/rc' }, { env, bash_env: env }), plain, {});
    expect([variables, leftOut]).toEqual([{ ENV: env }, ['BASH_ENV']]);
  });

  test.each(['/tmp/rc', '.profile', 'rc.sh', '~', '$(id)', '`id`', 'a b', 'a\n'])(
    'omits ENV=%j, and the value that it overrides',
    (env) => {
      const { variables, leftOut } = variablesOf(settings({ env: 'development' }, { env }), plain, {});
      expect([variables, leftOut]).toEqual([{}, ['ENV']]);
    },
  );

  test('the manual lists every name that is left out', () => {
    const manual = readFileSync(join(import.meta.dirname, '..', '..', '..', '..', '..', 'docs', 'guides', 'run.md'), 'utf8');
    expect(CODE_LOADING_NAMES.filter((name) => !manual.includes(`\`${name}\``))).toEqual([]);
  });
});
