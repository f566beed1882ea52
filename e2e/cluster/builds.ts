/**
 * Builds other versions of the program, between which a rolling upgrade is tested. The builds and their sources are below `node_modules`,
 * so that they find the packages that they need.
 */
import { execFile, spawnSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import type { Plugin } from 'esbuild';
import { COMMAND_LEVEL_FLOOR, COMMAND_LEVEL_MAX } from '../../lib/contract/command-levels.ts';
import { PREVIOUS_RELEASE } from '../../lib/contract/upgrades.ts';
import { bundleServer } from '../../scripts/bundle.mjs';
import { withLock } from '../../scripts/lock.mjs';

const ROOT = join(import.meta.dirname, '..', '..');
/** Folder for builds and sources. Packages can be found from there, and its content can be deleted. */
const CACHE = join(ROOT, 'node_modules', '.cache');
const run = promisify(execFile);

export interface Build {
  /** Path of the program that `node` starts. */
  readonly program: string;
  /** Version that the nodes show in their status. */
  readonly version: string;
  /** Description of the sources for people. */
  readonly source: string;
  /** Removes the build from the disk. */
  remove(): Promise<void>;
}

interface BundleOptions {
  readonly plugins?: Plugin[];
  /** Whether all entry points share their chunks, which saves more time than a test's few starts lose. */
  readonly sharesAll?: boolean;
  /** Further modules to bundle beside the program, by name. */
  readonly modules?: Readonly<Record<string, string>>;
}

async function bundle(sources: string, source: string, suffix: string, { modules, ...options }: BundleOptions): Promise<Build> {
  await mkdir(CACHE, { recursive: true });
  const folder = await mkdtemp(join(CACHE, 'confman-build-'));
  const entries = JSON.parse(await readFile(join(sources, 'scripts', 'entry-points.json'), 'utf8')) as Record<string, string>;
  const result = await bundleServer({ root: sources, entries: { ...entries, ...modules }, outDir: join(folder, 'dist'), ...options });
  await mkdir(join(folder, 'dist'));
  for (const { path, contents } of result.outputFiles) await writeFile(path, contents);
  const manifest = JSON.parse(await readFile(join(sources, 'package.json'), 'utf8')) as { readonly version: string };
  const version = `${manifest.version}+${suffix}`;
  await writeFile(join(folder, 'package.json'), JSON.stringify({ ...manifest, version }));
  return { program: join(folder, 'dist', 'node.mjs'), version, source, remove: () => rm(folder, { recursive: true, force: true }) };
}

/** The commit of `PREVIOUS_RELEASE`, from which the upgrade tests start. */
export const PREVIOUS_COMMIT = '127aef28';

/** False in a checkout without the git history. */
export const HAS_PREVIOUS_RELEASE: boolean =
  spawnSync('git', ['rev-parse', '--verify', '--quiet', `${PREVIOUS_COMMIT}^{commit}`], { cwd: ROOT }).status === 0;

export async function buildOfCommit(revision: string, options: BundleOptions = {}): Promise<Build> {
  const commit = (await run('git', ['rev-parse', '--verify', `${revision}^{commit}`], { cwd: ROOT })).stdout.trim();
  await mkdir(CACHE, { recursive: true });
  const sources = await mkdtemp(join(CACHE, 'confman-sources-'));
  try {
    const archive = join(sources, 'sources.tar');
    await run('git', ['archive', '--output', archive, commit, 'server', 'lib', 'scripts', 'package.json'], { cwd: ROOT });
    await run('tar', ['-xf', archive, '-C', sources]);
    return await bundle(sources, `commit ${commit.slice(0, 12)}`, commit.slice(0, 12), options);
  } finally {
    await rm(sources, { recursive: true, force: true });
  }
}

/** Pairs of a text and its replacement, by the path of a source file. */
type Edits = Readonly<Record<string, readonly (readonly [string, string])[]>>;

/** Returns a plugin that edits sources while they are bundled. */
function editing(edits: Edits): Plugin {
  return {
    name: 'edits',
    setup: (build) => {
      for (const [file, pairs] of Object.entries(edits))
        build.onLoad({ filter: new RegExp(`/${file}$`) }, async ({ path }) => ({
          contents: pairs.reduce(
            (before, [from, to]) => {
              if (before.split(from).length !== 2) throw new Error(`${file} no longer has one place that says: ${from}`);
              return before.replace(from, () => to);
            },
            await readFile(path, 'utf8'),
          ),
          loader: 'ts',
        }));
    },
  };
}

/** @param to an expression */
function levelEdit(from: number, to: string): Edits {
  return { 'lib/contract/command-levels.ts': [[`COMMAND_LEVEL_MAX = ${from};`, `COMMAND_LEVEL_MAX = ${to};`]] };
}

export interface Release {
  /** Paths of the node's program, of the CLI and of the client library. */
  readonly program: string;
  readonly cli: string;
  readonly library: string;
}

/** A variable that lowers the highest level of the previous release's nodes, so that they form a cluster which is not finalized. */
export const LEVEL_VARIABLE = 'PREVIOUS_RELEASE_LEVEL';

/** Returns the build of the previous release. All tests share it, until the packages or the way of bundling change. */
export async function previousRelease(): Promise<Release> {
  const inputs = ['package-lock.json', 'scripts/bundle.mjs', 'e2e/cluster/builds.ts'].map(async (file) => readFile(join(ROOT, file)));
  const key = hash('sha256', Buffer.concat([Buffer.from(ROOT + PREVIOUS_RELEASE), ...(await Promise.all(inputs))]));
  const folder = join(CACHE, `confman-release-${key.slice(0, 16)}`);
  // The edit fails unless the floor is the release's level.
  const plugins = [editing(levelEdit(COMMAND_LEVEL_FLOOR, `Number(process.env.${LEVEL_VARIABLE} ?? ${COMMAND_LEVEL_FLOOR})`))];
  const options = { plugins, modules: { client: 'lib/client/node/index.ts' }, sharesAll: true };
  await mkdir(CACHE, { recursive: true });
  await withLock(
    `${folder}.lock`,
    () => undefined,
    async () => {
      if (existsSync(folder)) return;
      const { program, version } = await buildOfCommit(PREVIOUS_COMMIT, options);
      if (!version.startsWith(`${PREVIOUS_RELEASE}+`)) throw new Error(`PREVIOUS_COMMIT is ${version}, not ${PREVIOUS_RELEASE}`);
      await rename(dirname(dirname(program)), folder);
    },
  );
  const dist = join(folder, 'dist');
  return { program: join(dist, 'node.mjs'), cli: join(dist, 'cli.mjs'), library: join(dist, 'client.mjs') };
}

export const NEXT_LEVEL: number = COMMAND_LEVEL_MAX + 1;

/**
 * Builds the current sources with one additional level, so that an upgrade to them has to be finalized even if they add no level to the
 * previous release. At that level a field in the header of a command has another name, so that no other program can read the command.
 * Commands of lower levels stay the same.
 *
 * @param onEnd registers the removal of the build
 */
export async function nextLevelBuild(onEnd: (end: () => Promise<void>) => void): Promise<Build> {
  const next = String(NEXT_LEVEL);
  const edits: Edits = {
    ...levelEdit(COMMAND_LEVEL_MAX, next),
    'server/state/codec.ts': [
      ['      requestId: command.requestId,\n', `      [level >= ${next} ? 'request' : 'requestId']: command.requestId,\n`],
      ["'header', names)", `'header', level < ${next} ? names : names.map((name) => (name === 'requestId' ? 'request' : name)))`],
      ["text(header['requestId'], 'requestId')", "text(header['request'] ?? header['requestId'], 'requestId')"],
    ],
  };
  const build = await bundle(ROOT, `these sources at level ${next}`, `level-${next}`, { plugins: [editing(edits)], sharesAll: true });
  onEnd(async () => build.remove());
  return build;
}
