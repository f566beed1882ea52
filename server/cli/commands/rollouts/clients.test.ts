/** Compares `confman clients` with what the programs under `run` have got. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createClient } from '../../../../lib/client/create-client.ts';
import { startTestApis } from '../../../features/testing/test-api.ts';
import { runBuiltCli } from '../../testing/built-cli.ts';
import { type CliResult, TestWorkspace, captureIo } from '../../testing/test-io.ts';

const IDLE = 'until test -e stop; do sleep 0.1; done';

test('names the values that a program has got, also if it fails with them, and lists it after its exit', async () => {
  const [apis, workspace] = [startTestApis({ runsJobs: true }), new TestWorkspace()];
  const endpoints = await apis.listen();
  const commands: Promise<CliResult>[] = [];
  onTestFinished(async () => {
    writeFileSync(join(workspace.cwd, 'stop'), '');
    await Promise.all(commands);
    await apis.close();
    workspace.remove();
  });
  const cli = async (words: string, ...more: readonly string[]): Promise<CliResult> => {
    const env = {
      PATH: process.env['PATH']!,
      XDG_STATE_HOME: workspace.cwd,
      CONFMAN_ENDPOINT: endpoints.join(),
      CONFMAN_KEY: apis.adminKey,
    };
    const { io, ended } = captureIo(workspace.cwd, { env });
    commands.push(runBuiltCli([...words.split(' '), ...more], io).then(ended));
    return commands.at(-1)!;
  };
  const rowOf = async (name: string): Promise<unknown> =>
    new RegExp(`^${name} +(.*?) {2,}(.*?) {2}`, 'm').exec((await cli('clients a v')).stdout)?.slice(1);
  const valueOf = (name: string): string => readFileSync(join(workspace.cwd, name), 'utf8').trim();
  const expectRow = async (name: string, status: RegExp, revision: number): Promise<void> =>
    expect
      .poll(async () => [await rowOf(name), valueOf(name)])
      .toEqual([[expect.stringMatching(status), `revision ${revision}`], String(revision)]);
  const { config } = createClient({ endpoints, key: apis.adminKey });

  await config.put('a', 'v', { value: '1' });
  void cli('run -n a --name checked --min-uptime 0s --health-command', 'test $V = 1', '--', 'sh', '-c', `echo $V > checked; ${IDLE}`);
  const careful = 'run -n a --name careful --min-uptime 0s --fallback --health-command';
  void cli(careful, 'test $V = 1', '--', 'sh', '-c', `echo $V > careful; test $V = 1 || exit 3; ${IDLE}`);
  for (const name of ['checked', 'careful']) await expectRow(name, /^up to date$/, 1);
  await config.put('a', 'v', { value: '2' });
  await expectRow('checked', /^(?:not ready|failing) for .*: the health command exited with code 1/, 2);
  await expectRow('careful', /^on last known good values/, 1);
  await cli('run -n a --name crashed --no-state -- sh -c', 'exit 3');
  await expect.poll(async () => rowOf('crashed')).toEqual([expect.stringMatching(/^exited.*exited with code 3/), 'nothing']);
});
