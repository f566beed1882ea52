import type { EntryType } from '../contract/model.ts';

/** An entry read from a document or a file. */
export interface ParsedEntry {
  readonly key: string;
  readonly value: string;
  /** Type for a new entry. An existing entry keeps its own, unless `explicitType` is set. */
  readonly type: EntryType;
  /** Whether the source states the type, as an export, an annotation and every value of JSON, YAML and TOML do. */
  readonly explicitType?: boolean | undefined;
  /** Whether its value is a secret. Unless it has `secretIn`, the user or an export has declared that, and its key must be restricted. */
  readonly isSecret?: boolean | undefined;
  /** Whether a policy masks its value where it was exported. Plans and reviews then mask it too. */
  readonly isMasked?: boolean | undefined;
  /** The other system that keeps it as a secret. The user may consent to an unrestricted key. */
  readonly secretIn?: 'Vault' | 'Kubernetes' | 'Nacos' | undefined;
  /** Without one, an existing entry keeps its description; an empty one removes it. */
  readonly description?: string | undefined;
  /** Whether the description is a plain comment, whose author may not have meant it for every viewer. */
  readonly isCommented?: boolean | undefined;
  /** Line of the key in its document, from 1. */
  readonly line?: number | undefined;
  /** Reason why this cannot become an entry, if the document alone shows it. */
  readonly fault?: string | undefined;
  /** Keys of the entries whose values were expanded into this one. */
  readonly expands?: readonly string[] | undefined;
  /** Names of the later lines of its value that look like variables of dotenv. */
  readonly enclosedNames?: readonly string[] | undefined;
  /** Whether reading it as a shell does has removed quotes from within a value of dotenv, as in `'a'b'c'`. */
  readonly dropsQuotes?: boolean | undefined;
  /** Whether a reference such as `${A:-x}` has expanded to its default. */
  readonly usesDefault?: boolean | undefined;
  /** Warning for the user. It never quotes the value. */
  readonly note?: string | undefined;
}

/** Warning about a document, which is shown even if no entry changes. It never quotes a value. */
export interface DocumentNote {
  readonly line?: number | undefined;
  readonly text: string;
}

export type OnNote = (note: DocumentNote) => void;
