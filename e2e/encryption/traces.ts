/** Searches everything that a cluster stores for byte sequences that reveal a value. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { idOfKey } from '../../server/libraries/encryption/keyring.ts';
import { connectReader } from '../../server/state/database.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { until, untilSettled } from '../../testing/harness/until.ts';
import { type EncryptionFixture, LATEST } from './fixture.ts';

export interface Trace {
  readonly kind: 'value' | 'trigram' | 'crc' | 'request-hash' | 'envelope';
  /** Name of the marker or id of the key. */
  readonly of: string;
  readonly bytes: Buffer;
}

/** The first bytes of every envelope under a key, as tables and as commands store them. */
export function envelopeTraces(key: Buffer): readonly Trace[] {
  const head = Buffer.from(`01${idOfKey(key)}`, 'hex');
  return [head, Buffer.from(head.toString('base64'))].map((bytes) => ({ kind: 'envelope', of: idOfKey(key), bytes }));
}

function selectNumber(path: string, sql: string): number {
  const { sqlite } = connectReader(path);
  try {
    return Number(sqlite.prepare(sql).pluck().get());
  } finally {
    sqlite.close();
  }
}

/** A search starts the indexing. This waits until the indexes of all running nodes have all revisions that exist now. */
export async function buildIndexes({ cluster, running }: EncryptionFixture): Promise<void> {
  const build = async (node: NodeProcess): Promise<boolean> => {
    const dir = join(node.spec.data, 'state');
    const goals = new Map<string, number>();
    return untilSettled(`${node.id} has built its search indexes`, async () => {
      const { status, text } = await cluster.api(node, '/configs?search=absent&in=key', { headers: LATEST });
      if (status !== 200) throw new Error(text);
      const states = readdirSync(dir).flatMap((name) => (/^state-.*\.db$/.test(name) ? join(dir, name) : []));
      for (const path of states) if (!goals.has(path)) goals.set(path, selectNumber(path, 'SELECT max(id) FROM revisions'));
      return states.every((path) => selectNumber(`${path}-find`, 'SELECT revision FROM seen') >= (goals.get(path) ?? Infinity));
    });
  };
  await Promise.all(running.map(build));
}

const ZEROS = Buffer.alloc(64 * 1024);

/** Leaves out most of the zeros at the end of a preallocated file, which would take most of the search's time. */
function usedPart(bytes: Buffer): Buffer {
  let end = bytes.length;
  while (end >= ZEROS.length && ZEROS.equals(bytes.subarray(end - ZEROS.length, end))) end -= ZEROS.length;
  return bytes.subarray(0, end + ZEROS.length);
}

function matches(traces: readonly Trace[], location: string, content: Buffer): readonly string[] {
  return traces.filter(({ bytes }) => content.includes(bytes)).map(({ kind, of }) => `${kind} of ${of} in ${location}`);
}

/**
 * Searches the data directories and the output of all nodes, running or not, and the log store. @returns lines `KIND of NAME in LOCATION`
 */
export async function findStored({ cluster: { folder }, store }: EncryptionFixture, traces: readonly Trace[]): Promise<readonly string[]> {
  const inFiles = await until('no file is removed during the search', () =>
    readdirSync(folder, { recursive: true, withFileTypes: true })
      .flatMap((entry) => (entry.isFile() ? join(entry.parentPath, entry.name) : []))
      .flatMap((path) => matches(traces, relative(folder, path), usedPart(readFileSync(path)))),
  );
  const inStore = ((await store?.dump()) ?? []).flatMap(([name, content]) => matches(traces, `store/${name}`, content));
  return [...inFiles, ...inStore];
}

/** Searches what is stored now, and again with complete search indexes and a new backup. */
export async function findTraces(fixture: EncryptionFixture, traces: readonly Trace[]): Promise<readonly string[]> {
  const first = await findStored(fixture, traces);
  await buildIndexes(fixture);
  return [...new Set([...first, ...(await findStored(fixture, traces)), ...matches(traces, 'backup', await fixture.backup())])];
}
