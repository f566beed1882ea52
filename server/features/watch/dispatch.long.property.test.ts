/**
 * Compares what streams get with the plain query. Each seed makes random writes, moves, retirements, expiries, elections and changes of
 * access, while nodes lag or lose groups, and subscribers come, go, stall and resume elsewhere. A node that has lagged jumps ahead in one step, as after a
 * snapshot. The model asks the leader's state after every write what each subscriber is due. `CONFMAN_SEEDS=200` runs more seeds.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { entryPath, namespacePath } from '../../../lib/contract/api-paths.ts';
import { formatVersion, parseToken } from '../../../lib/contract/token.ts';
import { SYSTEM_SOURCES } from '../../services/settings.ts';
import type { Filter } from '../../services/streams/audiences.ts';
import { Random } from '../../../testing/sim/random.ts';
import type { WatchChange } from '../../state/watch-types.ts';
import { ManualMover } from '../shards/testing/manual-mover.ts';
import { sendRequest } from '../testing/api-fixture.ts';
import { type TestApis, startTestApis } from '../testing/test-api.ts';
import { type Outages, outagesAt } from './testing/outages.ts';
import { StreamClient } from './testing/stream-client.ts';

const COUNT = Number(process.env['CONFMAN_SEEDS'] ?? 2);
/** With 17, a stream resumes in the middle of a range's way to another group and back. */
const SEEDS = [...new Set([...Array.from({ length: COUNT }, (_, at) => at + 1), 17])];
const STEPS = 160;
const NAMESPACES = ['a', 'a/x', 'ab', 'b', 'b/x'];
const KEYS = ['k1', 'k2', 'other', 'secret'];
const EXPIRE = {
  type: 'expire',
  revisionsPerKey: 1,
  revisionsBeforeMs: 2 ** 46,
  idempotencyBeforeMs: 0,
  idempotencyKeep: 10_000,
  rowsMax: 1000,
} as const;

interface Seen {
  readonly version: string;
  readonly changes: readonly WatchChange[];
}

interface Subscriber {
  readonly filter: Filter;
  readonly key: { readonly id: string; readonly secret: string };
  readonly restricted: 'reveal' | 'omit' | 'refuse';
  readonly since: string;
  readonly due: (Seen & { readonly isRestricted: boolean })[];
  readonly clients: StreamClient[];
  isRevoked: boolean;
  mayExpire: boolean;
}

const eventsOf = ({ clients }: Subscriber) => clients.flatMap(({ events }) => events);
const changesOf = (one: Subscriber): readonly Seen[] =>
  eventsOf(one).flatMap(({ event, data }) => (event === 'change' ? [data as unknown as Seen] : []));
const gapOf = (one: Subscriber) => eventsOf(one).find(({ event }) => event === 'compacted');

class World {
  readonly apis: TestApis;
  readonly subscribers: Subscriber[] = [];
  readonly #random: Random;
  readonly #mover: ManualMover;
  readonly #groups = ['default'];
  readonly #routes = new Map<string, string>();
  readonly #outages: Outages;
  #created = 0;
  #written = 0;
  #laterMs = 0;
  isRestricted = false;

  constructor(seed: number) {
    this.#random = new Random(seed);
    const sources = { ...SYSTEM_SOURCES, monotonicMs: () => performance.now() + this.#laterMs };
    this.apis = startTestApis({ nodes: ['n1', 'n2', 'n3'], sources });
    this.#mover = new ManualMover(this.apis.cluster);
    this.#outages = outagesAt(this.apis.cluster.engine('n3'));
  }

  async #ok(method: 'GET' | 'PUT' | 'POST' | 'DELETE', path: string, body?: unknown) {
    const response = await sendRequest(this.apis.apps[0]!, method, path, body);
    expect(response.statusCode, response.body).toBeLessThan(300);
    return response;
  }

  async step(): Promise<void> {
    const random = this.#random;
    const one = this.subscribers.length === 0 ? null : random.pick(this.subscribers);
    const steps: readonly (readonly [weight: number, step: () => unknown])[] = [
      [40, async () => this.#write()],
      [this.subscribers.length < 10 ? 60 : 6, async () => this.#subscribe()],
      [8, () => one?.clients.at(-1)?.destroy()],
      // Streams that resume between two polls of a group are ahead of their dispatcher.
      [2, () => this.subscribers.map(({ clients }) => clients.at(-1)?.destroy())],
      [10, () => one?.clients.at(-1)?.slow(random.chance(0.6))],
      [12, () => this.apis.cluster.engine(random.pick(['n2', 'n3'])).pauseApply(random.chance(0.5), random.pick(this.#groups))],
      [3, () => this.apis.cluster.newTerm()],
      [6, () => this.#outages.unreachable[random.chance(0.5) ? 'add' : 'delete'](random.pick(this.#groups))],
      [4, () => (this.#laterMs += random.pick([250, 5_000]))],
      [6, async () => this.#move(random.pick(['a', 'b']), random.pick(this.#groups))],
      [this.#groups.length < 3 ? 4 : 0, async () => this.#createGroup()],
      [1, async () => this.#retire(random.pick(this.#groups))],
      [0.5, () => this.#expire(random.pick(this.#groups))],
      [1.5, async () => one !== null && this.#revoke(one)],
      [1, async () => this.#restrict()],
    ];
    let left = random.between(
      0,
      steps.reduce((sum, [weight]) => sum + weight, 0),
    );
    await steps.find(([weight]) => (left -= weight) < 0)?.[1]();
    this.reconnect();
    for (let turns = random.int(4); turns > 0; turns -= 1) await nextTurn();
  }

  async #write(): Promise<void> {
    const random = this.#random;
    const namespace = random.pick(NAMESPACES);
    const value = (): string => `${(this.#written += 1)}`.padEnd(random.pick([1, 1, 1, 1, 1, 1, 1, 1, 9_000, 70_000]), '.');
    const operations = random
      .shuffle(KEYS)
      .slice(random.int(KEYS.length))
      .map((key) => ({ op: 'put', key, value: value() }));
    const [app, kind] = [this.apis.apps[0]!, random.int(12)];
    const response = await (kind > 1
      ? sendRequest(app, 'POST', `${namespacePath(namespace)}/batch`, { operations })
      : sendRequest(app, 'DELETE', kind === 0 ? namespacePath(namespace) : entryPath(namespace, random.pick(KEYS))));
    if (response.statusCode === 404) return;
    expect(response.statusCode, response.body).toBeLessThan(300);
    const { group, index } = parseToken(String(response.headers['x-confman-version']))[0]!;
    for (const { filter, due, isRevoked } of this.subscribers) {
      const query = { type: 'changes', afterIndex: Number(index) - 1, rowsMax: 100, bytesMax: 1e6, ...filter } as const;
      const { data } = this.apis.cluster.engine('n1').read(group, query);
      if (data.kind !== 'ok') throw new TypeError('a change has expired at once');
      for (const { position, changes } of isRevoked ? [] : data.commands)
        due.push({ version: formatVersion(group, position), changes, isRestricted: this.isRestricted });
    }
  }

  async #subscribe(): Promise<void> {
    const random = this.#random;
    const namespacePrefix = random.pick([null, null, 'a', 'a', 'b/x']);
    const scope = namespacePrefix === null ? random.pick([null, ['a'], ['ab', 'b/x'], ['*/x']]) : random.pick([null, [namespacePrefix]]);
    const filter = {
      namespacePrefix,
      scope,
      subtree: random.chance(0.7),
      keyPrefix: random.pick(['', '', '', 'k']),
      values: random.chance(0.7),
    };
    const restricted = random.pick(['reveal', 'omit', 'omit', 'refuse'] as const);
    const key = await this.#ok('POST', '/api/v1/keys', {
      name: `s${this.subscribers.length}`,
      role: 'viewer',
      scope,
      reveal: restricted === 'reveal',
    });
    const since = String((await this.#ok('GET', '/api/v1/namespaces')).headers['x-confman-token']);
    this.subscribers.push({ filter, key: key.json(), restricted, since, due: [], clients: [], isRevoked: false, mayExpire: false });
  }

  /** Connects every subscriber whose stream has ended to some node, after its last event. */
  reconnect(): void {
    for (const one of this.subscribers) {
      if (one.clients.at(-1)?.hasEnded === false || one.isRevoked || gapOf(one) !== undefined) continue;
      one.clients.at(-1)?.destroy();
      const { namespacePrefix: namespace, subtree, keyPrefix, values } = one.filter;
      const path = `/api/v1/watch?prefix=${keyPrefix}&values=${values}${namespace === null ? '' : `&namespace=${namespace}&subtree=${subtree}`}`;
      const headers = {
        'x-api-key': one.key.secret,
        'last-event-id': eventsOf(one).findLast(({ id }) => id !== null)?.id ?? one.since,
        ...(one.restricted === 'omit' ? { 'x-confman-restricted': 'omit' } : {}),
      };
      one.clients.push(new StreamClient(this.#random.pick(this.apis.apps), path, headers));
    }
  }

  async #createGroup(): Promise<void> {
    const id = `g${(this.#created += 1)}`;
    if (this.#random.chance(0.8)) this.apis.cluster.engine('n3').missingGroups.add(id);
    await this.#ok('POST', '/api/v1/cluster/groups', { id });
    this.#groups.push(id);
  }

  async #move(prefix: string, group: string): Promise<void> {
    if ((this.#routes.get(prefix) ?? 'default') === group) return;
    await this.#ok('PUT', '/api/v1/cluster/routes', { prefix, group });
    await this.#mover.driveAll();
    this.#routes.set(prefix, group);
  }

  async #retire(group: string): Promise<void> {
    if (group === 'default') return;
    for (const [prefix, to] of this.#routes) if (to === group) await this.#move(prefix, 'default');
    await this.#ok('DELETE', `/api/v1/cluster/groups/${group}`);
    await this.#mover.retire(group);
    // The writer's node reads the registry again.
    this.#laterMs += 25;
    this.#groups.splice(this.#groups.indexOf(group), 1);
  }

  #expire(group: string): void {
    const body = { ...EXPIRE, auditBeforeMs: this.#random.pick([0, 2 ** 46]) };
    this.apis.cluster.append({ level: 1, actor: { keyId: '', name: 'confman' }, requestId: '', idempotency: null, body }, null, group);
    for (const one of this.subscribers) one.mayExpire = true;
  }

  async #revoke(one: Subscriber): Promise<void> {
    if (one.isRevoked) return;
    await this.#ok('DELETE', `/api/v1/keys/${one.key.id}`);
    // A node enforces a revocation once it has applied it.
    for (const engine of this.apis.cluster.engines) engine.pauseApply(false);
    one.isRevoked = true;
  }

  async #restrict(): Promise<void> {
    await this.#ok('PUT', '/api/v1/policy', { restricted: ['secret'] });
    this.isRestricted = true;
  }

  heal(): void {
    this.#outages.unreachable.clear();
    for (const engine of this.apis.cluster.engines) for (const group of this.#groups) engine.pauseApply(false, group);
    for (const { clients } of this.subscribers) clients.at(-1)?.slow(false);
  }
}

function isDone(one: Subscriber): boolean {
  if (one.isRevoked || gapOf(one) !== undefined) return one.clients.at(-1)?.hasEnded ?? true;
  return changesOf(one).length >= one.due.length;
}

function verify(one: Subscriber, isRestricted: boolean): void {
  const [seen, gap] = [changesOf(one), gapOf(one)];
  if (gap !== undefined) expect(gap.data['restricted'] === true ? isRestricted && one.restricted === 'refuse' : one.mayExpire).toBe(true);
  // Groups have no order among each other, except for a namespace that moves. A stream that has ended has a prefix of each order.
  const orders = [(event: Seen) => event.changes[0]?.namespace, (event: Seen) => parseToken(event.version)[0]?.group];
  for (const orderOf of orders) {
    for (const order of new Set([...seen, ...one.due].map(orderOf))) {
      const [got, due] = [seen, one.due].map((events) => events.filter((event) => orderOf(event) === order).map(({ version }) => version));
      expect(got, `${order} for ${JSON.stringify(one.filter)}`).toEqual(
        one.isRevoked || gap !== undefined ? due?.slice(0, got?.length) : due,
      );
    }
  }
  for (const { version, changes } of seen) {
    const due = one.due.find((event) => event.version === version);
    const expected = due?.changes.map((change, at) => {
      const mayHide = isRestricted && one.restricted !== 'reveal' && change.key === 'secret' && typeof change.value === 'string';
      // A value from before the restriction is hidden only if it is sent after it.
      return mayHide && (due.isRestricted || changes[at]?.restricted === true) ? { ...change, value: undefined, restricted: true } : change;
    });
    expect(changes, version).toEqual(expected);
  }
}

test.each(SEEDS)('streams get what the plain query returns: seed %i', async (seed) => {
  const world = new World(seed);
  try {
    await Promise.all(world.apis.apps.map(async (app) => app.ready()));
    for (let step = 0; step < STEPS; step += 1) await world.step();
    const pending = (): readonly Filter[] => {
      world.heal();
      world.reconnect();
      return world.subscribers.filter((one) => !isDone(one)).map(({ filter }) => filter);
    };
    try {
      await expect.poll(pending, { timeout: 20_000, interval: 20 }).toEqual([]);
    } finally {
      for (const one of world.subscribers) verify(one, world.isRestricted);
    }
    expect(world.subscribers.flatMap(changesOf).length).toBeGreaterThan(50);
  } finally {
    for (const { clients } of world.subscribers) clients.at(-1)?.destroy();
    await world.apis.close();
  }
});
