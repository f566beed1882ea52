import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { variableOf } from '../../../../../lib/values/env-variables.ts';
import { BLOCKED_NAMES } from './blocked-names.ts';
import { type EnvironmentOptions, variablesOf } from './environment.ts';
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
    expect(variablesOf(settings({ a: '1', b: '1' }, { a: '2' }), plain, {}).variables).toEqual({ A: '2', a: '2', B: '1', b: '1' });
    const { errors } = variablesOf(
      settings({ 'a-b': '1', 'a/b': '2', big: 'x'.repeat(131_068), fits: 'x'.repeat(131_066), nul: '\0' }),
      plain,
      {},
    );
    expect(errors.join('\n')).toMatch(/a-b and a\/b are both A_B.*\nbig: .*128 KiB.*BIG.*--only.*\nnul: .*NUL/);
    expect(errors).toHaveLength(3);
  });

  test.each<[readonly Record<string, string>[], Partial<EnvironmentOptions>, Record<string, string>]>([
    [[{ TF_VAR_region: '1' }], {}, { TF_VAR_region: '1', TF_VAR_REGION: '1' }],
    [[{ HTTP_PROXY: '1', http_proxy: '2' }], {}, { HTTP_PROXY: '1', http_proxy: '2' }],
    [[{ a_b: '1', 'a/b': '2' }], {}, { a_b: '1', A_B: '2' }],
    [[{ Foo: '1', foo: '2' }], {}, { Foo: '1', foo: '2' }],
    [[{ log: '1', 'a/b': '2' }], { prefix: 'my_' }, { my_log: '1', my_LOG: '1', my_A_B: '2' }],
    [[{ log: '1', 'a/b': '2' }, { LOG: '3' }], { keepCase: true }, { log: '1', LOG: '3', a_b: '2' }],
    [[{ log_level: '1' }, { LOG_LEVEL: '2' }], {}, { log_level: '2', LOG_LEVEL: '2' }],
    [[{ LOG_LEVEL: '1' }, { log_level: '2' }], {}, { log_level: '2', LOG_LEVEL: '2' }],
    [[{ no_proxy: '1' }, { NO_PROXY: '2', no_proxy: '3' }], {}, { NO_PROXY: '2', no_proxy: '3' }],
    [[{ path: '1' }], { allow: ['PATH'] }, { path: '1', PATH: '1' }],
    [[{ path: '1' }], { allow: ['path'] }, { path: '1' }],
    [[{ preload: '1' }], { prefix: 'ld_' }, {}],
  ])('%j with %j gives %j', (namespaces, options, expected) => {
    const { variables, errors } = variablesOf(settings(...namespaces), { ...plain, ...options }, {});
    expect([variables, errors]).toEqual([expected, []]);
  });

  test('names the key behind each variable, and says when no key gets the name in upper case', () => {
    const { sources, warnings } = variablesOf(settings({ log: '1', Foo: '1', foo: '2' }, { LOG: '2' }), plain, {});
    expect(Object.fromEntries(sources)).toEqual({ log: 'LOG', LOG: 'LOG', Foo: 'Foo', foo: 'foo' });
    expect(warnings).toEqual(['n0: the keys Foo and foo are passed as they are written, and not as FOO']);
    expect(variablesOf(settings({ A_B: '1', 'a/b': '2' }), plain, {}).errors).toEqual([
      expect.stringContaining('A_B and a/b are both A_B'),
    ]);
  });

  test('blocks what the loader and git read, in any case, and no other name with their prefixes', () => {
    const blocked = 'LD_PRELOAD ld_audit Ld_Library_Path GIT_SSH_COMMAND git_config_key_0 GIT_CONFIG_COUNT GIT_TRACE2_EVENT GIT_EXEC_PATH';
    const passed = ['GIT_COMMIT_SHA', 'GIT_REF', 'GIT_REPO_URL', 'GIT_SSH_KEY', 'GIT_TOKEN', 'LD_CLIENT_ID', 'LD_SDK_KEY'];
    const all = Object.fromEntries([...blocked.split(' '), ...passed].map((name) => [name, 'x']));
    expect(Object.keys(variablesOf(settings(all), plain, {}).variables)).toEqual(passed);
  });

  test.each([
    ...['null', 'Null', 'NULL\n', '~', ''].map((value) => ['yaml', value, ''] as const),
    ...['no', '0644', '12:30', '.5', '1e3', '2026-03-01', '"null"', 'nullable', '#Xy7', 'a: null\n'].map(
      (value) => ['yaml', value, value] as const,
    ),
    ['json', 'null\n', ''],
    ['text', 'null', 'null'],
  ] as const)('the %s %j arrives as %j', (type, value, expected) => {
    const entries = new Map([['A', { key: 'A', type, value }]]);
    expect(variablesOf([{ namespace: 'n', token: null, entries }], plain, {}).variables).toEqual({ A: expected });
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
    expect(variablesOf(all, options, { USER: 'me' }).variables).toEqual({ DATABASE_URL: 'u', DB_POOL_MAX: '4', PATH: 'o', user: 'x' });
    expect(variablesOf(all, plain, {}).warnings).toEqual([expect.stringMatching(/^left out.*: LD_PRELOAD, PS4$/)]);
  });

  test('keeps the case on request, and still omits loader variables unless they are allowed', () => {
    const all = settings({ TF_VAR_region: 'eu', GIT_SHA: 'abc', npm_config_script_shell: 'x', PYTHONUNBUFFERED: '1' });
    const { variables, warnings } = variablesOf(all, { ...plain, keepCase: true, allow: ['PYTHONUN*'], only: ['*', 'DB_*'] }, {});
    expect(variables).toEqual({ TF_VAR_region: 'eu', GIT_SHA: 'abc', PYTHONUNBUFFERED: '1' });
    expect(warnings.join('\n')).toMatch(/'DB_\*' matches no key.*\nleft out.*: NPM_CONFIG_SCRIPT_SHELL$/);
  });

  test.each(['production', 'eu-west_1'])('passes ENV=%s, which is one plain word', (env) => {
    const { variables, warnings } = variablesOf(settings({ env: '/tmp/rc' }, { env, bash_env: env }), plain, {});
    expect([variables, warnings]).toEqual([{ ENV: env, env }, [expect.stringMatching(/: BASH_ENV$/)]]);
  });

  test.each(['/tmp/rc', '.profile', 'rc.sh', '~', '$(id)', '`id`', 'a b', 'a\n'])(
    'omits ENV=%j, and the value that it overrides',
    (env) => {
      const { variables, warnings } = variablesOf(settings({ env: 'development' }, { env }), plain, {});
      expect([variables, warnings]).toEqual([{}, [expect.stringMatching(/: ENV$/)]]);
    },
  );

  test('the manual lists every name that is left out', () => {
    const manual = readFileSync(join(import.meta.dirname, '..', '..', '..', '..', '..', 'docs', 'guides', 'run.md'), 'utf8');
    expect(BLOCKED_NAMES.filter((name) => !manual.includes(`\`${name}\``))).toEqual([]);
  });
});
