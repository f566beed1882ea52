/**
 * Creates the sequence diagram of a run: the messages between the participants, in the order in which they were sent, and their positions.
 * Pure functions.
 */
import { type Run, stepTimesOf } from './run.ts';
import { formatDuration } from './timing.ts';

/** Name of the browser's column. */
export const YOU = 'you';

export type Tone = 'plain' | 'good' | 'wait' | 'bad';

export interface Item {
  readonly kind: 'message' | 'mark';
  readonly from: string;
  /** Column of the receiver. For a mark, it is the same as `from`. */
  readonly to: string;
  /** Time of the event; null if it was not measured. The event then happened between its neighbours. */
  readonly atMs: number | null;
  readonly plusMinusMs: number;
  readonly label: string;
  readonly tone: Tone;
}

export interface Wait {
  readonly node: string;
  readonly fromMs: number;
  readonly toMs: number;
  readonly label: string;
}

export interface Diagram {
  readonly columns: readonly string[];
  readonly items: readonly Item[];
  readonly wait: Wait | null;
}

/** @param columnsMax maximum number of columns. If there are more nodes, those that neither wrote, led nor read are left out */
export function diagramOf(run: Run, columnsMax = 7): Diagram {
  const { plan, leader, write, read } = run;
  const stepTimes = stepTimesOf(run);
  const actors = [...new Set([plan.writeNode, leader ?? plan.writeNode, plan.readNode])];
  const others = [...run.observations.keys()].filter((node) => !actors.includes(node)).toSorted();
  const columns = [YOU, ...actors, ...others.slice(0, Math.max(0, columnsMax - 1 - actors.length))];
  const leaderId = leader ?? plan.writeNode;
  const items: Item[] = [];
  const add = (item: Omit<Item, 'kind' | 'plusMinusMs' | 'tone'> & Partial<Item>): void => {
    items.push({ kind: item.from === item.to ? 'mark' : 'message', plusMinusMs: 0, tone: 'plain', ...item });
  };

  add({ from: YOU, to: plan.writeNode, atMs: write.sentMs, label: 'write' });
  if (plan.writeNode !== leaderId) add({ from: plan.writeNode, to: leaderId, atMs: null, label: 'forwards it' });
  const timedItems: Item[] = [];
  const addTimed = (item: Omit<Item, 'kind' | 'tone' | 'atMs'> & { readonly atMs: number | null; readonly tone?: Tone }): void => {
    if (item.atMs !== null) timedItems.push({ kind: item.from === item.to ? 'mark' : 'message', tone: 'plain', ...item });
  };
  const leaderSteps = stepTimes.get(leaderId);
  if (leaderSteps !== undefined) {
    const { plusMinusMs } = leaderSteps;
    addTimed({ from: leaderId, to: leaderId, atMs: leaderSteps.received, plusMinusMs, label: 'appends to log' });
    addTimed({ from: leaderId, to: leaderId, atMs: leaderSteps.committed, plusMinusMs, label: 'committed', tone: 'good' });
  }
  for (const node of columns.slice(1)) {
    const steps = stepTimes.get(node);
    if (steps === undefined) continue;
    const { plusMinusMs } = steps;
    if (node !== leaderId) addTimed({ from: leaderId, to: node, atMs: steps.received, plusMinusMs, label: 'replicates' });
    addTimed({ from: node, to: node, atMs: steps.durable, plusMinusMs, label: 'on disk' });
    addTimed({ from: node, to: node, atMs: steps.applied, plusMinusMs, label: 'applied', tone: 'good' });
  }
  addTimed({ from: plan.writeNode, to: YOU, atMs: write.respondedMs, plusMinusMs: 0, label: `saved at ${run.version}`, tone: 'good' });
  addTimed({ from: YOU, to: plan.readNode, atMs: read.sentMs, plusMinusMs: 0, label: readLabel(run) });
  addTimed({ from: plan.readNode, to: YOU, atMs: read.respondedMs, plusMinusMs: 0, ...responseOf(run) });
  for (const item of timedItems.toSorted((a, b) => (a.atMs ?? 0) - (b.atMs ?? 0))) items.push(item);

  // The time when this read-index request was sent is not measured. It follows immediately after the request that causes it.
  if (plan.mode === 'linearizable' && plan.readNode !== leaderId) {
    const readPosition = items.findIndex(
      (item) => item.from === YOU && item.to === plan.readNode && item.atMs === read.sentMs && item.label === readLabel(run),
    );
    items.splice(readPosition + 1, 0, {
      kind: 'message',
      from: plan.readNode,
      to: leaderId,
      atMs: null,
      plusMinusMs: 0,
      label: 'what is committed?',
      tone: 'plain',
    });
  }
  const readNodeSteps = stepTimes.get(plan.readNode);
  if (readNodeSteps !== undefined && readNodeSteps.applied === null)
    items.push({
      kind: 'mark',
      from: plan.readNode,
      to: plan.readNode,
      atMs: null,
      plusMinusMs: 0,
      label: 'not applied yet',
      tone: 'bad',
    });
  return { columns, items, wait: waitOf(run, readNodeSteps?.applied ?? null) };
}

function readLabel({ plan, version }: Run): string {
  if (plan.mode === 'read-your-writes') return `read, at least ${version}`;
  return plan.mode === 'linearizable' ? 'read the newest' : 'read';
}

function responseOf({ read: { outcome } }: Run): { readonly label: string; readonly tone: Tone } {
  switch (outcome.kind) {
    case 'new':
      return { label: `new value, ${outcome.version}`, tone: 'good' };
    case 'old':
      return { label: `OLD value, ${outcome.version}`, tone: 'bad' };
    case 'missing':
      return { label: 'no such entry', tone: 'bad' };
    case 'refused':
      return { label: outcome.code, tone: 'wait' };
  }
}

/** Returns the wait that the reading node has reported. The wait ended when the node had applied the entry, or else when it answered. */
function waitOf({ plan, read }: Run, appliedMs: number | null): Wait | null {
  const { outcome, sentMs, respondedMs } = read;
  if (outcome.kind === 'refused') {
    return outcome.code === 'version-not-reached' || outcome.code === 'read-index-timeout'
      ? { node: plan.readNode, fromMs: sentMs, toMs: respondedMs, label: 'timed out' }
      : null;
  }
  const waited = outcome.waitedMs ?? 0;
  if (waited < 1) return null;
  const end = appliedMs !== null && appliedMs > sentMs && appliedMs <= respondedMs ? appliedMs : respondedMs;
  return { node: plan.readNode, fromMs: Math.max(sentMs, end - waited), toMs: end, label: `waited ${formatDuration(waited)}` };
}

// ----------------------------------------------------------------------------------------------------------- layout

export interface Row {
  readonly item: Item;
  readonly y: number;
  readonly fromX: number;
  readonly toX: number;
}

export interface DiagramLayout {
  readonly width: number;
  readonly height: number;
  readonly columns: readonly { readonly id: string; readonly x: number }[];
  readonly rows: readonly Row[];
  readonly wait: { readonly x: number; readonly y1: number; readonly y2: number; readonly label: string } | null;
}

const TOP = 44;
const ROW = 34;
/** Maximum extra distance between rows. Longer pauses get more room, but a whole second must not fill the screen. */
const GAP_MAX = 46;

/**
 * Computes the positions of the diagram. The order is exact, but distances only suggest how long something took, because a microsecond and
 * a second have to fit into the same picture.
 */
export function layoutDiagram({ columns, items, wait }: Diagram, width: number, timeWidth: number): DiagramLayout {
  const room = width - timeWidth;
  const xs = columns.map((id, at) => ({ id, x: timeWidth + (room * (at + 0.5)) / columns.length }));
  const xOf = (id: string): number => xs.find((column) => column.id === id)?.x ?? timeWidth;
  let y = TOP;
  let previousMs: number | null = null;
  const rows = items.map((item): Row => {
    const elapsedMs = item.atMs === null || previousMs === null ? 0 : Math.max(0, item.atMs - previousMs);
    y += ROW + Math.min(GAP_MAX, 9 * Math.log2(1 + elapsedMs / 4));
    previousMs = item.atMs ?? previousMs;
    return { item, y, fromX: xOf(item.from), toX: xOf(item.to) };
  });
  return {
    width,
    height: y + 34,
    columns: xs,
    rows,
    wait: wait === null ? null : { x: xOf(wait.node), y1: yAt(rows, wait.fromMs), y2: yAt(rows, wait.toMs), label: wait.label },
  };
}

/** Returns the height of a moment between the rows whose times are known. */
function yAt(rows: readonly Row[], atMs: number): number {
  const timedRows = rows.filter(({ item }) => item.atMs !== null);
  const next = timedRows.find(({ item }) => (item.atMs ?? 0) >= atMs);
  if (next === undefined) return timedRows.at(-1)?.y ?? TOP;
  const before = timedRows[timedRows.indexOf(next) - 1];
  if (before === undefined || next.item.atMs === before.item.atMs) return next.y;
  const [from, to] = [before.item.atMs ?? 0, next.item.atMs ?? 0];
  return before.y + ((next.y - before.y) * (atMs - from)) / (to - from);
}
