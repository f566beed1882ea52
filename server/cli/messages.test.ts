/** Messages that have to lead to the next step. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, test } from 'vitest';
import { CliFixture } from './testing/cli-fixture.ts';

const cli = new CliFixture();

async function outputOf(line: string): Promise<string> {
  const { stdout, stderr } = await cli.confman(line);
  return stdout + stderr;
}

test.each(['put app k x --type number', 'audit --from yesterday', 'policy set app review.approvals=0'])(
  '%s gives its reason once',
  async (line) => {
    const lines = (await outputOf(line)).trimEnd().split('\n');
    expect(lines.filter((one) => !one.startsWith('  for example'))).toEqual([expect.stringMatching(/^confman: .*\([a-z-]+\)$/)]);
  },
);

test('policy set says once what gets weaker', async () => {
  await outputOf('policy set app protected=true');
  expect((await outputOf('policy set app protected=false')).match(/needs no confirmation/g)).toHaveLength(1);
  await outputOf('policy set app protected=true');
  expect((await outputOf('policy set app protected=false --yes')).match(/needs no confirmation/g)).toHaveLength(1);
});

test('ls names the namespaces below a path that is none itself', async () => {
  await outputOf('put shop/prod k 1');
  await outputOf('put shopping k 1');
  expect(await cli.confman('ls shop')).toMatchObject({ code: 3, stderr: expect.stringMatching(/below it: shop\/prod\n/) as string });
  expect(await outputOf('ls sho')).not.toContain('below');
});

test('a mistyped command gets the one with similar letters', async () => {
  expect(await outputOf('gte a b')).toContain('(Did you mean get?)');
});

test.each([
  ['get', 'get', '<namespace> <key>'],
  ['get a b c', 'get', '<namespace> <key>'],
  ['ls --limt 1', 'ls', '[namespace]'],
  ['put app k', 'put', '<namespace> <key> [value]'],
  ['keys frob', 'keys', '[command]'],
  ['rollout start app --bake soon', 'rollout start', '<namespace> [number]'],
])('the mistake in "%s" comes with the usage', async (line, name, args) => {
  const { code, stdout, stderr } = await cli.confman(line);
  expect([code, stdout]).toEqual([2, '']);
  expect(stderr.replaceAll('./confman', 'confman')).toContain(`\nUsage: confman ${name} [options] ${args}\nSee confman ${name} --help\n`);
});

test.each(['--when-approved', '--propose'])('apply %s does not advise a request', async (option) => {
  expect(await outputOf('policy set app review.approvals=1 --yes')).toContain('saved');
  cli.write({ 'app.env': 'A=1\n' });
  expect(await outputOf('plan app.env -n app')).toContain('with --when-approved');
  const applied = await outputOf(`apply app.env -n app --yes -m why ${option}`);
  expect(applied).toContain('change request');
  expect(applied).not.toContain('with --when-approved');
});

test.each(['rm app K', 'rm app OWN K', 'history app K'])('%s names the source of an inherited key', async (line) => {
  for (const step of ['put shared K 1', 'put app OWN 1', 'policy set shared sharedWith=app --yes', 'policy set app inherits=shared'])
    await outputOf(step);
  expect(await cli.confman(line)).toMatchObject({ code: 3, stderr: expect.stringContaining('app inherits K from shared') as string });
  expect(await outputOf(line.replace('K', 'L'))).not.toContain('inherits');
});

test('a list of keys and values is decoded with a note, unless the source is named as Consul', async () => {
  cli.write({ 'list.json': '[{"key":"CERT","value":"aGk="}]', 'plain.json': '[{"key":"N","value":"1"}]' });
  for (const file of ['list.json', 'plain.json'])
    expect(await outputOf(`plan ${file} -n a --from json`)).toContain('read as an export of Consul');
  expect(await outputOf('plan list.json -n a --from consul')).not.toContain('read as');
});

test('render --check exits with 8 for a difference only with --exit-code', async () => {
  await outputOf('put app K 1');
  cli.write({ 'a.liquid': '{{ config.K }}' });
  const codeOf = async (options: string): Promise<number> => (await cli.confman(`render -n app a.liquid:a.conf ${options}`)).code;
  const codes: number[] = [];
  for (const options of ['--check', '--check --exit-code', '--once --exit-code', '--once', '--check --exit-code'])
    codes.push(await codeOf(options));
  expect(codes).toEqual([1, 8, 2, 0, 0]);
});

test('a watch says that it has no connection, and why', async () => {
  const away = createServer((socket) => socket.destroy());
  await once(away.listen(0, '127.0.0.1'), 'listening');
  const stop = new AbortController();
  let attempts = 0;
  away.on('connection', () => ++attempts === 4 && stop.abort());
  const endpoint = `http://127.0.0.1:${(away.address() as AddressInfo).port}`;
  const { stderr } = await cli.confman(`watch a --endpoint ${endpoint}`, { interrupted: stop.signal });
  away.close();
  expect(stderr).toMatch(/^confman: no connection, still trying: .+\n$/);
});
