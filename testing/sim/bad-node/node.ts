/** A whole node in the simulated system: Raft, the engine's two sides and the API, with the product's default timing. */
import { EventEmitter } from 'node:events';
import type { MessagePort } from 'node:worker_threads';
import { pino } from 'pino';
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import { must } from '../../../lib/kernel/assert.ts';
import { hashSecret } from '../../../server/auth/secret.ts';
import { TEST_ADMIN_SECRET } from '../../../server/engine/testing/test-cluster.ts';
import { createApi } from '../../../server/features/create-api.ts';
import { TEST_SETTINGS } from '../../../server/features/testing/test-api.ts';
import { Keyring } from '../../../server/libraries/encryption/keyring.ts';
import { MemoryDisk } from '../../../server/log/testing/memory-device.ts';
import { MemoryLogStore } from '../../../server/log/testing/memory-log-store.ts';
import type { Logger, Runtime } from '../../../server/node/runtime.ts';
import type { Backups } from '../../../server/node/snapshots/backups.ts';
import { CHECKPOINT_LIMITS } from '../../../server/node/snapshots/checkpoints.ts';
import type { OpenedState } from '../../../server/node/snapshots/state-storage.ts';
import { EngineClient } from '../../../server/node/threads/engine-client.ts';
import { EngineHost } from '../../../server/node/threads/engine-host.ts';
import type { ScanClient } from '../../../server/node/threads/scan.ts';
import { ConsensusNode } from '../../../server/replica/consensus-node.ts';
import type { NodeIdentity } from '../../../server/replica/loop/identity.ts';
import { LOG_TAIL_LIMITS } from '../../../server/replica/loop/log-compactor.ts';
import { SYSTEM_SOURCES } from '../../../server/services/settings.ts';
import type { StateReader } from '../../../server/state/types.ts';
import { SQLITE } from '../machines.ts';
import type { SimNetwork } from '../network.ts';
import type { App } from '../rollouts/system/fastify.ts';
import type { Handler, Response } from '../rollouts/system/http.ts';
import { type Process, kernel } from '../rollouts/system/kernel.ts';
import { StateDisk } from '../state-disk.ts';
import { SimTransport } from '../transport.ts';

export const NODE_NAMES = ['n1', 'n2', 'n3'];
export const urlOf = (name: string): string => `http://${name}.invalid`;

const MEMBERS = NODE_NAMES.map((name) => ({ id: `${name}@0`, name, incarnation: '0', peer: `${name}:1`, url: urlOf(name) }));
const CLUSTER = { clusterId: 'c0c0c0c0', clusterName: 'sim', lineageId: '11110000', members: MEMBERS };
const ignore = (): undefined => undefined;

const RUNTIME: Runtime = {
  monotonicMs: () => performance.now(),
  wallMs: () => Date.now(),
  random: () => Math.random(),
  soon: (run) => void setImmediate(run),
  defer: (run) => void setImmediate(run),
  after: (ms, run) => kernel().after(ms, kernel().current, run),
};

/** The ports between two threads of a process. */
function channel(): readonly [MessagePort, MessagePort] {
  const [a, b] = [new EventEmitter(), new EventEmitter()];
  const port = (own: EventEmitter, other: EventEmitter): MessagePort =>
    Object.assign(own, { postMessage: (message: unknown) => setImmediate(() => other.emit('message', message)) }) as unknown as MessagePort;
  return [port(a, b), port(b, a)];
}

/** Construct it in an event of the process that it is to run in. */
export class Node {
  readonly name: string;
  readonly process: Process = kernel().current;
  readonly stateDisk = new StateDisk(SQLITE, this.process.random);
  readonly engine: EngineClient;
  readonly app: App;
  isListening = true;
  readonly #responses = new Set<Response>();
  readonly #host: EngineHost;
  readonly #logger: Logger = (_level, event, fields) => kernel().log(this.name, `${event} ${JSON.stringify(fields)}`);

  constructor(name: string, network: SimNetwork) {
    this.name = name;
    const consensus = this.#consensus(network);
    this.#host = new EngineHost({
      nodeId: name,
      runtime: RUNTIME,
      logger: this.#logger,
      hasOneGroup: false,
      lab: true,
      staleAfterMs: 1000,
      waitersMax: 10_000,
      services: consensus,
      processMetrics: () => [],
      journal: () => null,
      backups: {} as unknown as Backups,
    });
    this.#host.publishOpened(DEFAULT_GROUP, null);
    this.#host.publish(DEFAULT_GROUP);
    const [hostPort, port] = channel();
    const openReader = (group: string): StateReader => must(this.stateDisk.group(group).live, 'the state is open').reader();
    const scan: ScanClient['scan'] = async (group, _generation, query) => openReader(group).read(query);
    const scans = { scan } as unknown as ScanClient;
    this.engine = new EngineClient({ port, init: this.#host.connect(hostPort), keyring: new Keyring(), openReader, scans });
    const api = createApi({
      engine: this.engine,
      settings: TEST_SETTINGS,
      sessionSecret: 'a secret of the simulated cluster',
      logger: pino({ level: 'error' }, { write: (line) => kernel().fail(line) }),
      version: '0',
      sources: { ...SYSTEM_SOURCES, randomBytes: (count) => Buffer.from(crypto.getRandomValues(new Uint8Array(count))) },
      runsJobs: true,
    });
    this.engine.serveRelays(api.relay);
    this.app = api as unknown as App;
    void consensus.start().then(() => this.app.ready());
  }

  handle(...[request, response]: Parameters<Handler>): void {
    if (!this.isListening) return void response.destroy();
    this.#responses.add(response.once('close', () => this.#responses.delete(response)));
    this.app.handle(request, response);
  }

  /** Resets the connections of all callers, and those that follow. */
  stopListening(): void {
    this.isListening = false;
    for (const response of this.#responses) kernel().after(0, this.process, () => response.destroy());
  }

  #consensus(network: SimNetwork): ConsensusNode {
    const { name, process: lifeline } = this;
    const identity: NodeIdentity = { ...CLUSTER, nodeId: name, stage: 'formed', incarnation: '0', began: false };
    const disk = new MemoryDisk((task) => void kernel().after(1, lifeline, task));
    const watcher = { applying: ignore, applied: ignore, point: ignore };
    const node: ConsensusNode = new ConsensusNode({
      name,
      clusterName: CLUSTER.clusterName,
      peerAddress: `${name}:1`,
      url: urlOf(name),
      initialMembers: MEMBERS,
      join: null,
      votersMax: MEMBERS.length,
      version: '0',
      timing: { electionTicks: 10, heartbeatTicks: 1, tickIntervalMs: 100 },
      readyLagEntriesMax: 1000,
      seedKeyHash: hashSecret(TEST_ADMIN_SECRET),
      retention: { revisionsPerKey: 1000, revisionsMs: 1e12, auditMs: 1e12 },
      checkpoints: { ...CHECKPOINT_LIMITS, ...LOG_TAIL_LIMITS },
      backgroundCheckpoint: async () => undefined,
      runtime: RUNTIME,
      log: MemoryLogStore.open(disk, { segmentBytes: 2 ** 20, cacheBytes: 2 ** 20, random: () => lifeline.random.u32() }),
      storage: this.stateDisk.storage({ scheduler: kernel().scheduler, lifeline, watcher: () => watcher }),
      clockStore: { ms: 0, save: ignore },
      identities: { load: () => identity, save: ignore },
      createTransport: (handlers) =>
        new SimTransport({ name, network, handlers, lifeline, monotonicMs: RUNTIME.monotonicMs, onSent: ignore }),
      logger: this.#logger,
      drawId: () => '00000000',
      disk: () => ({ freeBytes: 0, dataBytes: 0, full: false, isShort: false }),
      observer: {
        published: (group) => this.#host.publish(group),
        awaited: (group) => this.#host.hasWaiters(group),
        // A state in memory has no file, so the name of its group stands for the path.
        reopened: (group, { machine, generation }) =>
          this.#host.publishOpened(group, { generation, machine: { path: group, identity: machine.identity } } as OpenedState),
        closed: ignore,
        membersChanged: () => this.#host.publishMembers(node.host?.members() ?? []),
        fatal: (_reason, error) => {
          throw error;
        },
      },
      relayServer: async (request) => this.#host.serveRelay(request),
      onRemoved: ignore,
    });
    return node;
  }
}
