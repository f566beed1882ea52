import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import { decodeRecord } from '../../../server/external-log/record.ts';
import { LOG_BEGINNING, type LogIdentity, type LogRecord } from '../../../server/external-log/types.ts';
import { REFERENCE, type SimMachine } from '../machines.ts';

/** Identity of the log of every simulated cluster. */
export const IDENTITY: LogIdentity = { clusterId: 'c0c0c0c0', lineages: [{ id: '11110000', forkIndex: null }], level: 1 };

const EMPTY_STATE = REFERENCE.first({
  identity: { group: DEFAULT_GROUP, clusterId: IDENTITY.clusterId, lineages: IDENTITY.lineages },
  confState: { voters: [], learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false },
  members: [],
  level: IDENTITY.level,
  position: LOG_BEGINNING,
});

/** The state that a log leads to, replayed from its beginning on as no node does it. */
export class Oracle {
  readonly #machine: SimMachine;
  /** Number of records applied. The first record is part of the initial state. */
  #records = 1;
  #hash: string | null = null;

  /** @param state the state that the log begins with */
  constructor(state: Uint8Array = EMPTY_STATE) {
    this.#machine = REFERENCE.load(state);
  }

  /** Returns the state after some records, as the beginning of a new lineage. */
  fork(records: readonly LogRecord[], lineages: LogIdentity['lineages']): Uint8Array {
    this.hashOf(records);
    const image = JSON.parse(Buffer.from(this.#machine.serialize()).toString()) as object;
    return Buffer.from(JSON.stringify({ ...image, identity: { ...this.#machine.identity, lineages } }));
  }

  /** @param records all that there ever were; from one call to the next they only grow */
  hashOf(records: readonly LogRecord[]): string {
    if (this.#hash !== null && records.length === this.#records) return this.#hash;
    for (const record of records.slice(this.#records))
      this.#machine.apply(
        decodeRecord(record).entries.map((data, offset) => ({
          entry: { type: 'normal', term: record.term, index: record.first + offset, data },
        })),
      );
    this.#records = records.length;
    this.#hash = this.#machine.hash();
    return this.#hash;
  }
}
