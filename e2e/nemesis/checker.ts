/** Checks the evidence of a run. The functions are pure, so that tests can show how each rule fails (`e2e/faults/checker.test.ts`). */
import { checkLinearizable } from '../../testing/history/linearizability.ts';
import { linearizablePart } from '../../testing/history/linearizable-part.ts';
import { KEY_VALUE } from '../../testing/history/models/key-value.ts';
import { elementFor, type RecordedOperation } from '../../testing/history/record.ts';
import { reportSessions, reportVerdict } from '../../testing/history/report.ts';
import { checkSessions } from '../../testing/history/sessions/check-sessions.ts';
import { type Watched, keyName } from './recorder.ts';

/** A revision of a key, as the cluster shows it at the end of the run. */
export interface FinalRevision {
  readonly revision: number;
  readonly version: string;
  /** Value of the revision; null for a deletion. */
  readonly value: string | null;
}

export interface FinalAudit {
  readonly action: string;
  readonly key: string;
  readonly version: string;
  readonly newRevision: number | null;
}

export interface Evidence {
  readonly operations: readonly RecordedOperation[];
  readonly refused: ReadonlyMap<string, string>;
  readonly batches: ReadonlyMap<string, readonly { readonly key: string; readonly value: string }[]>;
  readonly watched: readonly Watched[];
  /** Revisions of every key, the oldest first. */
  readonly histories: ReadonlyMap<string, readonly FinalRevision[]>;
  readonly audit: readonly FinalAudit[];
  /** Content of every node that is ready, at one applied index. */
  readonly contents: readonly { readonly node: string; readonly index: number; readonly hash: string }[];
}

/** A broken promise, described in words. */
export interface Finding {
  readonly rule:
    | 'linearizable'
    | 'session'
    | 'exactly-once'
    | 'audit'
    | 'batch'
    | 'watch'
    | 'replicas'
    | 'answers'
    | 'processes'
    | 'status';
  readonly text: string;
}

type Rule = (evidence: Evidence) => Iterable<Finding>;

function* linearizable({ operations }: Evidence): Iterable<Finding> {
  const report = reportVerdict(KEY_VALUE, checkLinearizable(KEY_VALUE, linearizablePart(operations)), 'time');
  if (report.kind !== 'fine') yield { rule: 'linearizable', text: [report.summary, ...report.evidence].join('\n    ') };
}

function* sessions({ operations }: Evidence): Iterable<Finding> {
  const report = reportSessions(checkSessions(operations));
  if (report.kind !== 'fine') yield { rule: 'session', text: [report.summary, ...report.evidence.slice(0, 12)].join('\n    ') };
}

function versionOf(token: string): string {
  const element = elementFor(token, 'default');
  return element === undefined ? '' : `${element.term}:${element.index}`;
}

const exactlyOnceFinding = (text: string): Finding => ({ rule: 'exactly-once', text });

/** Finds the key and version of each value and each deletion, and checks that the histories are consistent in themselves. */
function* indexHistories(histories: Evidence['histories'], values: Map<string, string>, deletions: Set<string>): Iterable<Finding> {
  for (const [key, revisions] of histories) {
    for (const [at, { revision, version, value }] of revisions.entries()) {
      const location = `${key} ${version}`;
      if (revision !== at + 1) yield exactlyOnceFinding(`${key}: revision ${revision} where ${at + 1} is due`);
      if (value === null) deletions.add(location);
      else {
        const before = values.get(value);
        if (before !== undefined) yield exactlyOnceFinding(`${value} was written twice: as ${before} and as ${location}`);
        values.set(value, location);
      }
    }
  }
}

/**
 * Checks that every acknowledged write is exactly one revision, every write with an unknown result at most one, and every refused write
 * none.
 */
function* putsOnce({ operations, refused }: Evidence, values: ReadonlyMap<string, string>): Iterable<Finding> {
  const explained = new Set<string>();
  for (const record of operations) {
    if (record.op !== 'put') continue;
    const { answer, key, value } = record;
    const found = values.get(value);
    explained.add(value);
    if (answer?.outcome === 'written' && found !== `${key} ${versionOf(answer.token)}`)
      yield exactlyOnceFinding(`${value} was acknowledged as ${key} ${versionOf(answer.token)} and is ${found ?? 'nowhere'}`);
    if (answer?.outcome === 'conflict' && found !== undefined)
      yield exactlyOnceFinding(`${value} was refused by its precondition and is ${found}`);
  }
  for (const [value, location] of values) {
    if (refused.has(value)) yield exactlyOnceFinding(`${value} was refused for certain and is ${location}`);
    else if (!explained.has(value)) yield exactlyOnceFinding(`${value} is ${location}, and nobody wrote it`);
  }
}

/**
 * Checks the same for deletions. They have no value that identifies them, so deletions with an unknown result explain at most the same
 * number of deletions of their key.
 */
function* deletionsOnce({ operations }: Evidence, deletions: Set<string>): Iterable<Finding> {
  const inDoubt = new Map<string, number>();
  for (const record of operations) {
    if (record.op !== 'delete') continue;
    const { answer, key, session } = record;
    if (answer === null) inDoubt.set(key, (inDoubt.get(key) ?? 0) + 1);
    else if (answer.outcome === 'written' && !deletions.delete(`${key} ${versionOf(answer.token)}`))
      yield exactlyOnceFinding(
        `the deletion ${versionOf(answer.token)} of ${key} was acknowledged to ${session} and is not in its history, or was told twice`,
      );
  }
  for (const location of deletions) {
    const key = location.slice(0, location.lastIndexOf(' '));
    const left = inDoubt.get(key) ?? 0;
    if (left === 0) yield exactlyOnceFinding(`nobody has asked for the deletion ${location}`);
    inDoubt.set(key, left - 1);
  }
}

function* exactlyOnce(evidence: Evidence): Iterable<Finding> {
  const values = new Map<string, string>();
  const deletions = new Set<string>();
  yield* indexHistories(evidence.histories, values, deletions);
  yield* putsOnce(evidence, values);
  yield* deletionsOnce(evidence, deletions);
}

/** Checks that the audit contains exactly one event for each revision. */
function* audited({ histories, audit }: Evidence): Iterable<Finding> {
  const expectedEvents = new Map<string, string>();
  for (const [key, revisions] of histories) {
    let before: FinalRevision | null = null;
    for (const revision of revisions) {
      const action = revision.value === null ? 'deleted' : before === null || before.value === null ? 'created' : 'updated';
      expectedEvents.set(`${key} ${revision.version}`, `config.${action} ${revision.revision}`);
      before = revision;
    }
  }
  for (const { action, key, version, newRevision } of audit) {
    const location = `${key} ${version}`;
    const expected = expectedEvents.get(location);
    // A deletion event contains no new revision.
    const actual = action === 'config.deleted' ? action : `${action} ${newRevision ?? '?'}`;
    if (expected === undefined) yield { rule: 'audit', text: `an event too many: ${actual} of ${location}` };
    else if (!expected.startsWith(actual))
      yield { rule: 'audit', text: `${location} is ${actual} in the audit log, but ${expected} in history` };
    expectedEvents.delete(location);
  }
  for (const [location, expected] of expectedEvents) yield { rule: 'audit', text: `no event for ${expected} of ${location}` };
}

function* batchesAtomic({ batches, histories }: Evidence): Iterable<Finding> {
  const versions = new Map<string, string>();
  for (const [key, revisions] of histories) for (const { value, version } of revisions) versions.set(`${key} ${value ?? ''}`, version);
  for (const [name, puts] of batches) {
    const found = new Set(puts.map(({ key, value }) => versions.get(`${key} ${value}`) ?? 'nowhere'));
    if (found.size > 1) yield { rule: 'batch', text: `the batch ${name} is in pieces: ${[...found].join(', ')}` };
  }
}

/** Checks that each consumer has seen every change of its filter after its start once, in order, with its values, and with one event for each command. */
function* watchedAll({ watched, histories }: Evidence): Iterable<Finding> {
  const indexOf = (version: string): number => Number(version.split(':')[1]);
  for (const { consumer, events, since, filter } of watched) {
    const commands = new Map<string, string[]>();
    const textOf = (value: string | null): string => (filter?.values === false ? 'no value' : (value ?? 'no value'));
    for (const [key, revisions] of histories) {
      if (filter !== undefined && !key.startsWith(keyName(filter.namespace, filter.prefix))) continue;
      for (const { version, revision, value } of revisions)
        commands.set(version, [...(commands.get(version) ?? []), `${key} #${revision} ${textOf(value)}`]);
    }
    const inOrder = [...commands].toSorted(([a], [b]) => indexOf(a) - indexOf(b));
    const start = indexOf(versionOf(since));
    const expected = inOrder
      .filter(([version]) => indexOf(version) > start)
      .map(([version, lines]) => `${version} ${lines.toSorted().join(', ')}`);
    const seen = events.map(
      ({ version, changes }) =>
        `${version} ${changes
          .map(({ key, revision, value }) => `${key} #${revision ?? '?'} ${value ?? 'no value'}`)
          .toSorted()
          .join(', ')}`,
    );
    const at = expected.findIndex((line, index) => line !== seen[index]);
    if (at !== -1)
      yield {
        rule: 'watch',
        text: `${consumer} got ${seen[at] ?? 'nothing'} as event ${at + 1} of ${expected.length}, where ${expected[at] ?? ''} is due`,
      };
    else if (seen.length > expected.length)
      yield { rule: 'watch', text: `${consumer} got an event too many: ${seen[expected.length] ?? ''}` };
  }
}

function* replicasEqual({ contents }: Evidence): Iterable<Finding> {
  const [first] = contents;
  for (const { node, index, hash } of contents)
    if (index !== first?.index || hash !== first.hash)
      yield {
        rule: 'replicas',
        text: `${node} at ${index} holds ${hash}, ${first?.node ?? ''} at ${first?.index ?? ''} holds ${first?.hash ?? ''}`,
      };
}

const RULES: readonly Rule[] = [linearizable, sessions, exactlyOnce, audited, batchesAtomic, watchedAll, replicasEqual];

/** Returns every broken promise. A good run has none. */
export function checkEvidence(evidence: Evidence): readonly Finding[] {
  return RULES.flatMap((rule) => [...rule(evidence)]);
}
