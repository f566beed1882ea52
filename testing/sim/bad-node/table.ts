/** Runs the callers at every kind of address against one fault of a cluster of three. */
import { kernel } from '../rollouts/system/kernel.ts';
import { CALLERS, PLAIN_CALLERS, SUBSCRIBERS } from './callers.ts';
import { HURRIED_CALLERS } from './hurried-callers.ts';
import { type Caller, RECOVERY_MS } from './scene.ts';
import { BALANCERS, FAULTS, type Fault, OUTAGES, type Outage, type Role, type Trace, type World, simulate } from './world.ts';

export { runSlowLink } from './slow-link.ts';
export { runSlowNode } from './slow-node.ts';

/** A command that has not ended by then hangs. */
const RUN_MS_MAX = 400_000;

function callersByAddress(fault: Fault): Readonly<Record<string, Readonly<Record<string, Caller>>>> {
  return {
    list: { ...CALLERS, ...HURRIED_CALLERS },
    'round-robin': { ...CALLERS, ...HURRIED_CALLERS, ...PLAIN_CALLERS },
    requests: { ...SUBSCRIBERS, ...HURRIED_CALLERS },
    // Hedges try three connections, so each further one to a silent node costs a timeout. A frozen node fails its readiness probe too, so
    // no balancer keeps choosing it.
    unlucky: fault === 'frozen' || fault === 'dropping connection requests' ? {} : CALLERS,
  };
}

/** @returns the cells that have failed */
export async function runRow(role: Role, fault: Fault, seed: number, trace?: Trace): Promise<readonly string[]> {
  return simulate(seed, trace, async (world) => {
    await world.start(role);
    const checks = new Map<string, () => Promise<void>>();
    for (const [address, callers] of Object.entries(callersByAddress(fault)))
      for (const [name, caller] of Object.entries(callers)) {
        const scene = await world.scene(name, address);
        await kernel().sleep(100);
        checks.set(scene.namespace, caller(scene));
      }
    await kernel().sleep(8000 + kernel().world.random.int(5000));
    kernel().log('world', `${world.node(0).name} is ${fault}`);
    world.isFaulty = true;
    void FAULTS[fault](world);
    await change(world, checks.keys());
    return failuresOf(checks);
  });
}

/** Once this returns, a healthy leader exists. */
async function change(world: World, namespaces: Iterable<string>): Promise<void> {
  await Promise.all(Array.from(namespaces, async (namespace) => world.operator().put(namespace, 'v', { value: 'new' })));
  kernel().log('world', 'the values have changed');
}

async function failuresOf(checks: ReadonlyMap<string, () => Promise<void>>): Promise<readonly string[]> {
  const timeout = kernel().sleep(RUN_MS_MAX);
  const failures = [...checks].map(async ([cell, check]) =>
    Promise.race([
      timeout.then(() => `${cell} hangs`),
      check().then(
        () => [],
        (error: unknown) => `${cell}: ${String(error)}`,
      ),
    ]),
  );
  return (await Promise.all(failures)).flat();
}

interface Recovery {
  readonly address: string;
  readonly name: string;
  /** Opened during the outage. */
  readonly connections: number;
  /** From the first write after the outage until the subscriber has it. */
  readonly tookMs: number;
}

/** Takes all nodes out of service for five minutes. @param isWhole whether all come back, or all but the first */
export async function runOutage(outage: Outage, isWhole: boolean, seed: number, trace?: Trace): Promise<readonly Recovery[]> {
  return simulate(seed, trace, async (world) => {
    await world.start('follower');
    const cells = [];
    for (const address of ['list', ...Object.keys(BALANCERS)])
      for (const [name, subscribe] of Object.entries(SUBSCRIBERS)) {
        const scene = await world.scene(name, address);
        await kernel().sleep(100);
        cells.push({ address, name, namespace: scene.namespace, check: subscribe(scene) });
      }
    await kernel().sleep(10_000);
    world.isFaulty = true;
    world.connections.clear();
    const recover = OUTAGES[outage](world);
    await kernel().sleep(300_000);
    const connections = new Map(world.connections);
    // Subscribers are at any point of their pauses.
    await kernel().sleep(kernel().world.random.int(RECOVERY_MS));
    kernel().log('world', 'the outage ends');
    recover(isWhole);
    await change(
      world,
      cells.map(({ namespace }) => namespace),
    );
    const changedMs = kernel().nowMs;
    return Promise.all(
      cells.map(async ({ address, name, namespace, check }) => {
        await check(RUN_MS_MAX);
        return { address, name, connections: connections.get(namespace) ?? 0, tookMs: kernel().nowMs - changedMs };
      }),
    );
  });
}
