/** One node of the engine in memory, for tests of the shell around the core. */
import { MemoryDisk } from '../../log/testing/memory-device.ts';
import { MemoryLogStore } from '../../log/testing/memory-log-store.ts';
import { PeerError, type PeerTransport } from '../../peers/types.ts';
import { SqliteStateMachine } from '../../state/sqlite-state-machine.ts';
import { ConsensusNode } from '../consensus-node.ts';
import type { GroupLister } from '../loop/group-manager.ts';
import type { NodeIdentity } from '../loop/identity.ts';
import { UnreadableLog } from '../loop/unreadable-log.ts';
import type { StagedState, StateStorage } from '../../node/snapshots/state-storage.ts';

/** Identity of an empty data directory. */
export const empty: NodeIdentity = {
  nodeId: 'n1',
  stage: 'empty',
  clusterId: null,
  clusterName: 'test',
  lineageId: null,
  incarnation: null,
  began: false,
  members: [],
};
/** Identity of the only member of a cluster, before the cluster has begun. */
export const formed: NodeIdentity = {
  ...empty,
  stage: 'formed',
  clusterId: 'c0c0c0c0',
  lineageId: '11110000',
  incarnation: '0',
  members: [{ id: 'n1@0', name: 'n1', incarnation: '0', peer: 'n1:1', url: 'http://n1' }],
};

export interface NodeFixture {
  readonly node: ConsensusNode;
  readonly log: MemoryLogStore;
  /** Calls to the transport, in their order. */
  readonly transportCalls: string[];
  /** States that are open at present. */
  readonly open: Set<SqliteStateMachine>;
  readonly failures: string[];
  /** Groups that the host has published, once per call. */
  readonly published: string[];
  readonly identity: () => NodeIdentity;
}

function fakeTransport(transportCalls: string[]): PeerTransport {
  const note = (method: string) => () => void transportCalls.push(method);
  const turn = (method: string) => async () => {
    await new Promise((resolve) => setImmediate(resolve));
    transportCalls.push(method);
  };
  const transport: Partial<PeerTransport> = {
    start: async () => {
      await turn('start')();
      return { host: '127.0.0.1', port: 1 };
    },
    stop: turn('stop'),
    setPeers: note('setPeers'),
    probeRefusal: () => Promise.resolve(null),
    probe: () => Promise.resolve(false),
    reconnect: note('reconnect'),
    sendRaft: () => undefined,
    flush: () => undefined,
    state: () => null,
    lastHeardMs: () => null,
    request: () => Promise.reject(new PeerError('unreachable', 'not-connected', 'nobody is there')),
  };
  return transport as PeerTransport;
}

function memoryStorage(
  { states: images, installed }: Disk,
  open: Set<SqliteStateMachine>,
  patchMachine: (machine: SqliteStateMachine) => void,
): StateStorage {
  const unused = (): never => {
    throw new Error('nothing is copied here');
  };
  const storage: StateStorage = {
    create: (identity, { position, voters, level }) => {
      const confState = { voters: voters.map(({ id }) => id), learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false };
      const machine = SqliteStateMachine.open(':memory:', { create: { identity, confState, members: voters, position, level } });
      images.set(identity.group, machine.serialize());
      machine.close();
    },
    open: (group) => {
      const image = images.get(group);
      if (image === undefined) return null;
      const machine = SqliteStateMachine.open(image);
      const close = machine.close.bind(machine);
      open.add(machine);
      machine.close = () => {
        open.delete(machine);
        close();
      };
      patchMachine(machine);
      return { machine, generation: 1, installedAt: installed.get(group) ?? null };
    },
    remove: (group) => void images.delete(group),
    setAside: (group) => void images.delete(group),
    asideNote: () => null,
    updateAside: () => undefined,
    copy: unused,
    stage: unused,
    // The state that arrives has the node's own identity and members, and no data.
    install: (group, { position }, old) => {
      const { identity } = old.machine;
      old.machine.close();
      storage.create(identity, { position, voters: formed.members, level: 1 });
      installed.set(group, position);
      return storage.open(group) ?? unused();
    },
  };
  return storage;
}

/** The parts of a node that outlive its process. */
export interface Disk {
  readonly log: MemoryDisk;
  readonly states: Map<string, Uint8Array>;
  /** Positions of the snapshots that were installed, by group. */
  readonly installed: Map<string, StagedState['position']>;
  identity: NodeIdentity;
}

export interface NodeFixtureOptions {
  readonly patchMachine?: (machine: SqliteStateMachine) => void;
  readonly lister?: GroupLister;
  /** Number of ticks, of 5 ms each, in an election timeout. */
  readonly electionTicks?: number;
  readonly disk?: Disk;
  /** Damage for which the log of the disk cannot be read. */
  readonly damage?: string;
}

export function newDisk(identity: NodeIdentity): Disk {
  return { log: new MemoryDisk((task) => void setImmediate(task)), states: new Map(), installed: new Map(), identity };
}

/** Starts one node in memory, with a transport that reaches nobody. */
export function nodeFixture(first: NodeIdentity, options: NodeFixtureOptions = {}): NodeFixture {
  const { patchMachine = () => undefined, lister, electionTicks = 20_000, disk = newDisk(first), damage } = options;
  const [transportCalls, failures, published, open]: [string[], string[], string[], Set<SqliteStateMachine>] = [[], [], [], new Set()];
  const log = MemoryLogStore.open(disk.log);
  const node = new ConsensusNode({
    name: 'n1',
    clusterName: 'test',
    peerAddress: 'n1:1',
    url: 'http://n1',
    initialMembers: [{ name: 'n1', peer: 'n1:1' }],
    version: '0',
    timing: { electionTicks, heartbeatTicks: 1, tickIntervalMs: 5 },
    readyLagEntriesMax: 100,
    clockStore: { ms: 0, save: () => undefined },
    seedKeyHash: 'ab'.repeat(32),
    retention: { revisionsPerKey: 10, revisionsMs: 1e9, auditMs: 1e9 },
    runtime: {
      monotonicMs: () => performance.now(),
      wallMs: () => 1e12,
      random: () => 0.5,
      soon: queueMicrotask,
      defer: (run) => void setImmediate(run),
      after: (delayMs, run) => {
        const timer = setTimeout(run, delayMs);
        return () => clearTimeout(timer);
      },
    },
    log: damage === undefined ? log : new UnreadableLog(damage),
    storage: memoryStorage(disk, open, patchMachine),
    identities: { load: () => disk.identity, save: (next) => void (disk.identity = next) },
    createTransport: () => fakeTransport(transportCalls),
    logger: () => undefined,
    drawId: () => '0a0b0c0d',
    disk: () => ({ freeBytes: 1, dataBytes: 0, full: false }),
    observer: {
      published: (group) => void published.push(group),
      reopened: () => undefined,
      closed: () => undefined,
      membersChanged: () => undefined,
      awaited: () => false,
      fatal: (reason) => void failures.push(reason),
    },
    relayServer: () => Promise.resolve(null),
    onRemoved: () => undefined,
    join: null,
    votersMax: 5,
    lister,
  });
  return { node, log, transportCalls, open, failures, published, identity: () => disk.identity };
}
