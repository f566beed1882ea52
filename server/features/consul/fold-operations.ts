/** Evaluates the operations of a transaction in order, as Consul does, and reduces them to one effect per path. */
import type { PathEntry, PathMatches } from './read-paths.ts';

export type PathOperation =
  | { readonly verb: 'set'; readonly path: string; readonly value: string }
  | { readonly verb: 'cas'; readonly path: string; readonly value: string; readonly index: number }
  | { readonly verb: 'delete' | 'delete-tree' | 'get' | 'get-or-empty' | 'get-tree' | 'check-not-exists'; readonly path: string }
  | { readonly verb: 'delete-cas' | 'check-index'; readonly path: string; readonly index: number };

export interface PathViolation {
  readonly operation: number;
  readonly detail: string;
}

export interface Effect {
  /** The entry before the transaction. */
  stored: PathEntry | null;
  /** The last write to the path; null if there is none. */
  write: PathOperation | null;
  /** Whether an operation depends on `stored`, which therefore must not change before the commit. */
  guarded: boolean;
}

/** Index of a value that this transaction has written. No caller can name it. */
const UNCOMMITTED = -1;

/** @param lookups what is stored, for each operation */
export function foldOperations(
  operations: readonly PathOperation[],
  lookups: readonly PathMatches[],
): { readonly violations: readonly PathViolation[]; readonly effects: ReadonlyMap<string, Effect> } {
  const violations: PathViolation[] = [];
  const effects = new Map<string, Effect>();
  for (const [at, operation] of operations.entries()) {
    const { verb, path } = operation;
    const entries = lookups[at]?.entries ?? [];
    if (verb === 'delete-tree') {
      for (const stored of entries) if (!effects.has(stored.path)) effects.set(stored.path, { stored, write: null, guarded: false });
      for (const [otherPath, effect] of effects) if (otherPath.startsWith(path)) effect.write = operation;
    } else if (verb !== 'get-tree' && !isFolder(operation)) {
      // A tree is read without its values, so this read replaces it.
      const effect: Effect = { write: null, guarded: false, ...effects.get(path), stored: entries[0] ?? null };
      effects.set(path, effect);
      const detail = violationOf(operation, modifyIndexOf(effect));
      if (detail !== null) violations.push({ operation: at, detail });
      else if ('value' in operation || verb.startsWith('delete')) effect.write = operation;
      effect.guarded ||= verb === 'cas' || verb.startsWith('check') || (verb === 'delete-cas' && effect.stored !== null);
    }
  }
  return { violations, effects };
}

/** Whether an operation only creates a folder. Folders exist through their keys, so nothing is stored. */
function isFolder(operation: PathOperation): boolean {
  return (
    'value' in operation && operation.value === '' && operation.path.endsWith('/') && (operation.verb === 'set' || operation.index === 0)
  );
}

/** Returns the `ModifyIndex` that the next operation sees; 0 if there is no entry. */
function modifyIndexOf({ stored, write }: Effect): number {
  if (write === null) return stored?.changes.last ?? 0;
  if (!('value' in write)) return 0;
  return stored?.value === write.value ? stored.changes.last : UNCOMMITTED;
}

function violationOf(operation: PathOperation, index: number): string | null {
  const name = JSON.stringify(operation.path);
  switch (operation.verb) {
    case 'get':
      return index === 0 ? `key ${name} doesn't exist` : null;
    case 'cas':
      return operation.index === index ? null : `failed to set key ${name}, index is stale`;
    case 'delete-cas':
      return index === 0 || operation.index === index ? null : `failed to delete key ${name}, index is stale`;
    case 'check-index':
      if (index === 0) return `failed index check for key ${name}, key doesn't exist`;
      if (index === UNCOMMITTED) return `failed index check for key ${name}, an earlier operation has changed it`;
      return operation.index === index ? null : `failed index check for key ${name}, current modify index ${index} != ${operation.index}`;
    case 'check-not-exists':
      return index === 0 ? null : `key ${name} exists`;
    default:
      return null;
  }
}
