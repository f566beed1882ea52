/**
 * Mixes commits, reverts, reruns, killed jobs, manual edits and approvals in seeded orders. The model is the last commit: a request that
 * contradicts the commit of a finished job is never published, and approving what is open makes the cluster equal to that commit.
 * `CONFMAN_SEEDS=200` runs more seeds.
 */
import { assert, expect, test } from 'vitest';
import { problem } from '../../../../lib/client/testing/scripted-server.ts';
import type { RequestSummary } from '../../../../lib/contract/schemas/change-requests.ts';
import { modelSeeds } from '../../../../testing/harness/seeds.ts';
import { Random } from '../../../../testing/sim/random.ts';
import { type Files, pipelineFixture } from './testing/pipeline-fixture.ts';

const SEEDS = modelSeeds(1, 6);
const STEPS = 30;
const NAMESPACES = ['shop/prod', 'shop/eu', 'shop/us'];
/** `pin` is restricted, so the pipeline cannot read it. */
const KEYS = ['a', 'b', 'pin'];
/** More keys than one request holds. */
const BULK = Array.from({ length: 1001 }, (_, at) => `shop/prod bulk${at}`);
const OPTIONS = '--allow-split --prune-restricted';

/** Values by `namespace key`. */
type Commit = ReadonlyMap<string, string>;

const p = pipelineFixture();

function filesOf(commit: Commit): Files {
  const files: Record<string, string> = {};
  for (const [name, value] of commit) {
    const [namespace = '', key] = name.split(' ');
    const file = `${namespace.slice('shop/'.length)}.env`;
    files[file] = `${files[file] ?? ''}${key}=${value}\n`;
  }
  return files;
}

function idOf({ namespace, number }: RequestSummary): string {
  return `${namespace} #${number}`;
}

class Model {
  readonly #random: Random;
  readonly #commits: Commit[] = [new Map([['shop/prod fixed', '0']])];
  /** Requests that were unpublished at the end of a job whose commit they contradict. */
  readonly obsolete = new Set<string>();
  /** Whether the last job has finished, and nobody has edited since. */
  #isSettled = true;

  constructor(seed: number) {
    this.#random = new Random(seed, 'convergence');
  }

  get head(): Commit {
    return this.#commits.at(-1)!;
  }

  async step(): Promise<void> {
    const actions = [this.#commit, this.#commit, this.#revert, this.#rerun, this.#edit, this.#approve, this.#approve, this.#reopen];
    await (this.#random.chance(0.05) ? this.converge() : this.#random.pick(actions).call(this));
    const published = (await p.requests('&state=published')).map(idOf);
    assert.deepEqual(
      published.filter((id) => this.obsolete.has(id)),
      [],
    );
  }

  async converge(): Promise<void> {
    if (!this.#isSettled) await this.#finish(p.job(undefined, OPTIONS));
    await p.approveAll();
    assert.deepEqual(p.stored().toSorted(), Array.from(this.head, ([name, value]) => `${name}=${value}`).toSorted());
  }

  async #commit(): Promise<void> {
    const random = this.#random;
    const next = new Map(this.head);
    if (random.chance(0.1)) for (const name of BULK) if (!next.delete(name)) next.set(name, '1');
    for (let edits = 1 + random.int(2); edits > 0; edits -= 1) {
      const name = `${random.pick(NAMESPACES)} ${random.pick(KEYS)}`;
      if (random.chance(0.3) && next.has(name)) next.delete(name);
      else next.set(name, String(random.int(3)));
    }
    await this.#push(next);
  }

  async #revert(): Promise<void> {
    await this.#push(this.#commits.at(-2) ?? this.head);
  }

  async #push(commit: Commit): Promise<void> {
    this.#commits.push(commit);
    p.commit(filesOf(commit));
    let calls = 1 + this.#random.int(14);
    const fate = this.#random.pick(['plain', 'plain', 'killed', 'raced', 'raced']);
    if (fate === 'killed') {
      p.cli.api.intercept = () => ((calls -= 1) > 0 ? null : problem('unauthenticated'));
      await p.run('ci', `apply ${p.SOURCE} --when-approved --yes ${OPTIONS}`);
      p.cli.api.intercept = () => null;
      this.#isSettled = false;
      return;
    }
    if (fate === 'raced')
      p.before(
        () => (calls -= 1) === 0,
        async () => this.#approve(),
      );
    await this.#finish(p.job(undefined, OPTIONS));
  }

  async #finish(job: Promise<unknown>): Promise<void> {
    await job;
    p.cli.api.intercept = () => null;
    this.#isSettled = true;
    for (const request of await p.requests()) {
      if (request.state === 'published' || this.obsolete.has(idOf(request))) continue;
      const changes = await p.changesOf(request);
      if (changes.some(({ key, value }) => (this.head.get(`${request.namespace} ${key}`) ?? null) !== value))
        this.obsolete.add(idOf(request));
    }
  }

  async #rerun(): Promise<void> {
    const before = this.#isSettled ? await p.open() : [];
    await this.#finish(p.job(undefined, OPTIONS));
    const after = await p.open();
    // Once the part with the restricted value is published, the rerun has to propose that value again, and the other parts with it.
    const isWhole = (one: RequestSummary): boolean =>
      one.part === undefined || before.some((other) => other.namespace === one.namespace && other.part?.index === 1);
    assert.includeDeepMembers([...after], before.filter(isWhole));
  }

  async #edit(): Promise<void> {
    const entry = `${this.#random.pick(NAMESPACES)} ${this.#random.pick(KEYS)}`;
    await p.ok('root', `put ${entry} manual --emergency outage`);
    await p.run('root', `rollout lift ${entry}`);
    this.#isSettled = false;
  }

  async #approve(): Promise<void> {
    const open = await p.open();
    if (open.length > 0) await this.#publish(this.#random.pick(open));
  }

  /** A reviewer tries to bring a superseded request back. */
  async #reopen(): Promise<void> {
    const closed = await p.requests('&state=closed');
    if (closed.length === 0) return;
    const request = this.#random.pick(closed);
    await p.post('bob', request.namespace, `/${request.number}/reopen`, {});
    await this.#publish(request);
  }

  /** Approves a request, and waits for the automatic publications that follow. */
  async #publish(request: RequestSummary): Promise<void> {
    await p.approve(request);
    const isDue = ({ approved, whenApproved, part }: RequestSummary): boolean =>
      approved && whenApproved !== null && (part?.waitsFor ?? null) === null;
    await p.untilNone(isDue);
  }
}

test.each(SEEDS)('the cluster converges on the last commit, seed %i', async (seed) => {
  const model = new Model(seed);
  await p.start(filesOf(model.head), 'review.approvals=1 restricted=pin');
  for (let step = 0; step < STEPS; step += 1) await model.step();
  await model.converge();
  const published = (await p.requests('&state=published')).map(idOf);
  expect(published.filter((id) => model.obsolete.has(id))).toEqual([]);
});
