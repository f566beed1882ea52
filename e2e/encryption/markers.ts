/** Writes recognizable values into a namespace, and knows the traces that they leave without encryption. */
import { hash, randomBytes } from 'node:crypto';
import { expect } from 'vitest';
import { entryPath } from '../../lib/contract/api-paths.ts';
import type { EntryType } from '../../lib/contract/model.ts';
import { EventReader } from '../../server/http/testing/sse.ts';
import { revisionHash } from '../../server/state/value-hash.ts';
import type { RawResponse } from '../cluster/http.ts';
import { until } from '../../testing/harness/until.ts';
import type { EncryptionFixture } from './fixture.ts';
import type { Trace } from './traces.ts';

interface Revision {
  readonly revision: number;
  readonly value: string | null;
  readonly type: EntryType;
  readonly version: string;
  readonly author: string;
  readonly message: string;
}

/** Capital letters of the Deseret alphabet. They take four bytes each, and only the search index has them in lower case. */
const LETTERS = { first: 0x1_04_00, count: 40 } as const;
/** By test file, so that a simulated run does not depend on the files before it. */
const lettersUsed = new Map<string | undefined, number>();

function nextLetter(): string {
  const { testPath } = expect.getState();
  const used = lettersUsed.get(testPath) ?? 0;
  lettersUsed.set(testPath, used + 1);
  return String.fromCodePoint(LETTERS.first + (used % LETTERS.count));
}

/** The four bytes of a CRC would also occur by chance, so the two columns before it in SQLite's record are included. */
function storedCrc(namespace: string, key: string, { revision, value, type, version, author, message }: Revision): Buffer {
  const [term = 0, index = 0] = /(\d+):(\d+)/.exec(version)?.slice(1).map(Number) ?? [];
  const crc = revisionHash({ namespace, key, revision, type, position: { term, index } }, value ?? '');
  const integer = Buffer.alloc([1, 2, 3, 4].find((bytes) => crc < 2 ** (8 * bytes - 1)) ?? 6);
  integer.writeIntBE(crc, 0, integer.length);
  return Buffer.concat([Buffer.from(author + message), integer]);
}

export class Markers {
  readonly traces: Trace[] = [];
  readonly #fixture: EncryptionFixture;
  readonly #namespace: string;
  readonly #path: string;
  readonly #values = new Map<string, string>();
  readonly #keys = new Set<string>();
  readonly #requests: string[] = [];

  constructor(fixture: EncryptionFixture, namespace: string) {
    this.#fixture = fixture;
    this.#namespace = namespace;
    this.#path = `/api/v1/namespaces/${namespace}`;
  }

  /** The marker with this name. It is made on first use. */
  value(name: string): string {
    const known = this.#values.get(name);
    if (known !== undefined) return known;
    const text = `marker-${randomBytes(8).toString('hex')}`;
    const letter = nextLetter();
    this.traces.push(
      { kind: 'value', of: name, bytes: Buffer.from(text) },
      // The index leaves out the prefix that a trigram shares with the one before it.
      { kind: 'trigram', of: name, bytes: Buffer.from(letter.toLowerCase().repeat(2)) },
    );
    this.#values.set(name, `${text}-${letter.repeat(3)}`);
    return this.value(name);
  }

  tracesOf(name: string): readonly Trace[] {
    return this.traces.filter(({ of }) => of === name);
  }

  /** Returns the text of a request body with a marker, and records its hash. */
  #body(name: string, make: (value: string) => unknown): string {
    const body = make(this.value(name));
    const text = typeof body === 'string' ? body : JSON.stringify(body);
    this.traces.push({ kind: 'request-hash', of: name, bytes: Buffer.from(hash('sha256', text)) });
    return text;
  }

  #operations(key: string, name: string, more: object = {}): string {
    return this.#body(name, (value) => ({ ...more, operations: [{ op: 'put', key, value }] }));
  }

  /** Expects the marker in the newest revision of a key, and records its CRC. */
  async #written(key: string, name = key): Promise<void> {
    const newest = (await this.history(key))[0] as Revision;
    expect(newest.value).toBe(this.value(name));
    this.#keys.add(key);
    this.traces.push({ kind: 'crc', of: name, bytes: storedCrc(this.#namespace, key, newest) });
  }

  async history(key: string, fixture = this.#fixture): Promise<readonly Revision[]> {
    return (await fixture.ok('GET', `${entryPath(this.#namespace, key)}/history`)).json['items'] as readonly Revision[];
  }

  async put(key: string, name = key, headers: Readonly<Record<string, string>> = {}): Promise<RawResponse> {
    const body = this.#body(name, (value) => ({ value }));
    const response = await this.#fixture.ok('PUT', entryPath(this.#namespace, key), body, headers);
    await this.#written(key, name);
    return response;
  }

  /** Sends a write to an existing key that the state machine refuses, so that it is in the log all the same. */
  async refused(key: string, name: string): Promise<void> {
    const body = this.#body(name, (value) => ({ value }));
    expect((await this.#fixture.send('PUT', entryPath(this.#namespace, key), body, { 'if-none-match': '*' })).status).toBe(412);
  }

  /** Opens a change request. @returns its path */
  async propose(key: string, name: string): Promise<string> {
    return this.#opened(await this.#fixture.ok('POST', `${this.#path}/change-requests`, this.#operations(key, name, { title: 'Change' })));
  }

  #opened({ json }: RawResponse): string {
    const path = `${this.#path}/change-requests/${String(json['number'])}`;
    this.#requests.push(path);
    return path;
  }

  /** Uses the routes that write entries directly. */
  async writeEntries(): Promise<void> {
    const fixture = this.#fixture;
    await this.put('put');
    await this.refused('put', 'refused');
    await fixture.ok('POST', `${this.#path}/batch`, this.#operations('batch', 'batch'));
    await this.put('restored');
    await fixture.ok('DELETE', `${this.#path}/config/restored`);
    await fixture.ok('POST', `${this.#path}/config/restored/restore`, { revision: 1 });
    await fixture.ok('PUT', `/v1/kv/${this.#namespace}/kv`, this.#body('kv', String));
    const transaction = this.#body('txn', (value) => [
      { KV: { Verb: 'set', Key: `${this.#namespace}/txn`, Value: Buffer.from(value).toString('base64') } },
    ]);
    await fixture.ok('PUT', '/v1/txn', transaction);
    for (const key of ['batch', 'restored', 'kv', 'txn']) await this.#written(key);
  }

  /** Creates, edits, publishes and reverts a change request, and offers a candidate to an instance. */
  async writeChangeRequests(): Promise<void> {
    const fixture = this.#fixture;
    await this.put('reviewed', 'reverted');
    const request = await this.propose('reviewed', 'proposed');
    await fixture.ok('POST', `${request}/edits`, this.#operations('reviewed', 'edited', { iteration: 1 }));
    await fixture.ok('POST', `${request}/publish`, { iteration: 2 });
    await this.#written('reviewed', 'edited');
    await fixture.ok('POST', `${this.#opened(await fixture.ok('POST', `${request}/revert`, {}))}/publish`, { iteration: 1 });
    await this.#written('reviewed', 'reverted');

    const instance = await EventReader.open(
      `${fixture.running[0]?.url}/api/v1/watch?namespace=${this.#namespace}&subtree=false&values=true`,
      {
        'x-api-key': fixture.cluster.adminKey,
        'x-confman-instance': 'a'.repeat(32),
      },
    );
    await until('the instance is connected', async () => (await fixture.ok('GET', `${this.#path}/rollout`)).json['instances'] === 1);
    const rollout = await this.propose('candidate', 'candidate');
    await fixture.ok('POST', `${rollout}/publish`, { iteration: 1, rollout: { stages: [100] } });
    expect(await instance.next(({ data }) => JSON.stringify(data).includes(this.value('candidate')))).toMatchObject({ event: 'rollout' });
    await fixture.ok('POST', `${rollout}/rollout`, { id: (await fixture.ok('GET', `${rollout}/rollout`)).json['id'], action: 'pause' });
    instance.close();
  }

  static async byEveryRoute(fixture: EncryptionFixture, namespace: string): Promise<Markers> {
    const markers = new Markers(fixture, namespace);
    await markers.writeEntries();
    await markers.writeChangeRequests();
    return markers;
  }

  /** The histories of all keys and the changes of all requests. */
  async readAll(fixture = this.#fixture): Promise<readonly unknown[]> {
    return Promise.all([
      ...[...this.#keys].map(async (key) => this.history(key, fixture)),
      ...this.#requests.map(async (path) => (await fixture.ok('GET', path)).json['changes']),
    ]);
  }
}
