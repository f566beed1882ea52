/** Three nodes in memory with two encryption keys. Each test gets new ones, and runs the driver of rewrites itself. */
import { expect, onTestFinished } from 'vitest';
import type { EncryptionStatus } from '../../../../lib/contract/schemas/encryption.ts';
import { idOfKey } from '../../../libraries/encryption/keyring.ts';
import { createRouting } from '../../../services/routing/routing.ts';
import { EncryptionJob } from '../job.ts';
import type { GroupClient } from '../../../jobs/group-client.ts';
import { connectMemory } from '../../../state/database.ts';
import { TestNamespace } from '../../change-requests/testing/review-fixture.ts';
import { ShardsFixture, entry } from '../../shards/testing/shards-fixture.ts';
import type { SuiteResponse, SuiteRequest } from '../../../http/testing/suite-api.ts';
import { TEST_SETTINGS, type TestApiOptions } from '../../testing/test-api.ts';
import { valueGate } from '../../restricted/gate.ts';
import { ReadAudit } from '../../restricted/read-audit.ts';

export const OLD_KEY = Buffer.alloc(32, 1);
export const NEW_KEY = Buffer.alloc(32, 2);

export class EncryptionFixture extends TestNamespace {
  static async start(options: TestApiOptions = {}): Promise<EncryptionFixture> {
    const fixture = await ShardsFixture.start(options);
    onTestFinished(async () => fixture.apis.close());
    const started = new EncryptionFixture(fixture, new Map([['root', fixture.apis.adminKey]]), 'shop');
    started.distribute([OLD_KEY, NEW_KEY]);
    return started;
  }

  distribute(keys: readonly Buffer[]): void {
    for (const { keyring } of this.fixture.apis.cluster.engines) keyring.replace(keys);
  }

  async activate(key: Buffer, request?: SuiteRequest): Promise<SuiteResponse> {
    return this.fixture.api.put('/api/v1/cluster/encryption', { keyId: idOfKey(key) }, request);
  }

  async status(): Promise<EncryptionStatus> {
    return (await this.fixture.api.get('/api/v1/cluster/encryption')).json as EncryptionStatus;
  }

  /** Writes revisions of the key `k`. */
  async write(...values: readonly string[]): Promise<void> {
    for (const value of values) expect((await this.fixture.api.put(entry('shop'), { value })).status).toBeLessThan(300);
  }

  async history(): Promise<readonly Record<string, unknown>[]> {
    return (await this.fixture.api.get(`${entry('shop')}/history`)).json['items'] as readonly Record<string, unknown>[];
  }

  async purge(revisions: readonly number[], query = 'confirm=shop', request?: SuiteRequest): Promise<SuiteResponse> {
    return this.fixture.api.post(`${entry('shop')}/purge?${query}`, { revisions }, request);
  }

  /** Leaves revisions of `k` in `default`, in an archive and in the group `b`, which then keeps the namespace. */
  async scatter(...values: readonly [string, string, string]): Promise<void> {
    const { fixture } = this;
    await this.write(values[0]);
    for (const [at, group] of ['a', 'b'].entries()) {
      await fixture.group(group);
      await fixture.routed('shop', group);
      await this.write(values[at + 1] ?? '');
    }
    expect((await fixture.api.delete('/api/v1/cluster/groups/a')).status).toBeLessThan(300);
    await fixture.driver.retire('a');
  }

  /** Makes one round with a new driver, as after a change of leader. @param before runs between each read and its proposal */
  async step(before?: (...proposal: Parameters<GroupClient['propose']>) => unknown): Promise<boolean> {
    const engine = this.fixture.apis.cluster.engine('n1');
    const { groupClient } = createRouting(engine, TEST_SETTINGS, () => 0, valueGate(new ReadAudit(engine, () => 0)));
    const client = groupClient(new AbortController().signal);
    const propose = client.propose.bind(client);
    client.propose = async (group, body) => {
      await before?.(group, body);
      return propose(group, body);
    };
    return new EncryptionJob(engine, client).step();
  }

  async settle(before?: Parameters<EncryptionFixture['step']>[0]): Promise<void> {
    for (let round = 0; await this.step(before); round += 1) expect(round).toBeLessThan(200);
    const { engines } = this.fixture.apis.cluster;
    for (const group of engines[0]?.groups() ?? [])
      expect(new Set(engines.map((engine) => engine.read(group, { type: 'hash' }).data)).size).toBe(1);
  }

  /** The tables with a row that contains a text, as `group.table`. */
  tablesWith(text: string): readonly string[] {
    const engine = this.fixture.apis.cluster.engine('n2');
    return engine.groups().flatMap((group) => {
      const { sqlite } = connectMemory(engine.serialize(group));
      const tables = sqlite.prepare<[], string>("SELECT name FROM sqlite_master WHERE type = 'table' ORDER BY name").pluck().all();
      return tables
        .filter((table) => sqlite.prepare(`SELECT * FROM ${table}`).raw().all().join().includes(text))
        .map((table) => `${group}.${table}`);
    });
  }
}
