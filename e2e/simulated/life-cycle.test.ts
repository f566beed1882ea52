/**
 * Mixes commits, old jobs, edits by hand, approvals, pauses, rollbacks, undos, emergencies, lifts, stopped services and elections in seeded
 * orders, under required rollouts, with and without review. `CONFMAN_SEEDS=50` runs more seeds. `stops-model.long.test.ts` of the CLI
 * has the other kinds of pipelines and values.
 */
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { type Phase, phaseOf } from '../../lib/contract/life-cycle.ts';
import type { ChangeRequest, RequestSummary } from '../../lib/contract/schemas/change-requests.ts';
import { modelSeeds } from '../../testing/harness/seeds.ts';
import { until } from '../../testing/harness/until.ts';
import { installProgram } from '../../testing/sim/host/spawn.ts';
import { Random } from '../../testing/sim/random.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { WAIT_S, type Write, agreementViolations, causesMet, writeViolations } from './life-cycle-exits.ts';
import {
  type Name,
  OPERATOR,
  OVERRULER,
  PIPELINE,
  SOURCE,
  UNDOER,
  WRITER,
  nameOf,
  orderViolations,
  restartViolations,
  untrueCause,
} from './life-cycle-rules.ts';
import { FIRST_COMMIT, PAY, SHOP, Site } from './life-cycle-site.ts';
import { type Lift, StopModel, type Value, entryOf, isSameKey, stopsOf, valuesOf } from './life-cycle-stops.ts';

const STEPS = 40;
const SEEDS = modelSeeds(2, 12);
const WAIT = `--wait ${WAIT_S}s`;
const EMERGENCY = '--emergency outage';
const UNDER_WAY: readonly Phase[] = ['scheduled', 'waiting', 'running', 'paused'];
const HAS_ENDED = /has ended|was published|is published|was rolled back/;

const isBad = ({ value }: Pick<Value, 'value'>): boolean => value?.startsWith('bad') === true;
const isOptional = (value: Value): boolean => FIRST_COMMIT.some((one) => isSameKey(one, value) && one.value === null);
const argumentsOf = ({ namespace, number }: RequestSummary): string => `${namespace} ${number}`;

/** For each run of a pipeline that has met a user's stop, the causes of its stops. */
const met: (readonly string[])[] = [];

beforeAll(() =>
  installProgram('service', (process) => {
    if (Object.values(process.env).some((value = '') => isBad({ value }))) process.exit(1);
  }),
);

async function pass(ms: number): Promise<void> {
  await new Promise((resolve) => void setTimeout(resolve, ms));
}

class Team {
  readonly #site: Site;
  readonly #random: Random;
  /** The history of the pipeline's files, newest first. */
  readonly #commits: [readonly Value[], ...(readonly Value[])[]] = [FIRST_COMMIT];
  readonly #writes: Promise<Write>[] = [];
  readonly #lifts: Lift[] = [];
  /** Requests that a command has opened, but could not schedule. It has said why. */
  readonly #refused = new Set<string>();
  #values = 0;

  constructor(site: Site, seed: number) {
    this.#site = site;
    this.#random = new Random(seed, 'life cycle');
  }

  async #model(): Promise<StopModel> {
    const { events, requests } = await this.#site.history();
    return new StopModel(FIRST_COMMIT, events, requests, this.#lifts);
  }

  #newValue({ namespace, key }: Omit<Value, 'value'>, badChance = 0): Value {
    return { namespace, key, value: `${this.#random.chance(badChance) ? 'bad' : 'good'}${(this.#values += 1)}` };
  }

  /** Starts a writing command. Its result is checked at the end. */
  async #launch(user: string, line: string, values: readonly Value[]): Promise<Write> {
    const startedMs = Date.now();
    const write = this.#site.run(user, `${line} --output json`).then(({ code, out, err }): Write => {
      const printed = JSON.parse(out || '{}') as Partial<ChangeRequest> & {
        requests?: ChangeRequest[];
        skipped?: { namespaces: string[] };
      };
      const requests = (printed.requests ?? (printed.number === undefined ? [] : [printed as ChangeRequest])).map(nameOf);
      for (const [, namespace, number] of err.matchAll(/confman (?:--\S+ \S+ )*requests show (\S+) (\d+)/g))
        this.#refused.add(`${namespace} #${number}`);
      return { user, line, values, startedMs, endedMs: Date.now(), code, err, requests, skipped: printed.skipped?.namespaces ?? [] };
    });
    this.#writes.push(write);
    return write;
  }

  async #write(user: string, line: string, values: readonly Value[]): Promise<void> {
    void this.#launch(user, line, values);
    await pass(500);
    if (this.#random.chance(0.8)) await this.#approve(({ createdAt }) => Date.now() - Date.parse(createdAt) < 1000);
  }

  async #apply(commit: readonly Value[], how = this.#random.pick([WAIT, '--when-approved'])): Promise<void> {
    await this.#write(PIPELINE, `${this.#site.applyLine(commit)} ${how}`, commit);
  }

  async #commit(): Promise<void> {
    const change = (one: Value): Value =>
      isOptional(one) && one.value !== null && this.#random.chance(0.7) ? { ...one, value: null } : this.#newValue(one, 0.12);
    this.#commits.unshift(this.#commits[0].map((one) => (this.#random.chance(one.key === 'shared' ? 0.55 : 0.3) ? change(one) : one)));
    await this.#apply(this.#commits[0]);
  }

  /** Commits the published value for each stopped key, and a new one for each key of a failed rollout. */
  #correct(model: StopModel, isWrong: (value: Value) => boolean = () => false): readonly Value[] {
    const isRight = (value: Value): boolean => stopsOf(model, value, true).length === 0 && !isWrong(value);
    const correct = (value: Value): Value =>
      stopsOf(model, value).length > 0 ? { ...value, value: entryOf(model, value).value } : this.#newValue(value);
    this.#commits.unshift(this.#commits[0].map((one) => (isRight(one) ? one : correct(one))));
    return this.#commits[0];
  }

  /** Nothing protects against a bad value that has never met a canary, so the files have none. */
  async #applyInEmergency(): Promise<void> {
    const model = await this.#model();
    const isUntried = (value: Value): boolean => isBad(value) && stopsOf(model, value, true).length === 0;
    this.#commits.unshift(this.#commits[0].map((one) => (isUntried(one) || this.#random.chance(0.25) ? this.#newValue(one) : one)));
    await this.#apply(this.#commits[0], EMERGENCY);
  }

  /** Writes a key of the pipeline, or another one. No instance would try a value of the source that both consumers override. */
  async #put(how: string): Promise<void> {
    const random = this.#random;
    const inFiles = random.pick(this.#commits[0]);
    const other = { namespace: random.pick([SOURCE, SHOP, PAY]), key: `key${random.int(2)}` };
    const { published } = await this.#model();
    const choices = [
      inFiles,
      published.find((one) => isSameKey(one, inFiles)) ?? inFiles,
      this.#newValue(inFiles),
      this.#newValue(other, other.namespace === SOURCE ? 0 : 0.3),
    ];
    const wanted = random.pick(choices.filter((one) => one.value !== null && (how !== EMERGENCY || !isBad(one))));
    const { namespace, key, value } = wanted;
    await this.#write(WRITER, `${random.pick([`put ${namespace} ${key} ${value}`, `set ${namespace} ${key}=${value}`])} ${how}`, [wanted]);
  }

  /** Gives a key of the pipeline a value that its files lack. */
  async #editByHand(): Promise<void> {
    const wanted = this.#newValue(this.#random.pick(this.#commits[0].filter(({ namespace }) => namespace !== SOURCE)));
    await this.#write(WRITER, `put ${wanted.namespace} ${wanted.key} ${wanted.value} ${WAIT}`, [wanted]);
  }

  /** Overwrites a key that is under way, with the value that it has or with a new one. */
  async #putInEmergency(): Promise<void> {
    const request = await this.#pick(UNDER_WAY);
    if (request === undefined) return this.#random.chance(0.3) ? this.#put(EMERGENCY) : undefined;
    const place = this.#newValue({ namespace: request.namespace, key: this.#random.pick(request.keys ?? []) });
    const current = (await this.#model()).published.find((one) => isSameKey(one, place) && one.value !== null);
    const wanted = this.#random.pick([place, current ?? place]);
    const { namespace, key, value } = wanted;
    const line = this.#random.pick([`put ${namespace} ${key} ${value}`, `set ${namespace} ${key}=${value}`]);
    await this.#write(WRITER, `${line} ${EMERGENCY}`, [wanted]);
  }

  /** Proposes a value that is under way once more, so that the stop of one request has to hold against another. */
  async #repeat(): Promise<void> {
    const request = await this.#pick(UNDER_WAY);
    if (request === undefined) return;
    const wanted = this.#random.pick(valuesOf(await this.#site.request(request)));
    if (wanted.value !== null) await this.#write(WRITER, `put ${wanted.namespace} ${wanted.key} ${wanted.value} ${WAIT}`, [wanted]);
  }

  async #pick(phases: readonly Phase[]): Promise<RequestSummary | undefined> {
    const requests = (await this.#site.openRequests()).filter((one) => phases.includes(phaseOf(one)) && one.outOfDate.length === 0);
    return requests.length === 0 ? undefined : this.#random.pick(requests);
  }

  async #control(user: string, command: string, phases: readonly Phase[]): Promise<void> {
    const request = await this.#pick(phases);
    if (request !== undefined) await this.#site.ok(user, command.replace('REQUEST', argumentsOf(request)), HAS_ENDED);
  }

  async #approve(matches: (request: RequestSummary) => boolean): Promise<void> {
    for (const request of await this.#site.openRequests())
      if (!request.approved && matches(request)) await this.#site.ok(OPERATOR, `requests approve ${argumentsOf(request)}`);
  }

  async #start(): Promise<void> {
    const request = await this.#pick(['cancelled', 'rolled-back']);
    if (request === undefined) return;
    const values = valuesOf(await this.#site.request(request));
    const startedMs = Date.now();
    const line = `rollout start ${argumentsOf(request)} --detach`;
    const { code, err } = await this.#site.ok(OVERRULER, line, /\((?:no-instances|key-queued)\)/);
    const refusal = { user: OVERRULER, line, values, startedMs, endedMs: Date.now(), code, err, requests: [], skipped: [] };
    if (code !== 0) this.#writes.push(Promise.resolve(refusal));
  }

  async #lift(): Promise<void> {
    const { stops } = await this.#model();
    if (stops.length === 0) return;
    const { namespace, key, change = key } = this.#random.pick(stops);
    const lift = { changeOrKey: this.#random.pick([key, change]), startedMs: Date.now() };
    this.#lifts.push(lift);
    await this.#site.ok(OVERRULER, `rollout lift ${this.#random.pick([namespace, 'prod'])} ${lift.changeOrKey}`);
  }

  /** Undoes a change that is under way or in effect. None of its requests is left open. */
  async #undo(): Promise<void> {
    const [random, { requests }, model] = [this.#random, await this.#site.history(), await this.#model()];
    const isInEffect = (one: ChangeRequest): boolean =>
      one.state === 'published' &&
      valuesOf(one).every((value) => model.published.some((entry) => isSameKey(entry, value) && entry.change === one.change));
    const kinds = [requests.filter((one) => UNDER_WAY.includes(phaseOf(one))), requests.filter(isInEffect)].filter(
      ({ length }) => length > 0,
    );
    if (kinds.length === 0) return;
    const request = random.pick(random.pick(kinds));
    const { namespace, number, change, changes } = request;
    const only = random.chance(0.3) ? ` --only ${random.pick(changes).key}` : '';
    const how = random.chance(0.4) ? EMERGENCY : '--when-approved';
    const line = `revert ${namespace} ${random.pick([change, `--request ${number}`])}${only} --yes ${how}`;
    const { code, err } = await this.#site.ok(UNDOER, line, /has ended|is published|already proposed|\(no-instances\)/);
    for (const [, where, which] of err.matchAll(/confman (?:--\S+ \S+ )*requests show (\S+) (\d+)/g))
      this.#refused.add(`${where} #${which}`);
    const { state } = await this.#site.request(request);
    if (code === 0 && state === 'open') this.#site.violations.push(`the undo has left ${nameOf(request)} open`);
    if (random.chance(0.8)) await this.#approve(({ author }) => author.name === UNDOER);
  }

  /** Every seed has an edit by hand between two runs of the same commit. */
  async begin(): Promise<void> {
    await this.#editByHand();
    await this.#drain(() => true);
    await this.#apply(this.#commits[0]);
  }

  async step(): Promise<void> {
    const [site, random] = [this.#site, this.#random];
    const commit = async (): Promise<void> => this.#commit();
    const undo = async (): Promise<void> => this.#undo();
    const rerun = async (): Promise<void> => this.#apply(this.#commits[0]);
    const correction = async (): Promise<void> => this.#apply(this.#correct(await this.#model(), isBad));
    const oldJob = async (): Promise<void> => this.#apply(random.pick(this.#commits.slice(0, 5)));
    const pipeline = [commit, commit, correction, correction, rerun, oldJob];
    const stops = [
      undo,
      undo,
      async () => this.#control(OPERATOR, 'rollout pause REQUEST', ['running']),
      async () => this.#control(OPERATOR, 'rollout rollback REQUEST', UNDER_WAY),
      async () =>
        random.chance(0.5)
          ? this.#control(OPERATOR, 'requests close REQUEST', UNDER_WAY)
          : this.#control(OPERATOR, 'requests request-changes REQUEST --message no', ['running', 'paused']),
      async () => this.#putInEmergency(),
      async () => this.#editByHand(),
    ];
    const others = [
      async () => this.#put(WAIT),
      async () => this.#repeat(),
      async () => this.#approve(() => random.chance(0.7)),
      async () => this.#applyInEmergency(),
      async () => this.#lift(),
      async () => this.#lift(),
      async () => this.#start(),
      async () => this.#control(OVERRULER, 'rollout resume REQUEST', ['paused']),
      async () => (site.lacksInstances(PAY) ? site.startInstance(PAY) : random.chance(0.6) && site.stopInstances(PAY)),
      async () => random.chance(0.6) && site.elect(),
    ];
    // An action that has found nothing to act on is no step.
    for (const { length } = site.log; site.log.length === length;)
      await random.pick<() => Promise<unknown>>(random.pick([pipeline, stops, others]))();
    await pass(random.pick([1, 1, 1, 500, 2000, 6000]));
    await this.#requireTrueCauses();
  }

  /** The leader needs a moment to store a new cause. */
  async #requireTrueCauses(): Promise<void> {
    const check = async (): Promise<true> => {
      const open = await this.#site.openRequests();
      const awaited = await Promise.all(open.flatMap(({ waitsFor = [] }) => waitsFor).map(async (one) => this.#site.request(one)));
      const published = new Set(awaited.filter(({ state }) => state === 'published').map(nameOf));
      const facts = { lacksInstances: this.#site.lacksInstances, isPublished: (one: Name) => published.has(nameOf(one)) };
      const isRefused = (one: RequestSummary): boolean => this.#refused.has(nameOf(one)) && one.whenApproved === null;
      const untrue = open.flatMap((one) => (isRefused(one) ? [] : (untrueCause(one, open, facts) ?? [])));
      if (untrue.length > 0) throw new Error(untrue.join('\n'));
      return true;
    };
    await until('every approved request has a true cause', check, (WAIT_S + 20) * 1000);
  }

  /** Approves everything until all requests have ended. @param mayResume whether a user ends the pause of a request */
  async #drain(mayResume: (request: RequestSummary) => boolean): Promise<void> {
    const site = this.#site;
    const hasEnded = async (): Promise<true> => {
      await this.#approve(({ whenApproved }) => whenApproved !== null);
      // A request may depend on one that has ended.
      const left = (await site.openRequests()).filter((one) => UNDER_WAY.includes(phaseOf(one)) && one.waitsFor === undefined);
      for (const one of left.filter((request) => phaseOf(request) === 'paused' && mayResume(request))) {
        const { resumes } = (await site.client.changeRequests.rollout(one)).data;
        if (resumes !== true) await site.ok(OVERRULER, `rollout resume ${argumentsOf(one)}`);
      }
      if (left.length > 0) throw new Error(left.map((one) => `${nameOf(one)}: ${one.status}`).join('\n'));
      return true;
    };
    await until('all requests have ended', hasEnded, { timeoutMs: 900_000, intervalMs: 2000 });
  }

  /**
   * A commit corrects every stopped key, and users resume only what that does not replace. Once their own requests and undos have ended,
   * such a commit has to be published with nothing but approvals.
   */
  async #recover(): Promise<void> {
    const site = this.#site;
    if (site.lacksInstances(PAY)) await site.startInstance(PAY);
    const before = await this.#model();
    await this.#apply(this.#correct(before, isBad), '--when-approved');
    const stopped = new Set(
      before.stops.flatMap(({ request, cause }) => (request !== undefined && cause === 'pause' ? nameOf(request) : [])),
    );
    await this.#drain((one) => one.author.name !== PIPELINE || !stopped.has(nameOf(one)));
    await Promise.all(this.#writes);
    const commit = this.#correct(await this.#model(), isBad);
    const { code, err } = await this.#launch(PIPELINE, `${site.applyLine(commit)} --when-approved`, commit);
    if (code !== 0) site.violations.push(`the correction exits with ${code}: ${err}`);
    await this.#drain(() => false);
    await site.ok(PIPELINE, site.applyLine(commit).replace('apply', 'plan').replace('--yes', '--exit-code'));
  }

  /** A commit changes every key. Its run does not wait, so only a stop can make it fail. */
  async #commitBesideStop(): Promise<void> {
    this.#commits.unshift(this.#commits[0].map((one) => this.#newValue(one)));
    await this.#apply(this.#commits[0], '--when-approved');
  }

  async finish(): Promise<void> {
    await this.#commitBesideStop();
    await this.#recover();
    await this.#requireTrueCauses();
  }

  async check(): Promise<void> {
    const writes = await Promise.all(this.#writes);
    const { events, requests } = await this.#site.history();
    const model = new StopModel(FIRST_COMMIT, events, requests, this.#lifts);
    const bad = requests.filter(({ state, changes }) => state === 'published' && changes.some(isBad));
    this.#site.violations.push(
      ...model.violations,
      ...writes.flatMap((one) => writeViolations(one, model, requests)),
      ...agreementViolations(writes, model),
      ...orderViolations(events, requests),
      ...restartViolations(requests),
      ...bad.map((one) => `${nameOf(one)} has published a bad value`),
    );
    met.push(...writes.map((one) => causesMet(one, model)).filter(({ length }) => length > 0));
    this.#site.log.push(
      ...events.map(({ time, actor, action, namespace, message }) => `${time} ${actor} ${action} ${namespace} ${message}`),
    );
  }
}

test.each(SEEDS)('requests end in their turn, stopped keys stay stopped, and exit codes are true, seed %i', async (seed) => {
  const cluster = await RealCluster.start();
  onTestFinished(async () => cluster.stop());
  const site = new Site(cluster);
  onTestFinished(async () => site.stop());
  const team = new Team(site, seed);
  await site.start({ hasGroups: seed % 2 === 0, hasReview: seed % 4 < 2 });
  try {
    await team.begin();
    for (let step = 0; step < STEPS && site.violations.length === 0; step++) await team.step();
    await team.finish();
  } catch (error) {
    site.violations.push(String(error));
  }
  await team.check();
  expect(site.violations, site.violations.length > 0 ? site.log.join('\n') : '').toEqual([]);
});

test('pipelines have met stops of several kinds in these seeds', () => {
  expect(met.length).toBeGreaterThanOrEqual(SEEDS.length);
  expect(new Set(met.flat()).size).toBeGreaterThan(1);
  expect(met.flat()).toContain('write');
});
