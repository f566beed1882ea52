/** Decides which of the entries that a source lacks are deleted. */
import { matchesPattern } from '../../../lib/contract/patterns.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { type KeepRule, type Note, type Refused, type Source, originOf } from './source.ts';
import type { Entry } from '../../../lib/contract/schemas/entries.ts';
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import { covers } from '../../../lib/contract/scope.ts';
import type { Connection } from '../connect.ts';

export interface PruneOptions {
  /** Patterns of keys, or of `namespace/key`, that are never deleted. */
  readonly keep: readonly string[];
  /** Whether to delete entries whose restricted values the caller cannot read, and so cannot restore. */
  readonly pruneRestricted: boolean;
  /** Whether the plan is only shown, so that somebody with other rights may apply the files. */
  readonly isPreview: boolean;
}

export interface PruneResult {
  readonly deleted: readonly Entry[];
  /** Kept only because the caller cannot read them. */
  readonly unreadable: readonly Entry[];
  readonly notes: readonly Note[];
  readonly refused: readonly Refused[];
}

const NAMES_MAX = 10;
const EMPTY_FILE_REASON = 'the file is empty, as a failed step leaves it: to delete its entries on purpose, put a comment in it';

export class Pruner {
  readonly #source: Source;
  readonly #options: PruneOptions;
  readonly #keepRules: ReadonlyMap<string, readonly KeepRule[]>;
  /** Records of the source and patterns of `--keep` that have matched an entry. */
  readonly #matchedRules = new Set<KeepRule | string>();

  constructor(source: Source, options: PruneOptions) {
    this.#source = source;
    this.#options = options;
    this.#keepRules = groupBy(source.kept, ({ namespace }) => namespace);
  }

  prune(namespace: string, current: Iterable<Entry>, isInSource: (key: string) => boolean): PruneResult {
    const isKept = this.#matcher(namespace);
    const byOutcome = groupBy([...current], ({ key, restricted }) => {
      const kept = isKept(key);
      if (isInSource(key)) return 'wanted';
      if (kept) return 'kept';
      if (this.#source.ignores(namespace, key)) return 'ignored';
      return restricted === true && !this.#options.pruneRestricted ? 'unreadable' : 'deleted';
    });
    const note = (outcome: 'kept' | 'ignored', text: (entries: readonly Entry[]) => string): readonly Note[] => {
      const entries = byOutcome.get(outcome);
      return entries === undefined ? [] : [{ path: namespace, text: text(entries) }];
    };
    const notes = [
      ...note('ignored', (entries) => {
        const text = `.confmanignore protects ${entries.length} of its entries from deletion`;
        // A pull request's job may have added the rule, to leave out a file that it cannot decrypt.
        return this.#options.isPreview ? `${text}, but an apply without that rule may delete them: ${allKeys(entries)}` : text;
      }),
      ...note('kept', (entries) => `kept, as the files or --keep ask: ${keyList(entries)}`),
    ];
    const deleted = byOutcome.get('deleted') ?? [];
    const empty = deleted.length === 0 ? [] : this.#source.emptyFiles.filter((file) => file.namespace === namespace);
    return {
      deleted: empty.length === 0 ? deleted : [],
      unreadable: byOutcome.get('unreadable') ?? [],
      notes,
      refused: empty.map((file) => ({ ...originOf(file), reason: EMPTY_FILE_REASON })),
    };
  }

  unreadableNotes(namespace: string, entries: readonly Entry[]): readonly Note[] {
    if (entries.length === 0) return [];
    const text = this.#options.isPreview
      ? `deleted if whoever applies has the reveal permission or adds --prune-restricted: ${allKeys(entries)}`
      : `kept without --prune-restricted, since you cannot read or restore them: ${keyList(entries)}`;
    return [{ path: namespace, text }];
  }

  /** Whether an entry would be kept or ignored, if it existed. To be called after `unmatchedNotes`. */
  spares(namespace: string, key: string): boolean {
    return this.#matcher(namespace)(key) || this.#source.ignores(namespace, key);
  }

  /** Returns a note for each pattern that has protected nothing. To be called after all namespaces. */
  unmatchedNotes(): readonly Note[] {
    return [
      ...this.#source.kept.filter((rule) => !this.#matchedRules.has(rule)).map(originOf),
      ...this.#options.keep.filter((pattern) => !this.#matchedRules.has(pattern)).map((pattern) => ({ path: `--keep ${pattern}` })),
    ].map((origin) => ({ ...origin, text: 'no entry matches, so it keeps nothing; * stops at /, and ** does not' }));
  }

  #matcher(namespace: string): (key: string) => boolean {
    const rules = this.#keepRules.get(namespace) ?? [];
    const wildcardRules = rules.filter(({ pattern }) => pattern.includes('*'));
    const exactRules = groupBy(rules, ({ pattern }) => pattern);
    return (key) => {
      const matches = [
        ...(exactRules.get(key) ?? []),
        ...wildcardRules.filter(({ pattern }) => matchesPattern(pattern, key)),
        ...this.#options.keep.filter((pattern) => matchesPattern(pattern, key) || matchesPattern(pattern, `${namespace}/${key}`)),
      ];
      for (const match of matches) this.#matchedRules.add(match);
      return matches.length > 0;
    };
  }
}

/** Returns a note for each pruned namespace or prefix that the caller may not read in full. */
export async function outOfScopeNotes(
  { client, read }: Connection,
  namespaces: Iterable<string>,
  prefix: string | null,
): Promise<readonly Note[]> {
  const { scope } = (await client.signIn.whoAmI({ ...read, session: false })).data;
  const paths = [...namespaces, ...(prefix === null ? [] : [`${prefix}/*`])];
  return paths
    .filter((path) => !covers(scope, path))
    .map((path) => ({ path, text: 'you may not read all of it, so apply may delete entries that this plan lacks' }));
}

function allKeys(entries: readonly Entry[]): string {
  return entries.map(({ key }) => key).join(', ');
}

function keyList(entries: readonly Entry[]): string {
  const keys = entries.map(({ key }) => key);
  return joinTruncated(keys, NAMES_MAX);
}
