/** Tests `confman up --log`, which starts a local cluster whose log is in PostgreSQL. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { freeClusterPort } from '../../../../../testing/harness/ports.ts';
import { hasPostgres, PostgresServer } from '../../../../external-log/testing/postgres-server.ts';
import { nodeProgram } from './testing/fake-node.ts';
import { type CliResult, TestWorkspace } from '../../../testing/test-io.ts';

describe.runIf(hasPostgres)('with a PostgreSQL (apt-get install postgresql)', () => {
  let server: PostgresServer;
  let workspace: TestWorkspace;
  beforeAll(async () => {
    server = await PostgresServer.start();
  });
  afterAll(() => server.remove());
  beforeEach(() => {
    workspace = new TestWorkspace();
    writeFileSync(join(workspace.programs, 'node.mjs'), nodeProgram);
  });
  afterEach(() => workspace.remove());

  /** Starts a cluster in a directory, and stops it as soon as it is ready. */
  async function up(data: string, argv: readonly string[], env: Readonly<Record<string, string>>): Promise<CliResult> {
    const stop = new AbortController();
    const port = String(await freeClusterPort());
    return workspace.run(
      ['up', '--data', data, '--nodes', '2', ...(existsSync(join(workspace.cwd, data, 'cluster.json')) ? [] : ['--port', port]), ...argv],
      {
        env,
        interrupted: stop.signal,
        onOutput: () => stop.abort(),
      },
    );
  }
  const logs = (name: string): string => server.sql(`SELECT count(*) FROM confman_log WHERE name = '${name}'`);

  test('creates the log at the first start, and remembers where it is', async () => {
    const env = { CONFMAN_CLUSTER_NAME: 'first' };
    expect(await up('data', ['--log', server.url], env)).toMatchObject({ code: 0, stderr: '' });
    expect(logs('first')).toBe('1');
    expect(await up('data', [], env)).toMatchObject({ code: 0, stderr: '' });
    const started = readFileSync(join(workspace.cwd, 'data', 'n2', 'node.log'), 'utf8').split('\n');
    expect(started.filter((line) => line.includes(`--log ${server.url}`))).toHaveLength(2);
    expect(started.join()).not.toContain('--initial-cluster');
  });

  test("refuses the log of an existing cluster without that cluster's key", async () => {
    const env = { CONFMAN_CLUSTER_NAME: 'second' };
    await up('data', ['--log', server.url], env);
    for (let time = 0; time < 2; time += 1) {
      const refused = await up('other', ['--log', server.url], env);
      expect(refused.code).toBe(1);
      expect(refused.stderr).toContain('this log already exists');
      expect(refused.stderr).toContain('CONFMAN_ADMIN_KEY');
    }
    const key = readFileSync(join(workspace.cwd, 'data', 'admin-key'), 'utf8').trim();
    expect(await up('other', ['--log', server.url], { ...env, CONFMAN_ADMIN_KEY: key })).toMatchObject({ code: 0, stderr: '' });
  });

  test('says what is wrong when the database does not respond', async () => {
    const failed = await up('data', ['--log', 'postgres://confman@localhost/postgres?host=/nowhere'], {});
    expect(failed.code).toBe(1);
    expect(failed.stderr).toMatch(/the log was not created: .*\/nowhere/);
  });
});
