/** Tests that every store of a shared log has to pass. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { LogPosition } from '../../../lib/contract/model.ts';
import { decodeRecord, encodeRecord } from '../record.ts';
import { LOG_BEGINNING, type LogIdentity, type LogRecord, type ExternalLog, StoreUnreachableError, READ_BYTES } from '../types.ts';

export interface SuiteStore {
  /** Opens another connection to the same store. */
  connect(): ExternalLog;
  end(): Promise<void>;
}

const identity: LogIdentity = { clusterId: 'c0c0c0c0', lineages: [{ id: '11110000', forkIndex: null }], level: 1 };

function recordAfter(after: LogPosition, term: number, writer: string, ...texts: readonly string[]): LogRecord {
  return encodeRecord(
    after,
    term,
    writer,
    texts.map((text) => Buffer.from(text)),
  );
}

/** Appends records one after the other, as a writer does. @returns how many were appended */
async function writeAll(log: ExternalLog, writer: string, count: number): Promise<number> {
  let appended = 0;
  for (let number = 0; number < count; number += 1) {
    const head = await log.head();
    const result = await log.append(head, recordAfter(head, head.term + 1, writer, `${writer}-${number}`));
    if (result.kind === 'appended') appended += 1;
    else expect(result.kind).toBe('moved');
  }
  return appended;
}

export function logSuite(name: string, begin: () => Promise<SuiteStore>): void {
  describe(`${name} keeps to the port`, () => {
    let store: SuiteStore;
    let log: ExternalLog;
    beforeAll(async () => {
      store = await begin();
      log = store.connect();
    });
    afterAll(() => store.end());

    test('has no log before one is created, and then the same one for everybody', async () => {
      expect(await log.identity()).toBeNull();
      await expect(log.head()).rejects.toThrow(StoreUnreachableError);
      expect(await log.create(identity, LOG_BEGINNING)).toBe('created');
      expect(await log.create({ ...identity, clusterId: 'd0d0d0d0' }, LOG_BEGINNING)).toBe('exists');
      const other = store.connect();
      expect(await other.identity()).toEqual(identity);
      expect(await log.identity()).toEqual(identity);
      expect(await other.head()).toMatchObject({ ...LOG_BEGINNING, writer: '' });
      await other.close();
    });

    test('appends after the last entry only: not at an old one, nor at the right index with another term', async () => {
      const first = recordAfter(LOG_BEGINNING, 7, 'n1', 'a', 'b');
      expect((await log.append(LOG_BEGINNING, first)).kind).toBe('appended');
      expect((await log.append(LOG_BEGINNING, first)).kind).toBe('moved');
      expect((await log.append(LOG_BEGINNING, recordAfter(LOG_BEGINNING, 9, 'n2', 'x'))).kind).toBe('moved');
      const wrong = { term: 6, index: 3 };
      expect((await log.append(wrong, recordAfter(wrong, 9, 'n2', 'x'))).kind).toBe('moved');
      expect(await log.head()).toMatchObject({ term: 7, index: 3, writer: 'n1' });
    });

    test('gives every record back as it was, from the one that holds an index on', async () => {
      const head = await log.head();
      const next = recordAfter(head, 8, 'n2', 'c', '');
      expect((await log.append(head, next)).kind).toBe('appended');
      const [holding, behind] = await log.read(3, 10);
      expect(holding).toMatchObject({ first: 2, last: 3, term: 7, writer: 'n1' });
      expect(behind === undefined ? null : decodeRecord(behind).entries.map(String)).toEqual(['c', '']);
      expect(await log.read(3, 1)).toHaveLength(1);
      expect(await log.read(6, 10)).toEqual([]);
    });

    test('takes one of two that write at the same time', async () => {
      const other = store.connect();
      await other.identity();
      const head = await log.head();
      const results = await Promise.all([
        log.append(head, recordAfter(head, 20, 'n1', 'one')),
        other.append(head, recordAfter(head, 21, 'n2', 'two')),
      ]);
      expect(results.map(({ kind }) => kind).toSorted()).toEqual(['appended', 'moved']);
      await other.close();
    });

    test('shows no gap to a reader beside four writers', async () => {
      const writers = await Promise.all(
        ['a', 'b', 'c', 'd'].map(async (writer) => {
          const connection = store.connect();
          await connection.identity();
          return { writer, connection };
        }),
      );
      const before = await log.head();
      const end = new AbortController();
      const written = Promise.all(writers.map(({ writer, connection }) => writeAll(connection, writer, 40))).finally(() => end.abort());
      let { index } = before;
      let reads = 0;
      while (!end.signal.aborted) {
        for (const { first, last } of await log.read(index + 1, 100)) {
          expect(first).toBe(index + 1);
          index = last;
        }
        reads += 1;
      }
      const appended = (await written).reduce((sum, count) => sum + count, 0);
      expect((await log.head()).index).toBe(before.index + appended);
      expect([appended >= 40, reads > 1]).toEqual([true, true]);
      await Promise.all(writers.map(({ connection }) => connection.close()));
    });

    test('keeps a record of the greatest size that it promises', async () => {
      const head = await log.head();
      const text = 'x'.repeat(Math.min(log.recordBytesMax, 5 * 1024 * 1024) - 100);
      expect((await log.append(head, recordAfter(head, head.term, 'n1', text))).kind).toBe('appended');
      const [record] = await log.read(head.index + 1, 1);
      expect(record === undefined ? 0 : decodeRecord(record).entries[0]?.byteLength).toBe(text.length);
    });

    test('limits a read by bytes, and still gives every record', async () => {
      const before = await log.head();
      let end: LogPosition = before;
      for (const bytes of [10, 900_000, 900_000, 900_000, 10, 900_000]) {
        const record = recordAfter(end, end.term, 'n1', 'x'.repeat(bytes));
        await log.append(end, record);
        end = { term: record.term, index: record.last };
      }
      const sizes: number[] = [];
      for (let { index } = before; index < end.index;) {
        const records = await log.read(index + 1, 64);
        expect(records[0]?.first).toBe(index + 1);
        sizes.push(records.reduce((sum, { body }) => sum + body.byteLength, 0));
        index = records.at(-1)?.last ?? end.index;
      }
      expect(Math.max(...sizes)).toBeLessThanOrEqual(READ_BYTES);
      expect(sizes.length).toBeLessThan(6);
    });

    test('keeps snapshots that are whole and of its own history, until they are dropped', async () => {
      const descriptor = { id: 's1', position: { term: 7, index: 3 }, maker: 'n1@1', parts: 2, bytes: 5 };
      await log.putPart('s1', 0, Buffer.from('abc'));
      expect(await log.putSnapshot(descriptor)).toBe(false);
      expect(await log.snapshots()).toEqual([]);
      await log.putPart('s1', 1, Buffer.from('de'));
      expect(await log.putSnapshot({ ...descriptor, position: { term: 6, index: 3 } })).toBe(false);
      expect(await log.putSnapshot({ ...descriptor, position: { term: 7, index: 1_000_000 } })).toBe(false);
      expect(await log.putSnapshot(descriptor)).toBe(true);
      expect((await log.snapshots()).map(({ ageMs: _ageMs, ...seen }) => seen)).toEqual([descriptor]);
      expect([String(await log.part('s1', 1)), await log.part('s1', 2)]).toEqual(['de', null]);
      await log.dropSnapshot('s1');
      expect([await log.snapshots(), await log.part('s1', 0)]).toEqual([[], null]);
    });

    test('trims whole records behind a snapshot that is there, and never the last one', async () => {
      const head = await log.head();
      const snapshot = async (id: string, position: LogPosition): Promise<string> => {
        await log.putPart(id, 0, Buffer.from('state'));
        expect(await log.putSnapshot({ id, position, maker: 'n1@1', parts: 1, bytes: 5 })).toBe(true);
        return id;
      };
      const after = { term: 7, index: 3 };
      const behind = await log.bytesAfter(after.index);
      expect(behind).toBeGreaterThan(await log.bytesAfter(after.index + 2));
      expect(await log.bytesAfter(head.index)).toBe(0);
      await log.trim('s1');
      expect((await log.read(1, 1))[0]).toMatchObject({ first: 1, last: 1 });
      // The second record contains the entries 2 and 3.
      await log.trim(await snapshot('t1', { term: 7, index: 2 }));
      expect((await log.read(1, 1))[0]).toMatchObject({ first: 2, last: 3 });
      await log.trim(await snapshot('t2', head));
      expect(await log.read(1, 10)).toMatchObject([{ last: head.index }]);
      expect(await log.head()).toEqual(head);
      expect((await log.append(head, recordAfter(head, head.term, 'n1', 'on'))).kind).toBe('appended');
    });

    test('reports its name and its first index', async () => {
      const [first] = await log.read(1, 1);
      expect(await log.facts()).toMatchObject({ name: expect.stringMatching(/^\w/) as unknown, from: first?.first });
    });

    test('keeps one note on missing entries per node and term, apart from the nodes', async () => {
      const entry = { node: 'n10', term: 5, index: 9 };
      for (const each of [{ ...entry, index: 8 }, entry, { ...entry, node: 'n1' }]) await log.noteMissing(each);
      await log.forgetMissing('n1');
      expect([await log.missing(), await log.nodes()]).toEqual([[entry], []]);
    });

    test('lists the nodes that have announced themselves', async () => {
      const descriptor = { name: 'n1', incarnation: '1', peer: 'n1:1', url: 'http://n1' };
      await log.announce(descriptor);
      await log.announce({ ...descriptor, incarnation: '2' });
      await log.announce({ ...descriptor, name: 'n2' });
      await log.forget('n2');
      const [seen, ...rest] = await log.nodes();
      expect([{ ...seen, ageMs: 0 }, rest]).toEqual([{ ...descriptor, incarnation: '2', ageMs: 0 }, []]);
      expect(seen?.ageMs).toBeGreaterThanOrEqual(0);
    });
  });
}
