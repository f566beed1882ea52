/**
 * Applies the rules for links to an undo, one key at a time:
 *
 * 1. A consumer gets its own entry back if the undo takes away the key, or the value, that was moved from it.
 * 2. If that is impossible, or it would lose a key that it had inherited before, the entry that it relies on stays.
 * 3. If the entry of a source stays, no deleted entry of a consumer comes back to hide it.
 */
import type { KeptEntry, UndoRequest } from '../../../lib/contract/schemas/undo.ts';
import { mapConcurrently } from '../../../lib/kernel/concurrently.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { consumerName } from './keep-resolved.ts';
import { NOW, type Point, revisionAt } from './past.ts';
import { CONCURRENT_READS, type Goal, type Planner, type Step, entryId, keepEntry, may } from './planner.ts';
import { isSame, planSteps } from './steps.ts';

interface Consumer {
  readonly namespace: string;
  /** Its sources and itself. The last one that has a key provides it. */
  readonly layers: readonly string[];
  readonly sourcesAt: (point: Point) => readonly string[];
  /** Numbers of its requests that the undo closes. */
  readonly closed: readonly number[];
}

/** The steps that change the value of one key, by namespace. */
type KeySteps = ReadonlyMap<string | undefined, Step>;

/** What a consumer needs: its own entry, or that a step is not taken. */
type Need = { readonly adds: Step } | ({ readonly blocks: Step } & Pick<KeptEntry, 'reason' | 'detail'>) | null;

function changesValue({ kept }: Planner, step: Step): boolean {
  return step.revision !== undefined && !isSame(step.before, step.after) && !kept.has(entryId(step));
}

/** An open request may delete the consumer's entry, and so rely on the only source that has the key. */
async function needOfRequest(
  { call, past }: Planner,
  { namespace, closed }: Consumer,
  holders: readonly string[],
  steps: KeySteps,
): Promise<Need> {
  const fallback = holders.length === 2 && holders[1] === namespace ? steps.get(holders[0]) : undefined;
  if (fallback?.after !== null) return null;
  const { key } = fallback;
  const requests = await past.openRequests(namespace);
  if (!requests.some(({ number, keys }) => !closed.includes(number) && keys.includes(key))) return null;
  const detail = `${consumerName(call, namespace)} has an open change request for ${key}, which may rely on inheriting it: publish or close that first`;
  return { blocks: fallback, reason: 'consumer', detail };
}

/** The other namespaces that provided the key to a consumer before the undone changes. */
async function earlierProviders({ past }: Planner, { namespace, sourcesAt }: Consumer, step: Step): Promise<ReadonlySet<string>> {
  const providers = new Set<string>();
  for (const point of step.points) {
    const provider = (await past.holders([...sourcesAt(point), namespace], step.key, point)).at(-1);
    if (provider !== undefined && provider !== step.namespace) providers.add(provider);
  }
  return providers;
}

/** The goal of giving a consumer its deleted entry back; null if it neither loses the key, nor had the value that `step` replaces. */
async function movedEntry(planner: Planner, namespace: string, step: Step, losesKey: boolean): Promise<Goal | null> {
  const { past } = planner;
  const { key, points } = step;
  // Its newest revision is the deletion.
  const revision = ((await past.layer(namespace)).heads.get(key)?.revision ?? 1) - 1;
  // To compare with a value that the caller may not read would confirm a guess.
  const isMoved = losesKey || !may(planner, 'read', namespace) || isSame(step.before, await past.value(namespace, key, revision));
  const warning = `${namespace} gets back its own ${key}, which it now inherits from ${step.namespace}`;
  if (!isMoved) return null;
  const goal = { namespace, key, revision, points, warning };
  // A value that the reverted change wrote before it deleted the entry must not come back.
  if (planner.writtenOutside.get(entryId(goal)) !== revision) return goal;
  return { ...goal, revision: revisionAt(await past.history(namespace, key, points[0]), points[0]) };
}

async function giveBack(planner: Planner, own: Goal, source: Step): Promise<Need> {
  const stays = (): boolean => (planner.kept.get(entryId(own))?.reason ?? 'outside') !== 'outside';
  const [adds] = stays() ? [] : await planSteps(planner, [own]);
  if (adds !== undefined && !stays()) return { adds };
  return {
    blocks: source,
    reason: 'linked',
    detail: `${own.key} in ${source.namespace} stays, because ${own.namespace} keeps inheriting it`,
  };
}

/** Rules 1 and 2. */
async function needOf(planner: Planner, consumer: Consumer, key: string, steps: KeySteps): Promise<Need> {
  const { namespace, layers } = consumer;
  if (!layers.some((layer) => steps.has(layer))) return null;
  const holders = await planner.past.holders(layers, key, NOW);
  const step = steps.get(holders.at(-1));
  if (step === undefined) return needOfRequest(planner, consumer, holders, steps);

  const willHaveKey = (layer: string): boolean => (steps.has(layer) ? steps.get(layer)?.after !== null : holders.includes(layer));
  const losesKey = !layers.some(willHaveKey);
  const providers = await earlierProviders(planner, consumer, step);
  const own = providers.has(namespace) && !steps.has(namespace) ? await movedEntry(planner, namespace, step, losesKey) : null;
  if (own !== null && may(planner, 'write', namespace)) return giveBack(planner, own, step);
  if (own === null && !(losesKey && providers.size > 0)) return null;

  const remedy = step.namespace === namespace ? 'one of its sources needs the key first' : 'it needs an entry of its own first';
  const detail = `${consumerName(planner.call, namespace)} would lose ${losesKey ? '' : 'the value of '}${key}, which it had before: ${remedy}`;
  return { blocks: step, reason: 'consumer', detail };
}

/** Rule 3. A source that the caller may not change does not stop the undo of their own entries. */
function keepInheriting(planner: Planner, steps: readonly Step[]): void {
  const staying = steps.filter((one) => one.before !== null && planner.kept.has(entryId(one)) && may(planner, 'write', one.namespace));
  for (const step of steps.filter((one) => one.before === null && changesValue(planner, one))) {
    const { namespace, key } = step;
    const source = staying.find((one) => planner.services.rules.sources(namespace).includes(one.namespace));
    if (source !== undefined)
      keepEntry(planner, step, 'linked', `${key} in ${namespace} stays inherited, because it stays in ${source.namespace}`);
  }
}

/** Every round but the last keeps a further entry, which can change what other consumers need. */
async function protectKey(planner: Planner, consumers: readonly Consumer[], key: string, steps: readonly Step[]): Promise<readonly Step[]> {
  for (;;) {
    keepInheriting(planner, steps);
    const pending: KeySteps = new Map(steps.filter((step) => changesValue(planner, step)).map((step) => [step.namespace, step]));
    const added: Step[] = [];
    let isSettled = true;
    for (const consumer of consumers) {
      const need = await needOf(planner, consumer, key, pending);
      if (need === null) continue;
      if ('adds' in need) added.push(need.adds);
      else {
        keepEntry(planner, need.blocks, need.reason, need.detail);
        isSettled = false;
      }
    }
    if (isSettled) return added;
  }
}

/** Returns the steps that give consumers their entries back, and updates `planner.kept`. */
export async function protectConsumers(
  planner: Planner,
  steps: readonly Step[],
  requests: readonly UndoRequest[],
): Promise<readonly Step[]> {
  const { services, past } = planner;
  const changed = new Set(steps.filter((step) => changesValue(planner, step)).map(({ namespace }) => namespace));
  const reached = new Set([...changed].flatMap((one) => [one, ...services.rules.consumers(one)]));
  const consumers = await mapConcurrently([...reached], CONCURRENT_READS, async (namespace): Promise<Consumer> => {
    const [sourcesAt] = await Promise.all([past.links(namespace), past.layer(namespace)]);
    const closed = requests.filter((one) => one.closes && one.namespace === namespace).map(({ number }) => number);
    return { namespace, layers: [...services.rules.sources(namespace), namespace], sourcesAt, closed };
  });
  const byKey = [...groupBy(steps, ({ key }) => key)];
  const added = (await mapConcurrently(byKey, CONCURRENT_READS, async ([key, some]) => protectKey(planner, consumers, key, some))).flat();
  // An entry comes back even if it is outside the named paths.
  for (const step of added) planner.kept.delete(entryId(step));
  return added;
}
