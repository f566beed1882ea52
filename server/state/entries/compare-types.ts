/** Queries that compare namespaces, or read them at an earlier time. They are part of the contract in `../types.ts`. */
import type { EntryState, RevisionRow, EntryQueries } from './types.ts';

/** An entry with a hash of its value, so that equal values have equal fingerprints. */
export interface FingerprintRow extends EntryState {
  /** Null if the caller may not reveal the value. */
  readonly print: string | null;
  /** Whether the value is left out because it is restricted. */
  readonly restricted?: boolean | undefined;
  readonly description?: string | undefined;
  /** Length of the value in UTF-16 code units. */
  readonly length: number;
  /** Start of the value, if the query asks for it. */
  readonly preview?: string | undefined;
}

interface ShortValue {
  readonly key: string;
  /** `unavailable`: long, expired, or not decryptable on this node. */
  readonly state: 'known' | 'unavailable' | 'purged' | 'restricted';
  /** Null unless it is known, and there was an entry. */
  readonly value: string | null;
  /** When a revision was written, and in which group if it has moved. */
  readonly written?: { readonly origin: string | null; readonly index: number; readonly timeMs: number };
}

export interface CompareQueries {
  /**
   * Entries of a namespace in the order of their keys, with hashes instead of values. The limits are those of `entries`; `bytesMax` counts
   * the values that are read.
   */
  prints: {
    readonly q: Omit<EntryQueries['entries']['q'], 'values'> & { readonly previews?: boolean | undefined };
    readonly a: Omit<EntryQueries['entries']['a'], 'rows'> & { readonly rows: readonly FingerprintRow[] };
  };
  /** Deleted ones among these keys, each as the revision that deleted it. */
  lastDeletions: {
    readonly q: { readonly namespace: string; readonly keys: readonly string[] };
    readonly a: readonly RevisionRow[];
  };
  /** The state of each key at a stamp: `rewritten` if that command put the value that it already had, `absent` also if unknown. */
  keysAt: {
    readonly q: { readonly namespace: string; readonly keys: readonly { readonly key: string; readonly hlc: string }[] };
    readonly a: readonly ('absent' | 'present' | 'rewritten')[];
  };
  /** In `default`: the changes of links by consumer, oldest first. Covers at least `path` and the namespaces below it. */
  linkChanges: {
    readonly q: { readonly path: string };
    readonly a: readonly { readonly consumer: string; readonly hlc: string; readonly before: string[]; readonly after: string[] }[];
  };
  /** The short values among some revisions and proposed values, in their order, and the secrets that they may contain. */
  shortValues: {
    readonly q: {
      readonly namespace: string;
      readonly names: readonly ({ readonly key: string } & (
        | { readonly revision: number }
        | { readonly request: number; readonly iteration: number }
      ))[];
      /** The `secret` and earlier `restricted` patterns of the namespace's policies. Without them, any key may be a secret. */
      readonly marks?: readonly { readonly path: string; readonly pattern: string }[];
    };
    readonly a: {
      readonly rows: readonly ShortValue[];
      /** The retained values of keys that may be secrets, and those that the named requests propose. */
      readonly current: readonly ShortValue[];
      /** Set if `current` has reached a limit. */
      readonly isPartial?: boolean | undefined;
    };
  };
  /** The current values of the keys that have a secret's name, or match one of the `secret` patterns of a namespace. */
  secretCandidates: {
    readonly q: {
      readonly namespace: string;
      readonly marks: readonly { readonly namespace: string; readonly path: string; readonly pattern: string }[];
    };
    readonly a: readonly { readonly key: string; readonly value: string }[];
  };
  /** What the rollout of a request that began at a time has offered, without values. */
  rolloutAttempt: {
    readonly q: { readonly namespace: string; readonly number: number; readonly startedMs: number };
    readonly a: {
      readonly iteration: number;
      readonly rollbackReason: string;
      readonly changes: readonly { readonly op: 'put' | 'delete' | 'describe'; readonly key: string; readonly revision: number }[];
    } | null;
  };
  /** Index of the last command at or before a time; null if the history no longer reaches back to it. */
  indexAt: { readonly q: { readonly namespace: string; readonly atMs: number }; readonly a: number | null };
}
