/**
 * Mixes commits, direct and proposing pipelines, saved plans, edits by hand, imports, undos, emergencies and lifts in seeded orders, on scalars, maps, whole files
 * and secrets. The search in `e2e/simulated` adds rollouts and concurrency.
 */
import { expect, test } from 'vitest';
import type { Entry } from '../../../../lib/contract/schemas/entries.ts';
import type { Stop } from '../../../../lib/contract/schemas/stops.ts';
import { modelSeeds } from '../../../../testing/harness/seeds.ts';
import { Random } from '../../../../testing/sim/random.ts';
import { pipelineFixture } from './testing/pipeline-fixture.ts';

const pipeline = pipelineFixture();
const STEPS = 30;
const NAMESPACES = ['shop/dev', 'shop/prod'];
const FIRST = {
  pool: 'v0',
  'limits.json': JSON.stringify({ max: 'v0', ttl: 'v0' }, null, 2),
  'app.conf': 'listen v0\nworkers v0\n',
  password: 'v0',
};
const IDS = NAMESPACES.flatMap((namespace) => [...Object.keys(FIRST), 'flag'].map((key) => `${namespace} ${key}`));

/** Values by `namespace key`. */
type Values = ReadonlyMap<string, string>;

const namespaceOf = (id: string): string => id.split(' ')[0]!;
const keyOf = (id: string): string => id.split(' ')[1]!;
const met = new Set<string>();

class Team {
  readonly #random: Random;
  readonly #hasReview: boolean;
  readonly #hasDocuments: boolean;
  /** `ci` cannot read secrets. */
  readonly #job: 'ci' | 'root';
  readonly #files = new Map(NAMESPACES.flatMap((one) => Object.entries(FIRST).map(([key, value]) => [`${one} ${key}`, value])));
  /** Whether a key has only the stop of an ordinary write. */
  readonly #stops = new Map<string, boolean>();
  #published: Values = new Map();
  #count = 0;

  constructor(seed: number) {
    this.#random = new Random(seed, 'stops');
    [this.#hasReview, this.#hasDocuments, this.#job] = [seed % 2 === 0, seed % 4 < 2, seed % 3 === 0 ? 'ci' : 'root'];
  }

  get #source(): string {
    return `config ${this.#hasDocuments ? '--documents ' : ''}--prefix shop --prune`;
  }

  #commit(): void {
    const files = [...this.#files];
    const member = ([id, value]: readonly [string, string]): string =>
      `"${keyOf(id)}":${id.endsWith('.json') ? value : JSON.stringify(value)}`;
    const documents = NAMESPACES.map((one) => [
      `${one.slice(5)}.json`,
      `{${files
        .filter(([id]) => namespaceOf(id) === one)
        .map(member)
        .join()}}`,
    ]);
    pipeline.commit(
      Object.fromEntries(this.#hasDocuments ? documents : files.map(([id, value]) => [id.slice(5).replace(' ', '/'), value])) as never,
    );
  }

  async #entries(): Promise<readonly Entry[]> {
    const lists = NAMESPACES.map(async (one) =>
      pipeline.send<{ items: Entry[] }>('root', 'GET', `/namespaces/${encodeURIComponent(one)}/config`),
    );
    return (await Promise.all(lists)).flatMap(({ items }) => items);
  }

  async #read(): Promise<Values> {
    return new Map((await this.#entries()).map(({ namespace, key, value }) => [`${namespace} ${key}`, value ?? '']));
  }

  async start(): Promise<void> {
    await pipeline.start({ 'dev.json': '{"pool":"v0"}' }, 'restricted=password review.approvals=1 review.except=shop/dev,shop/prod');
    this.#commit();
    await pipeline.ok('root', `apply ${this.#source} --yes`);
    if (this.#hasReview) await pipeline.ok('root', 'policy set shop review.except= review.trustedProposers=ci,admin --yes');
    this.#published = await this.#read();
    expect(this.#published).toEqual(this.#files);
  }

  /** Changes one part of a value. */
  #edited(id: string, values: Values): string {
    const value = values.get(id) ?? (FIRST as Record<string, string>)[keyOf(id)] ?? 'v0';
    const part = this.#random.pick([...value.matchAll(/v\d+/g)]);
    return `${value.slice(0, part.index)}v${(this.#count += 1)}${value.slice(part.index + part[0].length)}`;
  }

  #isUnread(id: string): boolean {
    return this.#job === 'ci' && keyOf(id) === 'password' && this.#published.has(id);
  }

  /** Runs the pipeline. A saved plan may be overtaken by an emergency. */
  async #run(kind: 'apply' | 'overwrite' | 'saved plan' | 'emergency', overtaken?: string): Promise<number> {
    this.#commit();
    // Pruning spares a secret that the job cannot read.
    const isChanged = (id: string): boolean => (this.#isUnread(id) ? this.#files.has(id) : this.#files.get(id) !== this.#published.get(id));
    const changed = IDS.filter(isChanged);
    const agreed = IDS.filter((id) => !isChanged(id) && !this.#isUnread(id) && id !== overtaken);
    const how = kind === 'emergency' ? '--emergency outage' : this.#hasReview ? '--when-approved' : '';
    if (kind === 'saved plan') await pipeline.ok(this.#job, `plan ${this.#source} --out saved.plan`);
    if (overtaken !== undefined) await this.#emergency(overtaken);
    const line =
      kind === 'saved plan' ? 'apply saved.plan' : `apply ${this.#source} --yes${kind === 'overwrite' ? ' --overwrite shop/dev' : ''}`;
    const { code, stderr } = await pipeline.run(this.#job, `${line} ${how}`.trim());
    if (overtaken !== undefined && changed.includes(overtaken)) {
      expect(code, stderr).toBe(4);
      return code;
    }
    const isOverwritten = (id: string): boolean => kind === 'overwrite' && namespaceOf(id) === 'shop/dev' && this.#stops.get(id) === true;
    const blocking = changed.filter((id) => this.#stops.has(id) && !isOverwritten(id));
    expect(code, stderr).toBe(blocking.length > 0 ? 7 : 0);
    for (const id of blocking)
      met
        .add(kind)
        .add(keyOf(id))
        .add(this.#stops.get(id) === true ? 'edit by hand' : 'incident');
    for (const id of agreed) this.#stops.delete(id);
    const written = changed.filter((id) => !blocking.some((one) => namespaceOf(one) === namespaceOf(id)));
    for (const id of written) this.#stops.delete(id);
    if (how === '--when-approved') await this.#review(written);
    else this.#publish(written);
    return code;
  }

  #publish(ids: readonly string[]): void {
    const entries = IDS.map((id) => [id, (ids.includes(id) ? this.#files : this.#published).get(id)] as const);
    this.#published = new Map(entries.flatMap(([id, value]) => (value === undefined ? [] : [[id, value]])));
  }

  /** A reviewer approves or closes each request. */
  async #review(ids: readonly string[]): Promise<void> {
    for (const request of (await pipeline.open()).filter(({ whenApproved }) => whenApproved !== null)) {
      const own = ids.filter((id) => namespaceOf(id) === request.namespace);
      if (this.#random.chance(0.8)) {
        await pipeline.approve(request);
        this.#publish(own);
      } else {
        await pipeline.ok('bob', `requests close ${request.namespace} ${request.number}`);
        for (const id of own) this.#stops.set(id, false);
      }
    }
    await pipeline.untilNone(({ whenApproved }) => whenApproved !== null);
  }

  async #emergency(id: string): Promise<void> {
    const value = this.#edited(id, this.#published);
    await pipeline.ok('root', `put ${id} - --emergency outage${id.endsWith('.json') ? ' --type json' : ''}`, { stdin: value });
    this.#published = new Map(this.#published).set(id, value);
    this.#stops.set(id, false);
  }

  /** An editor writes or deletes a key in one of the ordinary ways. */
  async #edit(): Promise<void> {
    const id = this.#random.pick(IDS);
    const deletes = keyOf(id) === 'flag' && this.#published.has(id) && this.#random.chance(0.5);
    const value = this.#edited(id, this.#published);
    const imports = `import - --from env -n ${namespaceOf(id)} --yes`;
    const [line, stdin] =
      keyOf(id) === 'pool' && this.#random.chance(0.5)
        ? [imports, `pool=${value}`]
        : [`put ${id} -${id.endsWith('.json') ? ' --type json' : ''}`, value];
    await pipeline.ok('root', `${deletes ? `rm ${id}` : line}${this.#hasReview ? ' --when-approved' : ''}`, { stdin });
    for (const request of (await pipeline.open()).filter(({ whenApproved }) => whenApproved !== null)) await pipeline.approve(request);
    await pipeline.untilNone(({ whenApproved }) => whenApproved !== null);
    this.#published = new Map([...this.#published].filter(([one]) => one !== id).concat(deletes ? [] : [[id, value]]));
    this.#stops.set(id, this.#stops.get(id) ?? true);
  }

  async #undo(): Promise<void> {
    const { namespace, key, version } = this.#random.pick(await this.#entries());
    const id = `${namespace} ${key}`;
    const lasting = IDS.filter((one) => one !== id && namespaceOf(one) === namespace && this.#published.has(one));
    if (lasting.length < 3) return;
    await pipeline.ok('root', `revert ${namespace} ${version} --only ${key} --yes${this.#hasReview ? ' --emergency outage' : ''}`);
    const published = await this.#read();
    expect(published.get(id)).not.toBe(this.#published.get(id));
    this.#published = new Map([...[...this.#published].filter(([one]) => one !== id), ...[...published].filter(([one]) => one === id)]);
    this.#stops.set(id, false);
  }

  async #lift(id: string): Promise<void> {
    await pipeline.ok('bob', `rollout lift ${id}`);
    this.#stops.delete(id);
  }

  /** The files follow the users, which unblocks the pipeline unless it cannot read the key. */
  async #follow(): Promise<void> {
    for (const id of this.#stops.keys()) {
      const value = this.#published.get(id);
      if (value === undefined) this.#files.delete(id);
      else this.#files.set(id, value);
      if (this.#isUnread(id)) await this.#lift(id);
    }
    expect(await this.#run(this.#random.pick(['apply', 'saved plan']))).toBe(0);
  }

  async expectStep(): Promise<void> {
    const random = this.#random;
    const commit = async (): Promise<unknown> => {
      for (const id of [random.pick(IDS), random.pick(IDS)]) {
        if (keyOf(id) === 'flag' && random.chance(0.5)) this.#files.delete(id);
        else this.#files.set(id, this.#edited(id, this.#files));
      }
      const kind = random.pick(['apply', 'overwrite', 'saved plan', ...(this.#job === 'root' ? (['emergency'] as const) : [])] as const);
      return this.#run(kind, kind === 'saved plan' && random.chance(0.4) ? random.pick(IDS) : undefined);
    };
    const users = [
      async () => this.#undo(),
      async () => this.#edit(),
      async () => this.#edit(),
      async () => this.#emergency(random.pick(IDS)),
      async () => this.#follow(),
      async () => this.#stops.size > 0 && this.#lift(random.pick([...this.#stops.keys()])),
    ];
    await (random.chance(0.5) ? commit : random.pick<() => Promise<unknown>>(users))();
    expect(await this.#read()).toEqual(this.#published);
    const { items } = await pipeline.send<{ items: Stop[] }>('root', 'GET', '/stops?limit=1000');
    expect(new Set(items.map(({ namespace, key }) => `${namespace} ${key}`))).toEqual(new Set(this.#stops.keys()));
  }
}

test.each(modelSeeds(4, 12))('no pipeline changes a stopped key, and files that follow unblock it, seed %i', async (seed) => {
  const team = new Team(seed);
  await team.start();
  for (let step = 0; step < STEPS; step++) await team.expectStep();
});

test('every kind of run, and every kind of value, has met a stop in these seeds', () => {
  expect([...met]).toEqual(
    expect.arrayContaining(['apply', 'overwrite', 'saved plan', 'emergency', 'edit by hand', 'incident', ...Object.keys(FIRST)]),
  );
});
