/** What users of other tools type on their first day: it works, or gets a hint at a command that exists, and does no harm. */
import { existsSync } from 'node:fs';
import { beforeEach, describe, expect, test } from 'vitest';
import { GUESSES } from './guesses.ts';
import { commandsByName } from './help/add-help.ts';
import { createProgram } from './program.ts';
import { CliFixture } from './testing/cli-fixture.ts';
import { captureIo } from './testing/test-io.ts';

const commands = commandsByName(createProgram(captureIo('.', {}).io, { exitCode: 0 }));

/** Returns the command that a hint names, after checking its options and the number of its arguments. */
function commandOf(hint: string): string {
  const name = [...commands.keys()].findLast((one) => `${hint} `.startsWith(`${one} `)) ?? '';
  const command = commands.get(name);
  expect(command?.commands, hint).toEqual([]);
  // It has a parser of its own, on which `every-hint.long.test.ts` runs its hint.
  if (name === 'restore-backup') return name;
  const { operands, unknown } = command!.parseOptions(hint.split(' ').slice(name.split(' ').length));
  const declared = command!.registeredArguments;
  expect(unknown, hint).toEqual([]);
  expect(operands.length, hint).toBeGreaterThanOrEqual(declared.filter(({ required }) => required).length);
  expect(operands.length, hint).toBeLessThanOrEqual(declared.at(-1)?.variadic === true ? Infinity : declared.length);
  return name;
}

test('every hint is a valid command line, and every guess has one row', () => {
  for (const [, ...hints] of GUESSES) for (const hint of hints.flat()) commandOf(hint);
  const guesses = GUESSES.flatMap(([row]) => row.split(', '));
  expect(guesses).toEqual([...new Set(guesses)]);
});

describe('on a terminal', () => {
  const cli = new CliFixture();
  const BEFORE = ['shop/prod A=old', 'shop/staging A=new'];

  beforeEach(() => {
    cli.api.put('shop/staging', 'A', 'new');
    cli.api.put('shop/prod', 'A', 'old');
  });

  test.each<[string, RegExp, (readonly string[])?]>([
    ['version', /^1\.2\.3\n$/],
    ['status', /n1/],
    ['whoami', /admin/],
    ['members', /n1/],
    ['get shop/prod A', /^old/],
    ['ls shop', /shop\/prod.*\nshop\/staging/],
    ['ls shop/', /shop\/prod.*\nshop\/staging/],
    ['diff shop/staging shop/prod', /~ A \(text\): "old" -> "new"/],
    ['set shop/prod A=1 B=2', /A: changed.*\n.*B: created/, ['shop/prod A=1', 'shop/prod B=2', 'shop/staging A=new']],
    ['set shop/prod A 1', /A: changed/, ['shop/prod A=1', 'shop/staging A=new']],
    ['undo shop/prod', /1 deleted/, ['shop/staging A=new']],
  ])('%s works', async (line, output, after = BEFORE) => {
    const { code, stdout, stderr } = await cli.confman(line, { terminal: true, typed: ['y'] });
    expect([code, stdout, cli.stored()], stderr).toEqual([0, expect.stringMatching(output), after]);
  });

  test('other guesses name the right command, repeat no value, and write nothing', async () => {
    const expected = {
      // kubectl
      'get namespaces': 'ls',
      'describe shop/prod': 'ls',
      'create configmap shop --from-literal=A=hunter2': 'set',
      'delete shop/prod A': 'rm',
      'rollout undo shop/prod': 'revert',
      'rollout history shop/prod': 'history',
      'config view': 'config check',
      'config use-context prod': 'context use',
      'config get-contexts': 'context list',
      'cluster-info': 'status',
      'logs shop/prod': 'history',
      'exec -- env': 'run',
      // Consul
      'kv get shop/prod/A': 'get',
      'kv put shop/prod/A hunter2': 'set',
      'kv delete -recurse shop': 'rm',
      'kv export shop': 'export',
      'kv import @values.json': 'import',
      'snapshot save backup.snap': 'backup',
      'snapshot restore backup.snap': 'restore-backup',
      'operator raft list-peers': 'members list',
      info: 'status',
      'export shop/prod': 'export',
      'export shop': 'export',
      // Vault
      'read shop/prod': 'get',
      'write shop/prod A=hunter2': 'set',
      'list shop': 'ls',
      'put shop/prod A=hunter2': 'set',
      'put shop/prod A=hunter2 B=hunter2': 'set',
      'put shop/prod A=hunter2 B=hunter2 C=hunter2': 'set',
      'put shop/prod A=https://hunter2 B=2': 'set',
      'kv rollback -version=1 shop/prod': 'revert',
      'policy write shop rules.hcl': 'policy set',
      'policy read shop': 'policy get',
      'token lookup': 'whoami',
      'token create': 'keys create',
      'server -dev': 'up',
      // Doppler
      secrets: 'ls',
      'secrets set A=hunter2': 'policy set',
      'secrets get A --plain': 'get',
      'secrets download --no-file': 'export',
      'put A=hunter2 B=hunter2': 'set',
      projects: 'ls',
      init: 'up',
      'rollback shop/prod': 'revert',
      'approve shop/prod 1': 'requests approve',
      '--output json approve 1': 'requests approve',
    };
    for (const [line, name] of Object.entries(expected)) {
      const { code, stdout, stderr } = await cli.confman(line, { terminal: true, typed: [''] });
      const [, hint = ''] = /(?:Try|pairs|alone): \S*confman (.*)/.exec(stderr) ?? [];
      expect([code > 0, stdout, hint], `${line}: ${stderr}`).toEqual([true, '', expect.stringMatching(/./)]);
      expect(commandOf(hint), line).toBe(name);
      expect(stderr, line).not.toContain('hunter2');
      expect([cli.stored(), existsSync(cli.path('shop'))], line).toEqual([BEFORE, false]);
    }
  });

  /** Runs the first alternative of a hint, or the second, with these words for its placeholders. */
  async function follow(line: string, alternative: number, words: Readonly<Record<string, string>> = {}): Promise<string> {
    const { stderr } = await cli.confman(line);
    const steps = [...(stderr.split(/^(?:Try| or):/m)[alternative] ?? '').matchAll(/^(?: +then:)? \S*confman (.*)/gm)];
    const all: Readonly<Record<string, string>> = { NAMESPACE: 'shop/prod', KEY: 'A', FROM: 'shop/staging', TO: 'shop/qa', ...words };
    let printed = '';
    for (const [, step = ''] of steps) {
      const argv = step.split(' ').map((word) => all[word] ?? word);
      const ended = await cli.run(argv, { terminal: true, typed: ['y', 'y'], env: { EDITOR: 'echo edited >' } });
      expect(ended.code, `${step}: ${ended.stderr}`).toBe(0);
      printed += ended.stdout;
    }
    return printed;
  }

  test.each(['log shop/prod', 'log shop', 'blame shop/prod'])('the hint for %s shows who changed what', async (line) => {
    expect(await follow(line, 1)).toMatch(/tester +shop\/prod +.*A/);
  });

  test('a mistyped command of log is not taken for a namespace', async () => {
    expect((await cli.confman('log craete')).stderr).toContain('Did you mean create?');
  });

  test.each(['environments create qa', 'configs clone shop/staging', 'copy shop/staging shop/qa'])(
    'the hint for %s makes a copy',
    async (line) => {
      expect((await cli.confman(line)).stderr).toContain('promote FROM TO --create\n');
      await follow(line, 1);
      expect(cli.stored()).toContain('shop/qa A=new');
    },
  );

  test('the hints for apply -f and for edit without a key write the values', async () => {
    cli.write({ 'app.env': 'A=file', 'tree/shop/prod/A': 'folder' });
    await follow('apply -f app.env', 1, { FILE: 'app.env' });
    expect(cli.stored()).toContain('shop/prod A=file');
    await follow('apply -f tree', 2, { PATH: 'tree' });
    expect(cli.stored()).toContain('shop/prod A=folder');
    await follow('edit shop/prod', 1);
    expect(cli.stored()).toContain('shop/prod A=edited');
    expect(await follow('edit shop/prod', 2, { FILE: 'prod.json' })).toMatch(/1 unchanged|no changes/i);
  });

  test.each(['secrets set B=hunter2', 'secrets upload app.env'])('the hint for %s stores a restricted value', async (line) => {
    cli.write({ 'app.env': 'B=hunter2' });
    await follow(line, 1, { 'restricted=KEY,...': 'restricted=B', 'KEY=VALUE...': 'B=hunter2', FILE: 'app.env' });
    expect(cli.stored()).toContain('shop/prod B=hunter2');
    expect((await cli.confman('ls shop/prod --values --reveal')).stdout).toMatch(/^B .*restricted/m);
  });

  test('diff keeps the meaning of a key that is named like a namespace, also of a deleted one', async () => {
    expect(JSON.parse((await cli.confman('diff shop/staging shop/prod -o json')).stdout)).toMatchObject([{ key: 'A', state: 'value' }]);
    expect(await cli.confman('diff shop/staging shop/absent')).toMatchObject({ code: 3, stdout: '' });
    cli.api.put('shop/staging', 'shop/prod', 'value');
    expect(await cli.confman('diff shop/staging shop/prod')).toMatchObject({ code: 3, stdout: '' });
    await cli.confman('rm shop/staging shop/prod');
    expect((await cli.confman('diff shop/staging shop/prod')).stdout).toContain('+++ (deleted)');
  });

  test('ls of a parent still tells a script that there is no such namespace', async () => {
    expect(await cli.confman('ls shop')).toMatchObject({ code: 3, stdout: '', stderr: expect.stringContaining('ls shop/\n') as string });
    expect(await cli.confman('ls shop -o json', { terminal: true })).toMatchObject({ code: 3, stdout: '' });
    expect(JSON.parse((await cli.confman('ls shop/ --prefix p -o json')).stdout)).toMatchObject([{ namespace: 'shop/prod' }]);
    cli.api.put('shop', 'OWN', '1');
    const { stdout, stderr } = await cli.confman('ls shop', { terminal: true });
    expect([stdout, stderr]).toEqual([expect.stringContaining('OWN'), expect.stringContaining('below it: shop/prod, shop/staging')]);
  });
});
