/** Tests `log create --from` and `log delete` against real stores. A connection of the test stands for a node. */
import { cpSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import type { LogPosition } from '../../../../lib/contract/model.ts';
import { must } from '../../../../lib/kernel/assert.ts';
import { EtcdClient } from '../../../external-log/etcd/etcd-client.ts';
import { EtcdLog } from '../../../external-log/etcd/etcd-log.ts';
import { PostgresLog } from '../../../external-log/postgres/postgres-log.ts';
import { decodeRecord, encodeRecord, RecordError } from '../../../external-log/record.ts';
import { historyId, LogReplacedError } from '../../../external-log/succession.ts';
import { STORE_PASSWORD } from '../../../external-log/testing/credentials.ts';
import { ensureLog } from '../../../external-log/testing/ensure-log.ts';
import { EtcdServer, hasEtcd } from '../../../external-log/testing/etcd-server.ts';
import { hasPostgres, PostgresServer } from '../../../external-log/testing/postgres-server.ts';
import { type AppendResult, LOG_BEGINNING, type ManagedLog, StoreUnreachableError } from '../../../external-log/types.ts';
import { newMember, stateDirOf, writeNewIdentity } from '../../../main/offline/new-lineage.ts';
import { openStore } from '../../../main/open-store.ts';
import { statePath, writeStatePointer } from '../../../node/snapshots/state-pointer.ts';
import { confOfMembers } from '../../../state/member-info.ts';
import { SqliteStateMachine } from '../../../state/sqlite-state-machine.ts';
import { runCli } from '../../run-cli.ts';
import { captureIo, type CliResult, TestWorkspace } from '../../testing/test-io.ts';

const FORK = { term: 3, index: 40 };
const CARD = { name: 'n1', incarnation: '1', peer: 'n1:1', url: 'http://n1' };

interface TestStore {
  readonly url: string;
  /** Number of rows or keys in the whole store. */
  size(): Promise<number>;
  remove(): Promise<void>;
}

async function startPostgres(): Promise<TestStore & { readonly server: PostgresServer }> {
  const server = await PostgresServer.start();
  const counts = ['log', 'record', 'snapshot', 'snapshot_part', 'node'].map((table) => `(SELECT count(*) FROM confman_${table})`);
  return { server, url: server.url, size: async () => Number(server.sql(`SELECT ${counts.join(' + ')}`)), remove: () => server.remove() };
}

async function startEtcd(): Promise<TestStore & { readonly server: EtcdServer; readonly client: EtcdClient }> {
  const server = await EtcdServer.start();
  const client = new EtcdClient({ urls: [server.url], password: () => STORE_PASSWORD }, 'confman/probe');
  return {
    server,
    client,
    url: server.url,
    size: async () => (await client.range({ key: 'confman/', end: 'confman0', keysOnly: true })).length,
    remove: async () => {
      client.close();
      await server.remove();
    },
  };
}

let workspace: TestWorkspace;
/** Each test has a cluster name of its own. */
let [name, tests] = ['', 0];
beforeEach(() => {
  // On a busy machine, a login can take longer than the default.
  vi.stubEnv('PGCONNECT_TIMEOUT', '120');
  workspace = new TestWorkspace();
  name = `prod${(tests += 1)}`;
  makeDataDirectory('a', FORK);
  makeDataDirectory('b', { ...FORK, term: 4 });
});
afterEach(() => workspace.remove());

function makeDataDirectory(folder: string, position: LogPosition): void {
  const dir = join(workspace.cwd, folder);
  mkdirSync(stateDirOf(dir), { recursive: true });
  const identity = { group: 'default', clusterId: 'c0c0c0c0', lineages: [{ id: '11110000', forkIndex: null }] };
  const path = statePath(stateDirOf(dir), 'default', 1);
  SqliteStateMachine.open(path, { create: { identity, confState: confOfMembers([]), members: [], position, level: 1 } }).close();
  writeStatePointer(stateDirOf(dir), 'default', { format: 1, generation: 1, installedAt: null });
  writeNewIdentity(dir, { clusterId: 'c0c0c0c0', clusterName: name, lineageId: '11110000' }, newMember('n1', '', ''), []);
}

async function appendTo(log: ManagedLog, after: LogPosition): Promise<AppendResult['kind']> {
  return (await log.append(after, encodeRecord(after, after.term, 'n1', [Buffer.from('a')]))).kind;
}

function commandsOn(store: () => TestStore) {
  // It runs the sources instead of the bundle, so that a test can make a call of the driver fail.
  const log = async (line: string): Promise<CliResult> => {
    const { io, ended } = captureIo(workspace.cwd, { env: { CONFMAN_LOG_PASSWORD: STORE_PASSWORD } });
    return ended(await runCli(['log', ...line.replace('NAME', name).split(' '), '--log', store().url, '--cluster-name', name], io));
  };
  const succeeds = async (line: string): Promise<string> => {
    const { code, stdout, stderr } = await log(line);
    expect([code, stderr]).toEqual([0, '']);
    return stdout;
  };
  /** Also checks that the store keeps its size. */
  const fails = async (line: string): Promise<string> => {
    const before = await store().size();
    const { code, stderr } = await log(line);
    expect([code === 0, await store().size()], stderr).toEqual([false, before]);
    return stderr;
  };
  const connect = async (): Promise<ManagedLog> => {
    const connection = await openStore({ log: [store().url], logPassword: STORE_PASSWORD, clusterName: name });
    onTestFinished(() => connection.close());
    await connection.identity();
    return connection;
  };
  return { log, succeeds, fails, connect };
}

function logCommandSuite(store: () => TestStore, driver: { readonly prototype: ManagedLog }): void {
  const { log, succeeds, fails, connect } = commandsOn(store);
  const REPLACE = 'create --from b --replace --confirm NAME';
  const currentHistory = async (): Promise<string> => historyId(must(await (await connect()).identity(), 'there is a log'));
  const interrupt = async (line: string, call: 'putPart' | 'finish' = 'finish'): Promise<void> => {
    const failing = vi.spyOn(driver.prototype, call).mockRejectedValue(new StoreUnreachableError('the server restarts'));
    expect((await log(line)).stderr).toContain('may be unfinished: the server restarts. Repeat this command');
    failing.mockRestore();
  };
  const expectFinished = async (fork: LogPosition): Promise<void> => {
    const node = await connect();
    expect((await node.snapshots()).map(({ position }) => position)).toEqual([fork]);
    expect(await node.head()).toMatchObject({ index: fork.index + 1, writer: '' });
  };

  test.each(['putPart', 'finish'] as const)('a repeat completes a log after a failure of %s, and then leaves it alone', async (call) => {
    await interrupt('create --from a', call);
    const history = await currentHistory();
    for (const line of ['create', 'create --from b']) expect(await fails(line)).toContain('is unfinished, so nodes cannot start');
    mkdirSync(join(workspace.cwd, 'a', 'for-store-killed'));
    expect(await succeeds('create --from a')).toMatch(/^The log of \w+ \(c0c0c0c0\) continues after version 3:40/);
    expect(readdirSync(join(workspace.cwd, 'a')).join()).not.toContain('for-store');
    expect(await succeeds('create --from a')).toContain('the log is complete already.');
    await expectFinished(FORK);
    const node = await connect();
    await appendTo(node, await node.head());
    expect(await succeeds('create --from a')).toContain('nodes have written to it since');
    expect(await fails('create --from b')).toMatch(new RegExp(`already; nothing was changed.*add --replace --confirm '${name}'`));
    expect(await currentHistory()).toBe(history);
  });

  test.each([false, true])('completes a log that 0.9.0 has left unfinished (with its snapshot: %s)', async (hasSnapshot) => {
    const old = await connect();
    const lineages = [
      { id: '11110000', forkIndex: FORK.index },
      { id: '22220000', forkIndex: null },
    ];
    await old.create({ clusterId: 'c0c0c0c0', lineages, level: 1 }, FORK);
    await old.putPart('3-40-a', 0, Buffer.from('state'));
    if (hasSnapshot) await old.putSnapshot({ id: '3-40-a', position: FORK, maker: 'offline', parts: 1, bytes: 5 });
    expect(await fails('create --from b')).toContain('nothing was changed');
    await succeeds('create --from a');
    await expectFinished(FORK);
    expect(await currentHistory()).toBe('c0c0c0c0.22220000');
  });

  test('of two runs that complete a log at once, only one stores its copy', async () => {
    await interrupt('create --from a');
    cpSync(join(workspace.cwd, 'a'), join(workspace.cwd, 'copy'), { recursive: true });
    const late = vi.spyOn(driver.prototype, 'finish').mockImplementationOnce(async function (this: ManagedLog, snapshot, record) {
      late.mockRestore();
      await succeeds('create --from copy');
      return this.finish(snapshot, record);
    });
    expect(await succeeds('create --from a')).toContain('complete already');
    await expectFinished(FORK);
  });

  test('a run whose log is replaced during the upload fails, and leaves the new log alone', async () => {
    const late = vi.spyOn(driver.prototype, 'finish').mockImplementationOnce(async function (this: ManagedLog, snapshot, record) {
      late.mockRestore();
      await succeeds(REPLACE);
      return this.finish(snapshot, record);
    });
    expect(await log('create --from a')).toMatchObject({ code: 1, stderr: expect.stringContaining('another command') as unknown });
    await expectFinished({ ...FORK, term: 4 });
  });

  test('of two that replace one log, the second changes nothing', async () => {
    await succeeds('create');
    const late = await connect();
    await succeeds(REPLACE);
    expect(await late.replace({ clusterId: 'd0d0d0d0', lineages: [], level: 1 }, LOG_BEGINNING)).toBe(false);
    expect(await late.deleteAll()).toBe(false);
    await expectFinished({ ...FORK, term: 4 });
  });

  test('--replace needs the name, and ends the old log for its nodes, also after its data is deleted', async () => {
    await succeeds('create --from a');
    const old = await connect();
    const end = await old.head();
    expect(await fails('create --from b --replace')).toContain(`add --confirm '${name}'`);
    expect(await fails('create --from b --replace --confirm other')).toContain('names another cluster');
    expect(await fails('create --replace --confirm NAME')).toContain('needs --from');
    expect(await succeeds(REPLACE)).toContain(`log delete --confirm ${name} with the same --log and --cluster-name`);
    const expectEnded = async (): Promise<void> => {
      await expect(old.head()).rejects.toThrow(LogReplacedError);
      for (const after of [end, FORK, await (await connect()).head()]) expect(await appendTo(old, after)).not.toBe('appended');
      await expectFinished({ ...FORK, term: 4 });
    };
    await expectEnded();
    expect([(await old.read(1, 10)).length, (await old.snapshots()).length]).toEqual([2, 1]);
    expect((await old.names()).filter((each) => each.startsWith(name))).toEqual([name]);
    await succeeds('create --from a --replace --confirm NAME');
    await succeeds(REPLACE);
    expect(await succeeds('delete --confirm NAME')).toContain('Deleted the replaced logs');
    expect([await old.read(1, 10), await old.snapshots()]).toEqual([[], []]);
    await expectEnded();
  });

  test('--replace ends a log whose writer keeps appending, after the last acknowledged record', async () => {
    await succeeds('create');
    const writer = await connect();
    let end: LogPosition = LOG_BEGINNING;
    const writing = (async () => {
      while ((await appendTo(writer, end)) === 'appended') end = { ...end, index: end.index + 1 };
    })();
    await succeeds(REPLACE);
    await writing;
    expect((await writer.read(end.index, 10)).map(({ last }) => last)).toEqual([end.index]);
  });

  test('an interrupted replacement keeps the old data, and a repeat completes it, but never discards later writes', async () => {
    await succeeds('create --from a');
    await interrupt(REPLACE);
    const history = await currentHistory();
    expect(await fails('delete --confirm NAME')).toContain('is unfinished; nothing was deleted');
    await succeeds(REPLACE);
    expect(await succeeds(REPLACE)).toContain('complete already');
    await expectFinished({ ...FORK, term: 4 });
    const node = await connect();
    await appendTo(node, await node.head());
    expect(await fails(REPLACE)).toContain('nodes have written to it since; nothing was changed');
    expect(await currentHistory()).toBe(history);
  });

  test('the current log is deleted only on request, once its nodes have left, and without a trace', async () => {
    const neighbour = `${name}-b`;
    await ensureLog([store().url], neighbour);
    const before = await store().size();
    await succeeds('create --from a --replace --confirm NAME');
    expect(await succeeds('delete --confirm NAME')).toContain('Nothing was deleted: the store has only the current log');
    await succeeds(REPLACE);
    const node = await connect();
    await node.announce(CARD);
    await node.noteMissing({ node: 'n1', ...FORK });
    expect(await fails('delete --current')).toContain('add --confirm');
    expect(await fails('delete --current --confirm NAME')).toContain('in use by n1');
    await node.forget(CARD.name);
    await succeeds('delete --current --confirm NAME');
    expect(await store().size()).toBe(before);
    expect(await succeeds('delete --current --confirm NAME')).toContain('has no log of');
  });

  test('a node of a deleted log takes no later log with that name for its own', async () => {
    await succeeds('create');
    const old = await connect();
    await appendTo(old, LOG_BEGINNING);
    await succeeds('delete --current --confirm NAME');
    await succeeds('create');
    await expect(old.head()).rejects.toThrow('no longer exists');
    expect(await appendTo(old, LOG_BEGINNING)).not.toBe('appended');
    expect(await (await connect()).head()).toMatchObject(LOG_BEGINNING);
  });
}

describe.runIf(hasPostgres)('with a PostgreSQL (apt-get install postgresql)', () => {
  let store: Awaited<ReturnType<typeof startPostgres>>;
  beforeAll(async () => {
    store = await startPostgres();
    await ensureLog([store.url]);
  });
  afterAll(() => store.remove());
  logCommandSuite(() => store, PostgresLog);
  const { succeeds } = commandsOn(() => store);

  test('a replaced log ends with a seal, which no node can apply', async () => {
    await succeeds('create');
    await succeeds('create --from a --replace --confirm NAME');
    const row = store.server.sql(`SELECT first, last, term, encode(body, 'hex') FROM confman_record JOIN confman_log USING (log)
      WHERE name LIKE '${name}/%' ORDER BY first DESC LIMIT 1`);
    const [first, last, term, body = ''] = row.split('|');
    const record = { first: Number(first), last: Number(last), term: Number(term), writer: '', body: Buffer.from(body, 'hex') };
    expect([record.first, record.last > 2 ** 48]).toEqual([LOG_BEGINNING.index + 1, true]);
    expect(() => decodeRecord(record)).toThrow(RecordError);
  });

  test('deletes the log that a move has left, where the role may not insert', async () => {
    const before = await store.size();
    await succeeds('create --from a');
    store.server.sql('REVOKE INSERT ON confman_record FROM confman');
    onTestFinished(() => void store.server.sql('GRANT INSERT ON confman_record TO confman'));
    await succeeds('delete --current --confirm NAME');
    expect(await store.size()).toBe(before);
  });
});

describe.runIf(hasEtcd)('with an etcd (apt-get install etcd-server)', () => {
  let store: Awaited<ReturnType<typeof startEtcd>>;
  beforeAll(async () => {
    store = await startEtcd();
    await ensureLog([store.url]);
  });
  afterAll(() => store.remove());
  logCommandSuite(() => store, EtcdLog);
  const { succeeds, fails, connect } = commandsOn(() => store);

  test('the current log is kept while etcd is full, because nodes cannot say that they use it', async () => {
    await succeeds('create --from a');
    const [ACTIVATE, DEACTIVATE, NO_SPACE] = [1, 2, 1];
    const alarm = async (action: number): Promise<void> =>
      void (await store.server.admin('Maintenance/Alarm', { 1: action, 2: 1, 3: NO_SPACE }));
    await alarm(ACTIVATE);
    onTestFinished(() => alarm(DEACTIVATE));
    await expect((await connect()).announce(CARD)).rejects.toThrow('space exceeded');
    expect(await fails('delete --current --confirm NAME')).toMatch(/nodes may use the log.*space exceeded.*nothing was deleted/);
  });

  test('the first log of a name has format 1, and its replacement leaves nothing there to follow or append to', async () => {
    const read = async (key: string): Promise<string | undefined> => (await store.client.get(`confman/${name}/${key}`))?.toString();
    await succeeds('create --from a');
    expect([JSON.parse((await read('log')) ?? ''), await read('at')]).toMatchObject([{ clusterId: 'c0c0c0c0' }, expect.any(String)]);
    expect(await (await connect()).facts()).not.toHaveProperty('format');
    await succeeds('create --from b --replace --confirm NAME');
    expect(await (await connect()).facts()).toHaveProperty('format', 2);
    expect([await read('log'), await read('at'), await read('end')]).toEqual([expect.stringMatching(/^format 2/), undefined, undefined]);
  });
});
