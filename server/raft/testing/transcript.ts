import { must } from '../../../lib/kernel/assert.ts';
import { decodeConfChange } from '../confchange-codec.ts';
import type { ConfChangeSingle, Message, ProposeResult } from '../types.ts';
import { confOf } from '../confchange.ts';
import { Cluster, type TestSettings, text } from './cluster.ts';
import { describeConf, describeEntry, describeMessage, describeProgress, describeReady } from './describe.ts';
import type { TestNode } from './node.ts';

/** A part of a transcript: comments, commands, and the recorded output of the cluster. */
export interface Block {
  readonly comments: readonly string[];
  readonly commands: readonly string[];
  readonly output: readonly string[];
}

const separator = '----';

/** Parses a transcript: blocks of commands, a line of dashes, output and an empty line. Lines with `#` before the commands are comments. */
export function parseTranscript(source: string): readonly Block[] {
  const blocks: Block[] = [];
  for (const paragraph of source.split(/\n{2,}/)) {
    const lines = paragraph.split('\n').filter((line) => line !== '');
    if (lines.length === 0) continue;
    const comments = lines.filter((line) => line.startsWith('#'));
    const rest = lines.filter((line) => !line.startsWith('#'));
    const dashes = rest.indexOf(separator);
    const commands = dashes < 0 ? rest : rest.slice(0, dashes);
    blocks.push({ comments, commands, output: dashes < 0 ? [] : rest.slice(dashes + 1) });
  }
  return blocks;
}

export function formatTranscript(blocks: readonly Block[]): string {
  const paragraphs = blocks.map(({ comments, commands, output }) => {
    const body = commands.length > 0 ? [...commands, separator, ...output] : [];
    return [...comments, ...body].join('\n');
  });
  return `${paragraphs.join('\n\n')}\n`;
}

/** Runs the commands of one transcript in order, on one cluster. */
export class TranscriptRunner {
  #cluster = new Cluster({ conf: confOf([]) });
  #lines: string[] = [];

  /** Runs commands, and returns all output of the cluster. */
  run(commands: readonly string[]): readonly string[] {
    this.#lines = [];
    for (const command of commands) this.#runOne(command);
    return this.#lines.length > 0 ? this.#lines : ['ok'];
  }

  #runOne(command: string): void {
    const [verb = '', ...args] = command.split(' ');
    if (verb === 'quietly') {
      const before = [...this.#lines];
      this.#runOne(args.join(' '));
      this.#lines = before;
      return;
    }
    const run = must(commandTable[verb], `transcript: unknown command ${verb}`);
    run(new Context(this, args));
  }

  get cluster(): Cluster {
    return this.#cluster;
  }

  start(cluster: Cluster): void {
    this.#cluster = cluster;
    cluster.onReady = (node, ready) => {
      const lines = describeReady(ready);
      if (lines.length > 0) this.print(`${node.id} ready ${ready.number}`, ...lines.map((line) => `  ${line}`));
    };
    cluster.onDeliver = (message) => this.print(`deliver ${describeMessage(message)}`);
  }

  print(...lines: readonly string[]): void {
    this.#lines.push(...lines);
  }
}

/** Arguments of one command: words by their position, and `name=value` settings. */
class Context {
  readonly runner: TranscriptRunner;
  readonly words: readonly string[];
  readonly settings: ReadonlyMap<string, string>;

  constructor(runner: TranscriptRunner, args: readonly string[]) {
    this.runner = runner;
    this.words = args.filter((arg) => !arg.includes('='));
    this.settings = new Map(
      args.filter((arg) => arg.includes('=')).map((arg) => [arg.slice(0, arg.indexOf('=')), arg.slice(arg.indexOf('=') + 1)]),
    );
  }

  get cluster(): Cluster {
    return this.runner.cluster;
  }
  word(at: number): string {
    return must(this.words[at], `transcript: argument ${at + 1} is missing`);
  }
  node(at = 0): TestNode {
    return this.cluster.node(this.word(at));
  }
  list(name: string): readonly string[] {
    return (this.settings.get(name) ?? '').split(',').filter((id) => id !== '');
  }
  number(at: number, otherwise: number): number {
    return Number(this.words[at] ?? otherwise);
  }
}

const numericSettings = [
  'electionTicks',
  'heartbeatTicks',
  'sizePerMsgBytesMax',
  'inflightMessagesMax',
  'inflightBytesMax',
  'uncommittedBytesMax',
  'committedBytesPerReadyMax',
  'pendingReadsMax',
] as const;

function settingsOf(context: Context): TestSettings {
  const settings: Record<string, number> = {};
  for (const name of numericSettings) {
    const value = context.settings.get(name);
    if (value !== undefined) settings[name] = Number(value);
  }
  return settings;
}

function printResult(context: Context, result: ProposeResult): void {
  if (result.kind === 'refused') context.runner.print(`refused: ${result.reason}`);
  else context.runner.print(`accepted at ${result.term}/${result.firstIndex}`);
}

function parseSingle(word: string): ConfChangeSingle {
  const types = { v: 'add-voter', l: 'add-learner', r: 'remove' } as const;
  const type = must(types[word[0] as 'v' | 'l' | 'r'], `transcript: v, l or r, not ${word}`);
  return { type, id: word.slice(1) };
}

function pick(context: Context): (message: Message) => boolean {
  const { settings } = context;
  const to = context.words[0];
  return (message) =>
    (to === undefined || message.to === to) &&
    (settings.get('from') ?? message.from) === message.from &&
    (settings.get('type') ?? message.type) === message.type;
}

/** Adds lines with the state of one node to the output. */
function printStatus(context: Context): void {
  const status = context.node().raw.status();
  const leader = status.leader ?? 'unknown';
  context.runner.print(
    `${status.id} ${status.role}${status.removed ? ' (removed)' : ''} leader ${leader} term=${status.term} vote=${status.vote ?? '-'} commit=${status.commit} applied=${status.applied} last=${status.lastTerm}/${status.lastIndex} durable=${status.durableIndex}`,
    `  ${describeConf(status.confState)}`,
  );
  if (status.pendingTransfer !== null) context.runner.print(`  transfer to ${status.pendingTransfer}`);
  for (const [id, progress] of status.progress ?? []) context.runner.print(`  ${describeProgress(id, progress)}`);
}

/** All commands of transcripts. `README.md` says what they mean. */
const commandTable: Readonly<Record<string, (context: Context) => void>> = {
  'add-nodes': (context) => {
    const conf = confOf(context.list('voters'), context.list('learners'));
    context.runner.start(new Cluster({ conf, settings: settingsOf(context) }));
  },
  'add-joiner': (context) => void context.cluster.add(context.word(0)),
  campaign: (context) => context.node().raw.campaign(),
  tick: (context) => {
    for (let i = 0; i < context.number(1, 1); i += 1) context.node().raw.tick();
  },
  propose: (context) => printResult(context, context.node().raw.propose(context.words.slice(1).map(text))),
  change: (context) => {
    const words = context.words.slice(1);
    const joint = words.includes('joint');
    const changes = words.filter((word) => word !== 'joint').map(parseSingle);
    printResult(context, context.node().raw.proposeConfChange({ transition: joint ? 'joint' : 'auto', changes, context: text('') }));
  },
  read: (context) => context.node().raw.readIndex(context.number(1, 0)),
  transfer: (context) => context.node().raw.transferLeader(context.word(1)),
  unreachable: (context) => context.node().raw.reportUnreachable(context.word(1)),
  'report-snapshot': (context) => context.node().raw.reportSnapshot(context.word(1), context.word(2) === 'ok'),
  ready: (context) => void context.cluster.takeReady(context.word(0)),
  persist: (context) => {
    const write = context.node().persistOne();
    context.runner.print(`${context.word(0)} persisted ready ${write.number}`);
  },
  'hold-disk': (context) => void (context.node().diskPaused = true),
  'release-disk': (context) => void (context.node().diskPaused = false),
  'hold-apply': (context) => void (context.node().applyPaused = true),
  'release-apply': (context) => {
    context.node().applyPaused = false;
    context.node().applyAll();
  },
  deliver: (context) => {
    const selected = context.cluster.network.filter(pick(context));
    for (const message of selected) context.cluster.deliver(context.cluster.network.indexOf(message));
  },
  drop: (context) => {
    const dropped = context.cluster.network.filter(pick(context));
    for (const message of dropped) context.runner.print(`drop ${describeMessage(message)}`);
    context.cluster.network = context.cluster.network.filter((message) => !dropped.includes(message));
  },
  /** Delivers the selected messages once more, after all others. */
  repeat: (context) => void context.cluster.network.push(...context.cluster.network.filter(pick(context))),
  /** Moves the oldest of the selected messages to the end. */
  later: (context) => {
    const { network } = context.cluster;
    const first = network.find(pick(context));
    if (first !== undefined) network.push(...network.splice(network.indexOf(first), 1));
  },
  network: (context) => context.runner.print(...context.cluster.network.map(describeMessage)),
  stabilize: (context) => void context.cluster.stabilize(context.words.length > 0 ? context.words : undefined),
  cut: (context) => context.cluster.cut(context.list('one'), context.list('other')),
  isolate: (context) => context.cluster.isolate(context.word(0)),
  heal: (context) => context.cluster.heal(),
  crash: (context) => context.node().crash(),
  restart: (context) => context.node().restart(),
  checkpoint: (context) => context.node().checkpoint(),
  compact: (context) => {
    context.node().checkpoint();
    context.node().storage.compact(context.number(1, 0));
  },
  'hold-snapshots': (context) => void (context.node().storage.snapshotsReady = false),
  'release-snapshots': (context) => void (context.node().storage.snapshotsReady = true),
  'reject-changes': (context) => {
    const refused = context.word(0);
    for (const node of context.cluster.nodes.values()) {
      node.rejectsConfChange = (entry) => decodeConfChange(entry.data).changes.some((change) => change.id === refused);
    }
  },
  status: printStatus,
  log: (context) => {
    const { storage } = context.node();
    context.runner.print(`${context.word(0)} log from ${storage.firstIndex()}: ${storage.all().map(describeEntry).join(', ')}`);
  },
};
