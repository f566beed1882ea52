/** The files of `run` and `render`: the client's last known good state, and markers for commands that still have to run. */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { replaceFile } from '../../../../../lib/client/node/atomic-file.ts';
import { LastKnownGood } from '../../../../../lib/client/node/last-known-good.ts';
import { storedSnapshot } from '../../../../../lib/client/view/source.ts';
import { explain } from '../../../exit.ts';
import { TrialMarker } from './trial-marker.ts';
import type { ResponseCache, CachedResponse } from '../../../../../lib/client/cache.ts';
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
  /** Identifies the program or the files, because a state that works for one consumer may break another. */
  readonly consumer: readonly string[];
  readonly onNotice: (text: string) => void;
}

/** Content of a file in the format of builds before 0.1.0. */
interface Format1 {
  readonly savedAt: string;
  readonly settings: readonly { readonly namespace: string; readonly token: string | null; readonly entries: readonly Setting[] }[];
  readonly pending: readonly string[];
}

export class SavedState implements ResponseCache {
  readonly trial: TrialMarker;
  readonly #options: SavedStateOptions;
  /** null if there is no place for files. */
  #path: string | null;
  /** The consumer's own file, then the one that all consumers share, for those that have never run. */
  readonly #files: readonly LastKnownGood[];
  #isDirty = false;
  #hasFailed = false;

  constructor(options: SavedStateOptions) {
    const { enabled, scope } = options;
    this.#options = options;
    const paths = this.#pathsOf(scope);
    this.#path = paths.at(-1) ?? null;
    if (enabled && this.#path === null)
      options.onNotice('without a home directory, no values are kept for outages: use --state FILE or --no-state, or set XDG_STATE_HOME');
    const [ownPath] = enabled ? paths : [];
    this.trial = new TrialMarker(ownPath === undefined ? null : `${ownPath}.trial`, (path, error) => this.#reportError(path, error));
    const common = { scope, bytesMax: Infinity, migrate: (text: string) => this.#migrate(text) };
    this.#files = enabled
      ? paths.map((path) => new LastKnownGood({ ...common, file: path, onError: (error) => this.#reportError(path, error) }))
      : [];
  }

  #pathsOf(scope: string): readonly string[] {
    const { file, directory, consumer } = this.#options;
    if (file !== null) return [file];
    const names = [JSON.stringify([scope, consumer]), scope];
    return directory === null ? [] : names.map((name) => join(directory, `${sha256(name).slice(0, 32)}.json`));
  }

  /** Saves the values and markers for a credential that has replaced the first one, so that a restart with it finds them. */
  moveTo(scope: string): void {
    const [paths, oldPath] = [this.#pathsOf(scope), this.#path];
    const [ownPath, sharedPath] = [paths[0], paths.at(-1)];
    if (ownPath === undefined || sharedPath === undefined || oldPath === null) return;
    for (const [at, file] of this.#files.entries()) file.moveTo(paths[at] ?? ownPath, scope);
    this.trial.moveTo(`${ownPath}.trial`);
    this.#path = sharedPath;
    try {
      for (const name of existsSync(dirname(oldPath)) ? readdirSync(dirname(oldPath)) : [])
        if (name.startsWith(basename(oldPath)) && name.endsWith('.pending'))
          replaceFile(sharedPath + name.slice(basename(oldPath).length), '');
    } catch (error) {
      this.#reportError(sharedPath, error);
    }
  }

  async load(path: string): Promise<CachedResponse | null> {
    return (await Promise.all(this.#files.map(async (file) => file.load(path)))).find((cached) => cached !== null) ?? null;
  }

  async store(response: CachedResponse): Promise<void> {
    this.#isDirty = true;
    await Promise.all(this.#files.map(async (file) => file.store(response)));
  }

  async drop(pathPrefix: string): Promise<void> {
    await Promise.all(this.#files.map(async (file) => file.drop(pathPrefix)));
  }

  flush(): void {
    if (this.#isDirty) for (const file of this.#files) file.flush();
    this.#isDirty = false;
  }

  /** Whether `file` has changed without `command` having succeeded since. */
  isPending(file: string, command: string): boolean {
    return this.#path !== null && [file, null].some((owner) => existsSync(this.#markerPath(owner, command)));
  }

  /** Each pending command has an empty marker file of its own, so no other process overwrites it. @param file null if unknown */
  setPending(file: string | null, command: string, isPending: boolean): void {
    if (this.#path === null) return;
    try {
      if (isPending) replaceFile(this.#markerPath(file, command), '');
      else for (const owner of [file, null]) rmSync(this.#markerPath(owner, command), { force: true });
    } catch (error) {
      this.#reportError(this.#markerPath(file, command), error);
    }
  }

  #markerPath(file: string | null, command: string): string {
    return `${this.#path}.${sha256(JSON.stringify([file, command])).slice(0, 16)}.pending`;
  }

  #migrate(text: string): readonly CachedResponse[] | null {
    if (!text.startsWith('{"format":1,')) return null;
    const { scope, sha256: checksum, content } = JSON.parse(text) as Readonly<Record<'scope' | 'sha256' | 'content', string>>;
    if (scope !== sha256(this.#options.scope) || checksum !== sha256(content)) return [];
    const { savedAt, settings, pending } = JSON.parse(content) as Format1;
    for (const command of pending) this.setPending(null, command, true);
    // The file is rewritten, so that its commands do not become pending a second time.
    this.#isDirty = pending.length > 0;
    const placeholders = { revision: 0, version: '0:0', createdAt: savedAt, updatedAt: savedAt, updatedBy: '', message: '' };
    return settings.map(({ namespace, token, entries: list }) => {
      const entries = new Map(list.map((entry) => [entry.key, { ...entry, ...placeholders, namespace }]));
      return storedSnapshot({ namespace, token, entries, confirmedAtMs: Date.parse(savedAt), deleted: false, fromCache: true });
    });
  }

  #reportError(path: string, error: unknown): void {
    if (!this.#hasFailed)
      this.#options.onNotice(`the state file ${path} cannot be used: ${explain(error)}; name another with --state, or use --no-state`);
    this.#hasFailed = true;
  }
}

function sha256(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
