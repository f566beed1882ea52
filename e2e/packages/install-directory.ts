/** A directory in which packages are installed: a folder with a space in its name, and a user who is not root. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  chownSync,
  copyFileSync,
  existsSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';
import { launchUp } from '../../testing/harness/confman-up.ts';

const ROOT = join(import.meta.dirname, '..', '..');
/** Folder with the headers of Node.js, if npm is configured to use one. Otherwise npm downloads the headers to compile packages. */
const NODE_HEADERS = execFileSync('npm', ['config', 'get', 'nodedir'], { encoding: 'utf8' }).trim();
/** Id of the user `nobody`. */
const NOBODY = 65_534;

export interface RunResult {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

/** Whether this process can switch to another user. If it cannot, it is not root itself. */
const isRoot = process.getuid?.() === 0;

function chownToNobody(path: string): void {
  if (isRoot) chownSync(path, NOBODY, NOBODY);
}

function link(source: string, target: string): void {
  try {
    linkSync(source, target);
  } catch (error) {
    // A link cannot lead to another file system. Temporary files are often on one.
    if ((error as NodeJS.ErrnoException).code !== 'EXDEV') throw error;
    copyFileSync(source, target);
  }
}

function linkTree(from: string, to: string): void {
  mkdirSync(to, { recursive: true });
  // npm must be able to remove packages that the project does not need.
  chownToNobody(to);
  for (const entry of readdirSync(from, { withFileTypes: true })) {
    const [source, target] = [join(from, entry.name), join(to, entry.name)];
    if (entry.isDirectory()) linkTree(source, target);
    else link(source, target);
  }
}

/** Returns the packages that are installed with the product, and the types of Node.js, if they exist in this checkout. */
function packagesBeside(): readonly string[] {
  const lockfile = JSON.parse(readFileSync(join(ROOT, 'package-lock.json'), 'utf8')) as { packages: Record<string, { dev?: boolean }> };
  // A nested package is linked with its parent.
  const shipped = Object.entries(lockfile.packages).flatMap(([path, { dev }]) =>
    path.lastIndexOf('node_modules/') === 0 && dev !== true && !path.includes('playwright') ? [path] : [],
  );
  return [...shipped, 'node_modules/@types/node', 'node_modules/undici-types'].filter((path) => existsSync(join(ROOT, path)));
}

export class InstallDirectory {
  readonly dir: string;
  /** Cache of npm, which is kept between runs. */
  #cache = join(ROOT, '.build', 'npm-cache-of-tests');
  /** Folders that are searched for commands before those of this machine. */
  readonly #commands: readonly string[];

  /**
   * @param node program with which all commands in this directory run
   * @param npm folder with another version of npm; that of this machine by default
   */
  constructor(node = process.execPath, npm?: string) {
    this.#commands = [...(npm === undefined ? [] : [npm]), dirname(node)];
    const outer = mkdtempSync(join(tmpdir(), 'confman-installed-'));
    chmodSync(outer, 0o755);
    this.dir = join(outer, 'a place');
    mkdirSync(this.dir);
    chownToNobody(this.dir);
    mkdirSync(this.#cache, { recursive: true });
    chownToNobody(this.#cache);
  }

  /** Creates a folder, or a file if `content` is given. */
  put(path: string, content?: string): string {
    const target = join(this.dir, path);
    if (content === undefined) mkdirSync(target, { recursive: true });
    else writeFileSync(target, content);
    chownToNobody(target);
    return target;
  }

  /** Creates a project with all packages except those of Confman. Otherwise npm would have to unpack hundreds of megabytes. */
  project(path: string): void {
    this.put(path);
    const { devDependencies } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { devDependencies: Record<string, string> };
    this.put(`${path}/package.json`, JSON.stringify({ devDependencies: { '@types/node': devDependencies['@types/node'] } }));
    this.put(`${path}/node_modules`);
    for (const folder of packagesBeside()) {
      linkTree(join(ROOT, folder), join(this.dir, path, folder));
      chownToNobody(dirname(join(this.dir, path, folder)));
    }
  }

  /**
   * Clones the committed state of this checkout. npm builds the clone in its cache, which is beside this directory from now on. There it
   * cannot find the packages of this checkout, and no folder has a space in its name, which compilers do not support.
   *
   * @returns URL of the clone for npm
   */
  clone(path: string): string {
    this.#cache = this.put('../npm-cache');
    const target = join(this.dir, path);
    execFileSync('git', ['clone', '--quiet', ROOT, target]);
    // git refuses to read a clone that belongs to another user.
    if (isRoot) execFileSync('chown', ['-R', `${NOBODY}:${NOBODY}`, target]);
    return `git+${pathToFileURL(target).href}`;
  }

  /**
   * Packs a clone through its git URL. Packing is necessary, because npm up to version 11 does not install such a URL correctly with
   * `--global`.
   *
   * @returns path of the packed file
   */
  async pack(url: string, ...flags: readonly string[]): Promise<string> {
    this.put('packed');
    const { code, out, err } = await this.run('npm', ['pack', '--loglevel=error', ...flags, url], { cwd: 'packed' });
    if (code !== 0) throw new Error(`npm pack ended with ${code}: ${err}`);
    return join(this.dir, 'packed', out.trim().split('\n').at(-1)!);
  }

  /** Makes a folder read-only for everybody, even for the user of this directory. */
  freeze(path: string): void {
    execFileSync('chmod', ['-R', 'a-w', join(this.dir, path)]);
  }

  start(program: string, args: readonly string[], options: { cwd?: string; env?: Record<string, string> } = {}): ChildProcess {
    const inherited = Object.fromEntries(
      Object.entries(process.env).filter(([name]) => !/^(CONFMAN_|VITEST|NODE_(?!EXTRA_CA_CERTS)|npm_|INIT_CWD|CI$|XDG_|HOME$)/.test(name)),
    );
    return spawn(program, args, {
      cwd: join(this.dir, options.cwd ?? '.'),
      env: {
        ...inherited,
        PATH: [...this.#commands, process.env['PATH']].join(delimiter),
        HOME: this.dir,
        npm_config_cache: this.#cache,
        npm_config_prefer_offline: 'true',
        ...(NODE_HEADERS.startsWith('/') ? { npm_config_nodedir: NODE_HEADERS } : {}),
        npm_config_update_notifier: 'false',
        ...options.env,
      } as unknown as NodeJS.ProcessEnv,
      stdio: ['ignore', 'pipe', 'pipe'],
      ...(isRoot ? { uid: NOBODY, gid: NOBODY } : {}),
    });
  }

  async run(program: string, args: readonly string[], options: { cwd?: string; env?: Record<string, string> } = {}): Promise<RunResult> {
    const child = this.start(program, args, options);
    const [out, err, [code]] = await Promise.all([
      text(child.stdout!),
      text(child.stderr!),
      once(child, 'close') as Promise<[number | null]>,
    ]);
    return { code, out, err };
  }

  remove(): void {
    execFileSync('chmod', ['-R', 'u+w', this.dir]);
    rmSync(dirname(this.dir), { recursive: true, force: true });
  }
}

/** A running `confman up`. */
export interface Up {
  readonly adminKey: string;
  readonly urls: readonly string[];
  /** Stops the cluster like Ctrl-C. */
  stop(): Promise<number | null>;
}

/** @param program the command, in the form that somebody would type in this directory */
export async function startUp(
  directory: InstallDirectory,
  program: string,
  args: readonly string[],
  env: Record<string, string> = {},
): Promise<Up> {
  const { adminKey, nodes, stop } = await launchUp((up) => directory.start(program, [...up, ...args], { env }));
  return { adminKey, urls: nodes.map(({ url }) => url), stop };
}
