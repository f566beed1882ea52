import { readFileSync } from 'node:fs';
import { beforeEach, expect, test } from 'vitest';
import { CliFixture } from '../../../testing/cli-fixture.ts';
import type { CliResult } from '../../../testing/test-io.ts';

const cli = new CliFixture();
const env = { PORT: '8081', EMPTY: '', OTHER: 'hidden', PATH: process.env['PATH'] ?? '' };

beforeEach(() => void cli.api.put('shop', 'env', '{"name":"prod"}', 'json'));

function confman(template: string, line: string, more: Readonly<Record<string, string>> = {}): Promise<CliResult> {
  cli.write({ t: template, part: '{{ env.PORT }}' });
  return cli.confman(line, { env: { ...env, ...more } });
}

const RENDER = 'render -n shop --no-state t:-';

test('templates and their parts read the named variables, and no others', async () => {
  const template = "{{ env.PORT | plus: 1 }} {% render 'part' %} {{ env.EMPTY | default: 'none' }} {{ env }}";
  expect(await confman(template, `${RENDER} --template-env PORT --template-env EMPTY`)).toMatchObject({
    code: 0,
    stdout: '8082 8081 none {"PORT":"8081","EMPTY":""}',
    stderr: '',
  });
});

test('run validates and writes a file with a variable, and does not save the variable', async () => {
  const line = "run -n shop --once --allow-stale --state saved --template t:out --template-env PORT --validate 'grep -q 8081 {}' -- true";
  expect((await confman('{{ env.PORT }}', line)).code).toBe(0);
  expect((await confman('{{ env.PORT }}', line, { PORT: '1' })).code).toBe(125);
  expect(readFileSync(cli.path('out'), 'utf8')).toBe('8081');
  expect(readFileSync(cli.path('saved'), 'utf8')).not.toContain('"8081"');
});

test.each([
  ['', `${RENDER} --template-env ABSENT`, 2, '--template-env ABSENT: this variable is not set'],
  ['', `${RENDER} --template-env OTHER=hidden`, 2, 'the name of one variable'],
  ['', `${RENDER} --template-env CONFMAN_KEY`, 2, 'only with --hand-on-key'],
  ['', 'agent -n shop --template-env PORT', 2, 'works only with a template'],
  ['{% if false %}{{ env.OTHER | default: 1 }}{% endif %}', 'agent -n shop t:out --template-env PORT', 2, 'needs --template-env OTHER'],
  ["{% include 'part' %}", `${RENDER} --template-env EMPTY`, 2, 'env.PORT needs --template-env PORT'],
  ["{% assign n = 'OTHER' %}{{ env[n] | default: 1 }}", `${RENDER} --template-env PORT`, 1, 'env.OTHER needs --template-env OTHER'],
  ['{{ env.OTHER }}', RENDER, 1, 'env.OTHER needs --template-env OTHER'],
  ['{{ env }}', RENDER, 1, 'needs --template-env NAME'],
  ['{{ env.OTHER | default: 1 }}', RENDER, 0, 'env.OTHER needs --template-env OTHER'],
])('%j with %s exits with %i: %s', async (template, line, code, message) => {
  const ended = await confman(template, line);
  expect([ended.code, ended.stderr]).toEqual([code, expect.stringContaining(message)]);
  expect(ended.stdout + ended.stderr).not.toContain('hidden');
});

test.each([
  '{{ config.env.name }}',
  '{% assign env = config.env %}{{ env.name }}',
  '{% assign all = entries | map: "data" %}{% for env in all %}{{ env.name }}{% endfor %}',
  '{% capture env %}prod{% endcapture %}{{ env }}',
  "{% if false %}{% include 'absent' %}{% endif %}prod",
])('%s keeps its output, with and without the flag', async (template) => {
  for (const line of [RENDER, `${RENDER} --template-env PORT`])
    expect(await confman(template, line)).toMatchObject({ code: 0, stdout: 'prod', stderr: '' });
});

test('without the flag, env is not defined', async () => {
  expect((await confman("{% if env %}x{% endif %}{{ env | default: 'dev' }}", RENDER)).stdout).toBe('dev');
});
