/** The entries that an import wants to store, whether they come from a folder, a document or another system. */
import type { ConfmanError } from '../../../lib/client/errors.ts';
import type { ParsedEntry } from '../../../lib/values/entry.ts';

export interface Origin {
  /** Path within the folder, or the entry's name in the document or system that it comes from. */
  readonly path: string;
  /** File to name in error messages, as seen from the working directory. */
  readonly file?: string | undefined;
  readonly line?: number | undefined;
}

/** An entry to import. Without a `type`, the extension of `path` suggests one. */
export interface SourceEntry extends Origin, Partial<Omit<ParsedEntry, 'value'>> {
  readonly namespace: string;
  readonly key: string;
  /** Whether the value is all of `file`. */
  readonly wholeFile?: boolean | undefined;
  /** Whether an export has written it, so that a cluster has stored it like this. */
  readonly isExported?: boolean | undefined;
  /** Whether the document has only its name, or nothing but the padding of Base64 after it. */
  readonly isBareName?: boolean | undefined;
  /** Whether its file is still encrypted, so that only its key is known. */
  readonly isEncrypted?: boolean | undefined;
  /** Whether its file is encrypted, but its value is not. */
  readonly isReadable?: boolean | undefined;
  /** Reads the value. @throws Error if it cannot be read, is larger than any value may be, or is not text */
  readonly read: () => string;
}

export interface Note extends Origin {
  readonly text: string;
}

export interface Refused extends Origin {
  readonly reason: string;
  /** The code with which the server has refused it. */
  readonly code?: ConfmanError['code'] | undefined;
  /** Whether it stops even an import that skips refused entries. */
  readonly isHazard?: boolean | undefined;
  /** Exit code of `plan` and `apply`, if it is more specific than 1. */
  readonly exitCode?: number | undefined;
  /** The error's line, if it concerns a whole batch. All changes of that batch have the same one. */
  readonly summary?: string | undefined;
}

/** A key or pattern that the source lacks on purpose. */
export interface KeepRule extends Origin {
  readonly namespace: string;
  readonly pattern: string;
}

export interface Source {
  /** The files that are read, each like the `file` of its entries. */
  readonly files: readonly string[];
  readonly entries: readonly SourceEntry[];
  /** Namespaces that the source describes even if it has no entries for them, as an empty document does. */
  readonly namespaces: readonly string[];
  /** Namespace below which the source is a complete tree; null if there is none. */
  readonly prefix: string | null;
  /** Whether `.confmanignore` excludes the file that an entry would have. Such an entry is never deleted. */
  readonly ignores: (namespace: string, key: string) => boolean;
  readonly kept: readonly KeepRule[];
  /** Documents with nothing but white space. */
  readonly emptyFiles: readonly (Origin & { readonly namespace: string })[];
  readonly refused: readonly Refused[];
  readonly notes: readonly Note[];
}

export function readValue({ read }: SourceEntry, trimNewline: boolean): string | Error {
  try {
    return trimNewline ? read().replace(/^([^\r\n]*)\r?\n$/, '$1') : read();
  } catch (error) {
    return error instanceof Error ? error : new Error(String(error));
  }
}

export function originOf({ path, file, line }: Origin): Origin {
  return { path, file, line };
}

/** Formats an origin as `file:line: name`, the form that editors and CI systems link. */
export function locationOf({ path, file = path, line }: Origin): string {
  return `${file}${line === undefined ? '' : `:${line}`}${file === path || file.endsWith(`/${path}`) ? '' : `: ${path}`}`;
}

/** Reads a source. The namespaces that exist decide where the paths of other systems are split. */
export type SourceReader = (listExisting: () => Promise<readonly string[]>) => Source | Promise<Source>;
