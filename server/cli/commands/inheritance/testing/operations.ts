/** Random operations, each on the real cluster and on the reference model. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SeededRandom } from '../../../../../e2e/cluster/seeded-random.ts';
import type { ConfmanClient } from '../../../../../lib/client/create-client.ts';
import { isConfmanError } from '../../../../../lib/client/errors.ts';
import type { RequestReceipt } from '../../../../../lib/contract/schemas/change-requests.ts';
import type { CliResult } from '../../../testing/test-io.ts';
import { BASE, KEYS, NAMESPACES, PROD, type Reference, SECRET, SHARED, STAGING } from './reference.ts';

const FILES = [
  'config',
  '--documents',
  '--prefix',
  'm',
  '--prune',
  '--allow-unrestricted',
  '-o',
  'json',
  ...NAMESPACES.map((one) => `--overwrite=${one}`),
];

export interface World {
  readonly random: SeededRandom;
  readonly client: ConfmanClient;
  readonly cwd: string;
  readonly cli: (...words: string[]) => Promise<CliResult>;
  /** Becomes the expected state. */
  readonly model: Reference;
  /** The writes that an undo can choose, each with the state before it. */
  readonly writes: { readonly namespace: string; readonly key: string; readonly version: string; readonly before: Reference }[];
  readonly stored: () => Reference;
  /** Records a violation unless the values are equal. */
  readonly check: (what: string, actual: unknown, expected: unknown) => void;
}

/** Makes its choices, and returns its name and what carries it out. */
export type Operation = (world: World) => readonly [name: string, run: () => Promise<unknown>];

interface Planned {
  readonly changes: readonly { namespace: string; key: string; after?: string | null }[];
  readonly resolved?: readonly { namespaces: string[]; key: string; before: { value?: string } | null; after: { value?: string } | null }[];
  readonly notes: readonly { path: string; text: string }[];
}

const valueOf = (random: SeededRandom): string => `v${random.below(100)}`;

export async function savePolicy({ policies }: ConfmanClient, { sources, restrictedIn }: Reference, namespace: string): Promise<void> {
  const links = namespace === PROD ? { inherits: [...sources] } : namespace === STAGING ? { inherits: [SHARED] } : { sharedWith: ['m'] };
  await policies.put(namespace, { ...links, restricted: restrictedIn === namespace ? [SECRET] : undefined });
}

const write: Operation = ({ random, client: { config }, model, writes }) => {
  const before = model.copy();
  const [namespace, key] = [random.pick([...NAMESPACES, PROD]), random.pick(KEYS)];
  const value = model.entries.has(`${namespace} ${key}`) && random.below(3) === 0 ? undefined : valueOf(random);
  model.set(namespace, key, value);
  const run = async (): Promise<void> => {
    const { data } = await (value === undefined ? config.delete(namespace, key) : config.put(namespace, key, { value }));
    writes.push({ namespace, key, version: data.version, before });
  };
  return [`${namespace} ${key}=${value}`, run];
};

const move: Operation = (world) => {
  const { random, client, model } = world;
  const key = random.pick(KEYS);
  const chosen = model.moveOf(random, key);
  if (chosen === null) return write(world);
  const { from, to, value } = chosen;
  const before = model.copy();
  model.set(to, key, value);
  model.set(from, key, undefined);
  const run = async (): Promise<void> => {
    const { version } = (await client.config.put(to, key, { value })).data;
    world.writes.push({ namespace: to, key, version, before });
    await client.config.delete(from, key);
  };
  return [`move ${key} from ${from} to ${to}`, run];
};

const link: Operation = ({ random, client, model }) => {
  model.sources = random.pick([[], [BASE], [SHARED], [BASE, SHARED], [BASE, SHARED], [SHARED, BASE], [SHARED, BASE]]);
  return [`link ${model.sources.join()}`, async () => savePolicy(client, model, PROD)];
};

/** A restriction comes with a new value, as when a secret is rotated. */
const restrict: Operation = ({ random, client, model }) => {
  const [namespace, value] = [model.restrictedIn ?? random.pick([PROD, PROD, SHARED]), valueOf(random)];
  model.restrictedIn = model.restrictedIn === null ? namespace : null;
  const rotates = model.restrictedIn !== null;
  if (rotates) model.set(namespace, SECRET, value);
  const run = async (): Promise<void> => {
    await savePolicy(client, model, namespace);
    if (rotates) await client.config.put(namespace, SECRET, { value });
  };
  return [`restrict in ${model.restrictedIn}`, run];
};

function checkPlan({ model, check }: World, before: Reference, { changes, resolved = [], notes }: Planned): void {
  for (const consumer of [PROD, STAGING]) {
    for (const key of KEYS.filter((one) => one !== SECRET || model.restrictedIn === null)) {
      const [was, is] = [before.resolved(consumer)[key], model.resolved(consumer)[key]];
      const row = resolved.find((one) => one.key === key && one.namespaces.includes(consumer));
      const own = changes.find((one) => one.key === key && one.namespace === consumer);
      const shown = row === undefined ? [was, own === undefined ? was : (own.after ?? undefined)] : [row.before?.value, row.after?.value];
      check(`rule 2: the plan of ${consumer} ${key}`, shown, [was, is]);
    }
  }
  for (const { path, text } of notes.filter((note) => note.text.startsWith('Reaches'))) {
    const keys = changes.filter(({ namespace }) => namespace === path).map(({ key }) => key);
    check(`rule 2: the reach of ${path}`, Number(/\d+/.exec(text)), model.reachOf(path, keys));
  }
}

/** Tries requests in a random order, as approvals may come. */
async function publishAll({ random, client }: World, requests: RequestReceipt[]): Promise<void> {
  for (let attempts = 0; requests.length > 0; attempts++) {
    const request = random.pick(requests);
    try {
      await client.changeRequests.publish(request, { iteration: 1 });
      requests.splice(requests.indexOf(request), 1);
    } catch (error) {
      if (!isConfmanError(error, 'request-state') || attempts > 200) throw error;
    }
  }
}

const apply: Operation = (world) => {
  const { random, cwd, cli, model, check } = world;
  const before = model.copy();
  for (const key of KEYS) {
    const chosen = random.below(3) === 0 ? null : model.moveOf(random, key);
    if (chosen === null) model.set(random.pick(NAMESPACES), key, random.below(2) === 0 ? undefined : valueOf(random));
    else {
      model.set(chosen.to, key, random.below(2) === 0 ? chosen.value : valueOf(random));
      model.set(chosen.from, key, undefined);
    }
  }
  const proposes = random.below(2) === 0;
  const run = async (): Promise<void> => {
    mkdirSync(join(cwd, 'config'), { recursive: true });
    for (const namespace of NAMESPACES) {
      const lines = [...model.entries]
        .filter(([name]) => name.startsWith(`${namespace} `))
        .map(([name, value]) => `${name.split(' ')[1]}=${value}`);
      writeFileSync(join(cwd, 'config', `${namespace.slice(2)}.env`), ['# Values', ...lines].join('\n'));
    }
    const planned = await cli('plan', ...FILES);
    const applied = await cli('apply', ...FILES, '--yes', ...(proposes ? ['--propose'] : []));
    if (planned.stderr.includes('two steps')) model.entries = before.entries;
    else checkPlan(world, before, JSON.parse(planned.stdout) as Planned);
    check('rule 2: the exit code of apply', applied.code, planned.code);
    if (proposes && applied.code === 0) await publishAll(world, (JSON.parse(applied.stdout) as { requests: RequestReceipt[] }).requests);
  };
  return [`apply${proposes ? ' --propose' : ''} ${JSON.stringify([...model.entries])}`, run];
};

const promote: Operation = ({ random, cli, model, check }) => {
  const key = random.pick([null, ...KEYS.filter((one) => one !== SECRET)]);
  const before = model.copy();
  if (key !== null) model.promote(key);
  const run = async (): Promise<void> => {
    const words = ['promote', STAGING, PROD, ...(key === null ? [] : [key])];
    const { stdout } = await cli(...words, '--dry-run', '-o', 'json');
    for (const row of JSON.parse(stdout || '[]') as { key: string; from: unknown; to: unknown }[]) {
      const sides = [STAGING, PROD].map((namespace) => before.resolved(namespace)[row.key] !== undefined);
      check(`rule 2: the sides of ${row.key} in promote`, [row.from !== null, row.to !== null], sides);
    }
    await cli(...words, '--yes');
  };
  return [`promote ${key}`, run];
};

/** Either the write is undone or nothing is written, and no consumer loses a key that it resolved before that write. */
const undo: Operation = (world) => {
  const { random, cli, model, writes, check } = world;
  if (writes.length === 0) return move(world);
  const { namespace, key, version, before } = random.pick(writes.slice(-2));
  const previous = version.replace(/\d+$/, (index) => String(Number(index) - 1));
  const words = random.below(3) === 0 ? ['restore', namespace, '--to', previous] : ['revert', namespace, version];
  const proposes = random.below(2) === 0;
  const run = async (): Promise<void> => {
    const start = model.copy();
    const { code, stdout, stderr } = await cli(...words, '--yes', '--allow-unrestricted', '-o', 'json', ...(proposes ? ['--propose'] : []));
    if (code !== 0) return check(`the refusal ${stderr}`, /would lose| since|two steps|is a secret|was restricted/.test(stderr), true);
    await publishAll(world, (JSON.parse(stdout) as { requests?: RequestReceipt[] }).requests ?? []);
    model.entries = world.stored().entries;
    check('the undone entry', model.entries.get(`${namespace} ${key}`), before.entries.get(`${namespace} ${key}`));
    for (const consumer of [PROD, STAGING]) {
      const has = (state: Reference): boolean => state.resolved(consumer)[key] !== undefined;
      if (has(before) && has(start)) check(`${consumer} keeps ${key}`, has(model), true);
    }
  };
  return [`undo with ${words.join(' ')}`, run];
};

export const UNDO_OPERATIONS: readonly Operation[] = [write, move, move, move, link, undo, undo, undo, undo];
export const OPERATIONS: readonly Operation[] = [write, write, move, move, move, link, restrict, apply, apply, apply, promote, promote];
