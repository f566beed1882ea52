/**
 * Messages, titles and descriptions decide nothing. A seeded history of commits, moves, publications and reverts runs twice: with one plain
 * message, and with random texts that are edited at random. Both have to give the same rows, order, entries and types.
 * `CONFMAN_SEEDS=50` runs more seeds.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, assert, expect, test } from 'vitest';
import type { ConfmanClient } from '../../../../lib/client/create-client.ts';
import { RETYPE_MARK, dependencyLine } from '../../../../lib/contract/text-v06.ts';
import { modelSeeds } from '../../../../testing/harness/seeds.ts';
import { Random } from '../../../../testing/sim/random.ts';
import { linksFixture } from '../../../features/inheritance/testing/links-fixture.ts';
import { TestWorkspace } from '../../testing/test-io.ts';

const SEEDS = modelSeeds(1, 3);
const STEPS = 7;
const FILES = ['base', 'dev', 'prod'] as const;
const ANNOTATIONS = ['', '', '# confman: {"type":"number"}\n', '# confman: {"type":"json"}\n'];

const { fixture, client } = linksFixture(1);
const workspace = new TestWorkspace();
afterAll(() => workspace.remove());

type Choose = <T>(choices: readonly T[]) => T;
type Commit = Readonly<Record<(typeof FILES)[number], string>>;

function chooser(seed: number, stream: string): Choose {
  const random = new Random(seed, stream);
  return (choices) => random.pick(choices);
}

/** `host` moves between the source and its consumers, and annotations change the type of `cache`. */
function commitOf(choose: Choose): Commit {
  const [shared, own] = choose([
    ['host=db', ''],
    ['', 'host=db'],
  ]);
  const pool = choose([0, 20, 40]);
  const consumer = (): string => `pool=${pool}\n${choose(ANNOTATIONS)}cache=1\n${own}`;
  return { base: `region=eu\n${shared}`, dev: consumer(), prod: consumer() };
}

class Service {
  /** Everything that must not depend on text. */
  readonly trace: string[] = [];
  readonly #admin: ConfmanClient = client();
  readonly #name: string;
  readonly #choose: Choose;
  /** Chooses texts; null for plain ones. */
  readonly #noise: Choose | null;

  constructor(name: string, choose: Choose, noise: Choose | null) {
    this.#name = name;
    this.#choose = choose;
    this.#noise = noise;
  }

  async run(): Promise<void> {
    const [name, choose, { policies }] = [this.#name, this.#choose, this.#admin];
    await fixture().routed(`${name}/base`, 'g');
    const commits = [commitOf(choose)];
    await this.#cli(this.#checkOut(commits[0]!));
    await policies.put(`${name}/base`, { sharedWith: [name] });
    for (const file of ['dev', 'prod']) await policies.put(`${name}/${file}`, { inherits: [`${name}/base`] });
    let before: string | null = null;
    for (let step = 0; step < STEPS; step++) {
      const [rows, entries] = [await this.#admin.timeline(name).all(), await this.#entries()];
      const kind: string = before === null ? 'commit' : choose(['commit', 'git revert', 'revert', 'put']);
      if (kind === 'commit' || kind === 'git revert') commits.push(kind === 'commit' ? commitOf(choose) : commits.at(-2)!);
      let command = this.#checkOut(commits.at(-1)!);
      if (kind === 'revert') command = ['revert', name, choose(rows[0]!.parts).version, '--yes'];
      if (kind === 'put') command = ['put', `${name}/prod`, 'cache', '1', '--type', entries.includes('prod cache yaml') ? 'text' : 'yaml'];
      await this.#cli([...command, ...choose([[], ['--propose'], ['--propose']])]);
      await this.#publishAll();
      for (const { namespace, key } of await this.#admin.stops.list({ prefix: `${name}/` }).all())
        await this.#admin.stops.lift(namespace, { key });

      const [newRows, newEntries] = [await this.#admin.timeline(name, { limit: choose([2, 50]) }).all(), await this.#entries()];
      assert.strictEqual(newRows.length - rows.length, newEntries === entries ? 0 : 1, 'one run is one row');
      if (kind === 'revert') assert.strictEqual<string | null>(newEntries, before, 'a revert undoes the whole run');
      if (newEntries !== entries) before = entries;
      this.#note(
        kind,
        newEntries,
        newRows.map(({ parts }) => parts.map(({ namespace, keys }) => [namespace, keys])),
      );
    }
  }

  #note(...facts: readonly unknown[]): void {
    this.trace.push(JSON.stringify(facts).replaceAll(this.#name, ''));
  }

  #title(): string {
    const noise = this.#noise;
    if (noise === null) return 'Deploy';
    const part = ` (part ${noise([1, 2])} of ${noise([2, 3])})`;
    return noise(['', `${RETYPE_MARK} `, '#1: ']) + noise(['Deploy', 'Revert 1:9', 'Größe ✓']) + noise(['', part, `${part} (#1)`]);
  }

  #description(noise: Choose): string {
    const dependency = dependencyLine({ namespace: `${this.#name}/${noise(FILES)}`, number: noise([1, 2, 99]), iteration: 1 });
    return noise(['', this.#title(), dependency, `Keep-Resolved-At: ${noise(['never', new Date().toISOString()])}`]);
  }

  /** Writes the files of a commit, and returns the command that applies them. */
  #checkOut(commit: Commit): readonly string[] {
    mkdirSync(join(workspace.cwd, this.#name), { recursive: true });
    for (const file of FILES) writeFileSync(join(workspace.cwd, this.#name, `${file}.env`), commit[file]);
    return ['apply', this.#name, '--documents', '--prefix', this.#name, '--prune', '--yes'];
  }

  async #cli(command: readonly string[]): Promise<void> {
    // A dependency that the user states in a message is input of the CLI, so only edits add such lines.
    const message = this.#title();
    const env = { CONFMAN_ENDPOINT: fixture().urls[0] ?? '', CONFMAN_KEY: fixture().apis.adminKey };
    const { code, stderr } = await workspace.run([...command, '-m', message], { env });
    assert.strictEqual(code, 0, `${command.join(' ')} -m ${message}: ${stderr}`);
  }

  /** Tries the open requests in a random order, until all are published. */
  async #publishAll(): Promise<void> {
    const { changeRequests } = this.#admin;
    const noise = this.#noise;
    const refused = new Set<string>();
    for (;;) {
      const open = await changeRequests.list({ state: 'open' }).all();
      if (open.length === 0) return;
      const untried = open.filter(({ namespace }) => !refused.has(namespace)).toSorted((a, b) => a.namespace.localeCompare(b.namespace));
      assert.isNotEmpty(untried, `no request can be published: ${open.map(({ status }) => status).join('; ')}`);
      const request = this.#choose(untried);
      let { iteration } = request;
      if (noise?.([true, true, false]) === true)
        ({ iteration } = (
          await changeRequests.edit(request, { iteration, title: this.#title(), description: this.#description(noise) })
        ).data);
      const outcome = await changeRequests.publish(request, { iteration }).then(
        ({ data }) => data.state,
        (error: unknown) => (error as { readonly code: string }).code,
      );
      this.#note(request.namespace, outcome);
      if (outcome === 'published') refused.clear();
      else refused.add(request.namespace);
      // No order of publications takes the key from production.
      assert.match(await this.#entries(), /\/(?:base|prod) host text db/);
    }
  }

  async #entries(): Promise<string> {
    const entries = (await Promise.all(FILES.map(async (file) => this.#admin.config.list(`${this.#name}/${file}`).all()))).flat();
    return entries.map(({ namespace, key, type, value }) => `${namespace} ${key} ${type} ${value}`).join('\n');
  }
}

test.each(SEEDS)('random and edited texts change no grouping, order, type or undo: seed %i', { timeout: 120_000 }, async (seed) => {
  const plain = new Service('plain', chooser(seed, 'steps'), null);
  const noisy = new Service('noisy', chooser(seed, 'steps'), chooser(seed, 'texts'));
  await plain.run();
  await noisy.run();
  expect(noisy.trace).toEqual(plain.trace);
});
