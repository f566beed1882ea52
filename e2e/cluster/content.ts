/** Reads the content of a node's state from its files. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { SqliteStateReader } from '../../server/state/sqlite-state-reader.ts';
import type { NodeProcess } from './node-process.ts';
import { until } from '../../testing/harness/until.ts';

export interface Content {
  readonly index: number;
  /** Hash over all rows of the state. */
  readonly hash: string;
}

function openState(node: NodeProcess): SqliteStateReader {
  const dir = join(node.spec.data, 'state');
  const [pointer = ''] = readFileSync(join(dir, 'state-default.json'), 'utf8').split('\n');
  const { generation } = JSON.parse(pointer) as { readonly generation: number };
  return SqliteStateReader.open(join(dir, `state-default-${generation}.db`));
}

/**
 * Returns the contents of all these nodes at the same applied index, as soon as they have one. The contents are read from the files of
 * their states.
 */
export async function contentsAtOneIndex(nodes: readonly NodeProcess[]): Promise<readonly Content[]> {
  return until('all replicas have applied the same index', () => {
    const readers: SqliteStateReader[] = [];
    try {
      for (const node of nodes) readers.push(openState(node));
      // Hashing a state takes long, so it is done only if the states can be compared.
      if (new Set(readers.map((reader) => reader.applied().index)).size > 1) return null;
      const found = readers
        .map((reader) => reader.read({ type: 'hash' }))
        .map(({ data, applied }) => ({ index: applied.index, hash: data }));
      return found.every(({ index }) => index === found[0]?.index) ? found : null;
    } finally {
      for (const reader of readers) reader.close();
    }
  });
}
