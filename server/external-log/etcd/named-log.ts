/**
 * Which log has a cluster's name in etcd, and where its keys are.
 *
 * The key `confman/NAME/log` has the identity of the current log. The first log of a name has its keys beside that one. A log that replaces
 * another has them below `confman/NAME/v/HISTORY/`, so that nothing is copied, and no node of the old log can reach the new one.
 *
 * Each log has its identity in the key `log` of its own folder, for as long as it is current. Every transaction compares that key.
 */
import { endedLogError, historyId, succeeding } from '../succession.ts';
import { type LogIdentity, StoreUnreachableError } from '../types.ts';
import type { Change, Condition, EtcdClient } from './etcd-client.ts';

const OWN_FOLDER_FORMAT = 2;
/** Precedes the identity of a log that has its own folder. It is no JSON, so a program that would look in the wrong folder fails. */
const OWN_FOLDER = `format ${OWN_FOLDER_FORMAT}\n`;

/** A log, with the folder of its keys and the value of its key `log`. */
interface Location {
  readonly identity: LogIdentity;
  readonly prefix: string;
  readonly value: string;
}

/** First key after those in a folder: `0` follows `/`. */
function endOf(folder: string): string {
  return `${folder.slice(0, -1)}0`;
}

export class NamedLog {
  readonly #client: EtcdClient;
  readonly #name: string;
  readonly #root: string;
  #followed: Location | null = null;

  constructor(client: EtcdClient, name: string) {
    this.#client = client;
    this.#name = name;
    this.#root = `confman/${name}/`;
  }

  get #location(): Location {
    if (this.#followed === null) throw new StoreUnreachableError(`the log of ${this.#name} has not been found yet`);
    return this.#followed;
  }

  /** Folder of the log that is followed. */
  get prefix(): string {
    return this.#followed?.prefix ?? this.#root;
  }

  /** Format of the log that is followed, unless it is the first one. */
  get format(): number | undefined {
    return this.prefix === this.#root ? undefined : OWN_FOLDER_FORMAT;
  }

  #locate(identity: LogIdentity): Location {
    const json = JSON.stringify(identity);
    if (identity.replaced === undefined) return { identity, prefix: this.#root, value: json };
    return { identity, prefix: `${this.#root}v/${historyId(identity)}/`, value: `${OWN_FOLDER}${json}` };
  }

  async #readCurrent(): Promise<Location | null> {
    const value = (await this.#client.get(`${this.#root}log`))?.toString();
    return value === undefined ? null : { ...this.#locate(JSON.parse(value.replace(OWN_FOLDER, '')) as LogIdentity), value };
  }

  /** Follows the log that has the name now. */
  async follow(): Promise<LogIdentity | null> {
    const current = await this.#readCurrent();
    this.#followed = current ?? this.#followed;
    return current?.identity ?? null;
  }

  /** Reads the key `end` of the followed log, and in the same call checks that it is still that log. No key lies between the two. */
  async readEnd(): Promise<Buffer> {
    const { identity, prefix, value } = this.#location;
    const [end, log] = await this.#client.range({ key: `${prefix}end`, end: `${prefix}log\0` });
    if (end !== undefined && log?.value.toString() === value) return end.value;
    throw endedLogError(this.#name, identity, (await this.#readCurrent())?.identity ?? null);
  }

  /** Makes the changes if the conditions hold, and the followed log is still the current one. */
  transact(conditions: readonly Condition[], changes: readonly Change[]): Promise<boolean> {
    const { prefix, value } = this.#location;
    return this.#client.transact([{ key: `${prefix}log`, is: value }, ...conditions], changes);
  }

  /** Gives a free name to a log, and follows it. @param begin returns the first keys of a log in a folder */
  async create(identity: LogIdentity, begin: (prefix: string) => readonly Change[]): Promise<boolean> {
    // A read tries every member, so the transaction goes to one that responds.
    if ((await this.#readCurrent()) !== null) return false;
    const next = this.#locate(identity);
    const key = `${this.#root}log`;
    const isCreated = await this.#client.transact([{ key, exists: false }], [{ put: key, value: next.value }, ...begin(next.prefix)]);
    if (isCreated) this.#followed = next;
    return isCreated;
  }

  /** Gives the name of the followed log to its successor, and follows that. Without `at` and `end`, nobody appends to the old one. */
  async replace(identity: LogIdentity, begin: (prefix: string) => readonly Change[]): Promise<boolean> {
    const next = this.#locate(succeeding(identity, this.#location.identity));
    const puts = [`${this.#root}log`, `${next.prefix}log`];
    const removals = ['at', 'end', 'log'].map((key) => `${this.prefix}${key}`).filter((key) => !puts.includes(key));
    const isReplaced = await this.transact(
      [],
      [...removals.map((remove) => ({ remove })), ...puts.map((put) => ({ put, value: next.value })), ...begin(next.prefix)],
    );
    if (isReplaced) this.#followed = next;
    return isReplaced;
  }

  /** Deletes all keys of the name that do not belong to the current log. @returns whether there were any */
  async deleteReplaced(): Promise<boolean> {
    const current = await this.#readCurrent();
    if (current === null || current.prefix === this.#root) return false;
    const pointer = `${this.#root}log`;
    const ranges = [
      { key: this.#root, end: pointer },
      { key: `${pointer}\0`, end: current.prefix },
      { key: endOf(current.prefix), end: endOf(this.#root) },
    ];
    const found = await Promise.all(ranges.map((range) => this.#client.range({ ...range, limit: 1, keysOnly: true })));
    if (found.flat().length === 0) return false;
    const removals = ranges.map(({ key, end }) => ({ remove: key, end }));
    return (await this.#client.transact([{ key: pointer, is: current.value }], removals)) || this.deleteReplaced();
  }

  /** Deletes all keys of the name, if the followed log still has it. */
  deleteAll(): Promise<boolean> {
    return this.transact([], [{ remove: this.#root, end: endOf(this.#root) }]);
  }
}
