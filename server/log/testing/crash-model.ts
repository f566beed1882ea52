import { must } from '../../../lib/kernel/assert.ts';
import type { Entry, HardState } from '../../raft/types.ts';
import { type CrashMode, MemoryDisk } from './memory-device.ts';
import { MemoryLogStore } from './memory-log-store.ts';
import { confState, ManualScheduler } from './fixtures.ts';
import { type GroupWrite, LogWriteError } from '../types.ts';

export const GROUPS = ['a', 'b', 'c'] as const;

/** State of one group in the model. */
export interface GroupModel {
  hardState: HardState;
  base: number;
  baseTerm: number;
  /** Indexes that compactions named as the base. Each may or may not be on the disk. */
  readonly bases: Set<number>;
  entries: Entry[];
}

export type Model = Map<string, GroupModel>;
/** One of the smallest steps of a batch. They follow the order of its records. */
type MicroStep = (model: Model) => void;

function groupOf(model: Model, name: string): GroupModel {
  return must(model.get(name), 'a group');
}

function emptyModel(): Model {
  const group = (): GroupModel => ({
    hardState: { term: 0, vote: null, commit: 0 },
    base: 0,
    baseTerm: 0,
    bases: new Set([0]),
    entries: [],
  });
  return new Map(GROUPS.map((name) => [name, group()]));
}

function copy(model: Model): Model {
  return new Map([...model].map(([name, g]) => [name, { ...g, bases: new Set(g.bases), entries: [...g.entries] }]));
}

export const lastOf = (g: GroupModel): number => g.base + g.entries.length;

function compactModel(g: GroupModel, to: number): void {
  if (to <= g.base) return;
  g.baseTerm = must(g.entries[to - g.base - 1], 'an entry').term;
  g.entries = g.entries.slice(to - g.base);
  g.base = to;
  g.hardState = { ...g.hardState, commit: Math.max(g.hardState.commit, to) };
}

/**
 * The steps of one write. A replaced suffix is never committed before its first entry is gone. The model makes these steps, and so does the
 * store as far as the last batch reached the disk.
 */
function stepsOf(write: GroupWrite): MicroStep[] {
  const steps: MicroStep[] = [];
  const { group: name, snapshot, hardState, entries } = write;
  if (snapshot !== undefined) {
    steps.push((model) => {
      const g = groupOf(model, name);
      Object.assign(g, { base: snapshot.index, baseTerm: snapshot.term, entries: [] });
      g.bases.add(snapshot.index);
      g.hardState = { ...g.hardState, commit: Math.max(g.hardState.commit, snapshot.index) };
    });
  }
  if (hardState !== undefined) {
    steps.push((model) => {
      const g = groupOf(model, name);
      const replaced = entries?.[0];
      const commit =
        replaced !== undefined && replaced.index <= lastOf(g) ? Math.min(hardState.commit, replaced.index - 1) : hardState.commit;
      g.hardState = { ...hardState, commit: Math.max(commit, g.base) };
    });
  }
  for (const [position, e] of (entries ?? []).entries()) {
    steps.push((model) => {
      const g = groupOf(model, name);
      g.entries = [...g.entries.slice(0, e.index - g.base - 1), e];
    });
    if (position > 0 || hardState === undefined) continue;
    steps.push((model) => {
      const g = groupOf(model, name);
      g.hardState = { ...hardState, commit: Math.max(hardState.commit, g.base) };
    });
  }
  return steps;
}

/** Difference between the store and the model, or null. The store's base may be any that a compaction has named. */
export function difference(store: MemoryLogStore, model: Model): string | null {
  for (const name of GROUPS) {
    const log = store.group(name);
    const g = groupOf(model, name);
    const base = log.base().index;
    if (base < g.base && !g.bases.has(base)) return `${name} has base ${base}`;
    if (base > g.base && !g.bases.has(base)) return `${name} has base ${base}, not ${g.base}`;
    if (log.lastIndex() !== lastOf(g)) return `${name} ends at ${log.lastIndex()}, not ${lastOf(g)}`;
    const { term, vote, commit } = log.hardState();
    if (term !== g.hardState.term || vote !== g.hardState.vote) return `${name} has term ${term} and vote ${vote}`;
    const expectedCommit = Math.max(base, Math.min(g.hardState.commit, lastOf(g)));
    if (commit !== expectedCommit) return `${name} has commit ${commit}, not ${expectedCommit}`;
    const from = Math.max(base, g.base) + 1;
    if (from > lastOf(g)) continue;
    const stored = log.entries(from, lastOf(g) + 1, 1e9);
    if (typeof stored === 'string') return `${name}: ${stored}`;
    for (const [i, e] of g.entries.slice(from - g.base - 1).entries()) {
      const s = stored[i];
      if (s?.index !== e.index || s.term !== e.term || s.type !== e.type || !Buffer.from(s.data).equals(e.data))
        return `${name} differs at ${e.index}`;
    }
  }
  return null;
}

/** A store with a model beside it that knows which of its contents are certain. */
export class World {
  readonly scheduler = new ManualScheduler();
  readonly disk = new MemoryDisk(this.scheduler.schedule);
  readonly options: { readonly segmentBytes: number; readonly cacheBytes: number };
  store: MemoryLogStore;
  /** Model of everything that was appended. */
  model = emptyModel();
  /** Model of the last completed sync. */
  durable = emptyModel();
  /** Steps since the last completed sync. */
  pending: MicroStep[] = [];
  busy = false;
  failed = false;
  /** Whether a fault was injected. After a failure, the store's own view means nothing. */
  faulty = false;
  acknowledged = 0;

  constructor(segmentBytes: number, cacheBytes: number) {
    this.options = { segmentBytes, cacheBytes };
    this.store = MemoryLogStore.open(this.disk, this.options);
  }

  append(writes: readonly GroupWrite[], sync: boolean, trim = false): void {
    const steps = writes.flatMap(stepsOf);
    for (const step of steps) step(this.model);
    this.pending.push(...steps);
    const at = this.pending.length;
    const durableThen = copy(this.model);
    const synced = sync || trim || writes.some((w) => w.entries !== undefined || w.snapshot !== undefined);
    this.busy = true;
    this.store.append(
      writes,
      () => {
        this.busy = false;
        this.acknowledged += 1;
        if (!synced) return;
        this.durable = durableThen;
        this.pending = this.pending.slice(at);
      },
      (error) => {
        if (!(error instanceof LogWriteError)) throw error;
        this.busy = false;
        this.failed = true;
      },
      { sync, trim },
    );
  }

  compact(name: string, to: number): void {
    this.store.compact(name, to, confState(name));
    for (const model of [this.model, this.durable]) groupOf(model, name).bases.add(to);
    const step: MicroStep = (model) => {
      groupOf(model, name).bases.add(to);
      // Compactions are certain only in the model of what was appended; see `difference`.
      if (model === this.model) compactModel(groupOf(model, name), to);
    };
    step(this.model);
    this.pending.push(step);
  }

  crash(mode: CrashMode, random: (n: number) => number): void {
    this.disk.crash(mode, random);
    this.reopen(mode === 'keep-all' && !this.faulty);
  }

  /** Opens the store again, and checks that everything acknowledged survived, and a prefix of the rest. */
  reopen(complete: boolean): void {
    this.store = MemoryLogStore.open(this.disk, this.options);
    const candidate = copy(this.durable);
    const differences: (string | null)[] = [];
    for (let k = 0; ; k += 1) {
      differences.push(difference(this.store, candidate));
      if (k === this.pending.length) break;
      this.pending[k]?.(candidate);
    }
    if (complete && differences.at(-1) !== null) throw new Error(`something is missing: ${differences.at(-1)}`);
    if (!differences.includes(null)) throw new Error(`nothing that may be there: ${differences.join('; ')}`);
    this.#adopt();
  }

  /** Makes the state after an opening the durable one, except for a base that only a wiped segment had restated. */
  #adopt(): void {
    for (const name of GROUPS) {
      const log = this.store.group(name);
      const { index: base, term: baseTerm } = log.base();
      const entries = log.lastIndex() > base ? [...(log.entries(base + 1, log.lastIndex() + 1, 1e9) as Entry[])] : [];
      const bases = new Set(groupOf(this.model, name).bases).add(base);
      this.model.set(name, { hardState: log.hardState(), base, baseTerm, bases, entries });
    }
    this.durable = copy(this.model);
    this.pending = [];
    this.busy = false;
    this.failed = false;
    this.faulty = false;
  }
}
