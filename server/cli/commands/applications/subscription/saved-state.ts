/** The files of `run` and `render`: the client's last known good state, and markers for commands that are still owed. */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { replaceFile } from '../../../../../lib/client/node/atomic-file.ts';
import { LastKnownGood } from '../../../../../lib/client/node/last-known-good.ts';
import { storedSnapshot } from '../../../../../lib/client/view/source.ts';
import { explain } from '../../../exit.ts';
import { TrialMarker } from './trial-marker.ts';
import type { AnswerCache, KeptAnswer } from '../../../../../lib/client/cache.ts';
import type { Setting } from './settings.ts';

export interface SavedStateOptions {
  /** File of `--state`; null for files in `directory`. */
  readonly file: string | null;
  /** null if the user has no home directory. */
  readonly directory: string | null;
  /** Whether values are read from and written to disk. */
  readonly enabled: boolean;
  /** Endpoints, credential and namespaces. A state is used only for the same ones. */
  readonly scope: string;
  /** The scope with the API key in place of its file, as releases up to 0.4.0 had it. Its files are taken over. */
  readonly formerScope?: string | undefined;
  /** Identifies the program or the files, because a state that works for one consumer may break another. */
  readonly consumer: readonly string[];
  readonly onNotice: (text: string) => void;
}

/** Content of a file in the format of earlier releases. */
interface Format1 {
  readonly savedAt: string;
  readonly settings: readonly { readonly namespace: string; readonly token: string | null; readonly entries: readonly Setting[] }[];
  readonly pending: readonly string[];
}

export class SavedState implements AnswerCache {
  readonly trial: TrialMarker;
  readonly #options: SavedStateOptions;
  /** null if there is no place for files. */
  readonly #path: string | null;
  /** The consumer's own file, then the one that all consumers share, for those that have never run. */
  readonly #files: readonly LastKnownGood[];
  #isDirty = false;
  #hasFailed = false;

  constructor(options: SavedStateOptions) {
    const { file, directory, enabled, scope, formerScope, consumer } = options;
    const pathsOf = (name: string): readonly string[] =>
      directory === null ? [] : [JSON.stringify([name, consumer]), name].map((one) => join(directory, `${sha256(one).slice(0, 32)}.json`));
    const paths = file === null ? pathsOf(scope) : [file];
    this.#options = options;
    this.#path = paths.at(-1) ?? null;
    if (file === null && formerScope !== undefined)
      for (const [at, from] of pathsOf(formerScope).entries()) this.#takeOver(from, paths[at] ?? from);
    if (enabled && this.#path === null)
      options.onNotice('without a home directory, no values are kept for outages: use --state FILE or --no-state, or set XDG_STATE_HOME');
    const [own] = enabled ? paths : [];
    this.trial = new TrialMarker(own === undefined ? null : `${own}.trial`, (path, error) => this.#failed(path, error));
    const common = { scope, formerScope, bytesMax: Infinity, migrate: (text: string) => this.#migrate(text) };
    this.#files = enabled
      ? paths.map((path) => new LastKnownGood({ ...common, file: path, onError: (error) => this.#failed(path, error) }))
      : [];
  }

  async load(path: string): Promise<KeptAnswer | null> {
    return (await Promise.all(this.#files.map(async (file) => file.load(path)))).find((kept) => kept !== null) ?? null;
  }

  async store(answer: KeptAnswer): Promise<void> {
    this.#isDirty = true;
    await Promise.all(this.#files.map(async (file) => file.store(answer)));
  }

  async drop(pathPrefix: string): Promise<void> {
    await Promise.all(this.#files.map(async (file) => file.drop(pathPrefix)));
  }

  flush(): void {
    if (this.#isDirty) for (const file of this.#files) file.flush();
    this.#isDirty = false;
  }

  /** Whether `file` has changed without `command` having succeeded since. */
  isOwed(file: string, command: string): boolean {
    return this.#path !== null && [file, null].some((owner) => existsSync(this.#marker(owner, command)));
  }

  /** Each debt is an empty file of its own, so no other process overwrites it. @param file null if unknown */
  setOwed(file: string | null, command: string, owed: boolean): void {
    if (this.#path === null) return;
    try {
      if (owed) replaceFile(this.#marker(file, command), '');
      else for (const owner of [file, null]) rmSync(this.#marker(owner, command), { force: true });
    } catch (error) {
      this.#failed(this.#marker(file, command), error);
    }
  }

  #marker(file: string | null, command: string): string {
    return `${this.#path}.${sha256(JSON.stringify([file, command])).slice(0, 16)}.pending`;
  }

  /** Values are copied, because another process may be given the key itself. Markers are moved, because each counts once. */
  #takeOver(from: string, to: string): void {
    if (existsSync(to) || !existsSync(dirname(from))) return;
    try {
      for (const name of readdirSync(dirname(from)).filter((one) => one.startsWith(basename(from)))) {
        const suffix = name.slice(basename(from).length);
        if (suffix === '') replaceFile(to, readFileSync(from, 'utf8'));
        else if (/\.(?:trial|pending)$/.test(suffix)) renameSync(from + suffix, to + suffix);
      }
    } catch (error) {
      this.#failed(to, error);
    }
  }

  #migrate(text: string): readonly KeptAnswer[] | null {
    if (!text.startsWith('{"format":1,')) return null;
    const { scope, sha256: checksum, content } = JSON.parse(text) as Readonly<Record<'scope' | 'sha256' | 'content', string>>;
    if (
      ![this.#options.scope, this.#options.formerScope].some((one) => one !== undefined && sha256(one) === scope) ||
      checksum !== sha256(content)
    )
      return [];
    const { savedAt, settings, pending } = JSON.parse(content) as Format1;
    for (const command of pending) this.setOwed(null, command, true);
    // The file is rewritten, so that its commands do not become owed a second time.
    this.#isDirty = pending.length > 0;
    const unknown = { revision: 0, version: '0:0', createdAt: savedAt, updatedAt: savedAt, updatedBy: '', message: '' };
    return settings.map(({ namespace, token, entries: list }) => {
      const entries = new Map(list.map((entry) => [entry.key, { ...entry, ...unknown, namespace }]));
      return storedSnapshot({ namespace, token, entries, confirmedAtMs: Date.parse(savedAt), deleted: false, fromCache: true });
    });
  }

  #failed(path: string, error: unknown): void {
    if (!this.#hasFailed)
      this.#options.onNotice(`the state file ${path} cannot be used: ${explain(error)}; name another with --state, or use --no-state`);
    this.#hasFailed = true;
  }
}

function sha256(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
