/** Formats the results of a run as tables for people. */
import type { FleetResults } from './fleet/fleet.ts';
import type { NodeDeath, Reads } from './fleet/node-death.ts';
import type { Machine } from './machine.ts';
import type { AddedWait, Times } from './parts/added-wait.ts';
import type { BlockingQueries } from './parts/blocking-queries.ts';
import type { CatchUp } from './parts/catch-up.ts';
import type { Expectation } from './parts/context.ts';
import type { Engines } from './parts/engines.ts';
import type { Failover, Pauses } from './parts/failover.ts';
import type { Hop } from './parts/gateway-hop.ts';
import type { Idle } from './parts/idle-groups.ts';
import type { LargeSnapshot } from './parts/large-snapshot.ts';
import type { Lateness } from './parts/lateness.ts';
import type { Latency, ManyEntries } from './parts/many-entries.ts';
import type { Scatter } from './parts/scatter-gather.ts';
import type { Writes } from './parts/writes.ts';
import type { Point } from './rounds.ts';
import type { Spread } from './stats.ts';
import type { Workload } from './workload/workload.ts';

export interface Report {
  readonly startedAt: string;
  readonly seconds: number;
  readonly machine: Machine;
  readonly generator: string;
  readonly rounds: number;
  readonly secondsPerMeasurement: number;
  readonly workload: Workload | null;
  readonly fleet: FleetResults | null;
  readonly reads: readonly Point[] | null;
  readonly writes: Writes | null;
  readonly addedWait: readonly AddedWait[] | null;
  readonly lateness: Lateness | null;
  readonly failover: Failover | null;
  readonly catchUp: readonly CatchUp[] | null;
  readonly largeCopy: LargeSnapshot | null;
  readonly groups: readonly Point[] | null;
  readonly idleGroups: readonly Idle[] | null;
  readonly hop: Hop | null;
  readonly scatter: readonly Scatter[] | null;
  readonly blockingQueries: BlockingQueries | null;
  readonly engines: Engines | null;
  readonly manyEntries: ManyEntries | null;
  readonly expectations: readonly Expectation[];
}

export function formatReport(report: Report): string {
  const { machine, generator, rounds, secondsPerMeasurement } = report;
  const sections = [
    `${machine.cpus} x ${machine.cpu}, ${machine.memoryGb} GB, ${machine.os}, Node ${machine.node}; commit ${machine.commit}; load before ${machine.loadBefore.toFixed(1)}\n` +
      `load by ${generator}; ${rounds} rounds of ${secondsPerMeasurement} s in turn; median (least..most)`,
  ];
  if (report.workload !== null) sections.push(...workloadSections(report.workload));
  if (report.fleet !== null) sections.push(...fleetSections(report.fleet));
  if (report.reads !== null) sections.push(`(http-overhead) Token reads of 1 KB on a follower\n${pointTable(report.reads)}`);
  if (report.writes !== null) {
    const { started, points, etcd } = report.writes;
    sections.push(
      `(inserts) Durable writes of 1 KB on three nodes, etcd ${etcd ?? 'is not installed'}\n${pointTable(points)}`,
      `(inserts) The same with nodes that were just started\n${pointTable([started])}`,
    );
  }
  if (report.addedWait !== null)
    sections.push(
      `(added-wait) Write at the leader, then read at a follower at once; ms p50 / p99 / p99.9\n${waitTable(report.addedWait)}`,
    );
  if (report.lateness !== null)
    sections.push(`(lateness) Timer of the consensus loop under load on its pages\n${latenessText(report.lateness)}`);
  if (report.failover !== null) sections.push(`(failover) kill -9 of the leader\n${failoverText(report.failover)}`);
  if (report.catchUp !== null) sections.push(`(catch-up) A follower that was away\n${report.catchUp.map(catchUpText).join('\n')}`);
  if (report.largeCopy !== null) sections.push(`(snapshot) A large copy of the state\n${largeCopyText(report.largeCopy)}`);
  sections.push(...groupSections(report));
  if (report.blockingQueries !== null)
    sections.push(`(blocking-queries) Blocking queries for one key\n${blockingText(report.blockingQueries)}`);
  if (report.engines !== null) sections.push(...engineSections(report.engines));
  if (report.manyEntries !== null) sections.push(`(million) Many entries; ms p50 / p99 / most\n${manyText(report.manyEntries)}`);
  const lines = report.expectations.map(
    ({ part, what, measured, met }) => `${met ? 'yes' : 'NO '}  (${part}) ${what}: ${figure(measured)}`,
  );
  sections.push(`Expected\n${lines.join('\n')}`, `in ${report.seconds.toFixed(0)} s`);
  return `${sections.join('\n\n')}\n`;
}

function workloadSections({ rows, memoryMb, latencies, newConnections, view }: Workload): readonly string[] {
  const sections = rows.map(
    ({ scenario, point }) => `(${scenario.part}) ${scenario.title}; ratio: confman to this\n${pointTable([point])}`,
  );
  if (latencies.length > 0) {
    const head = ['request', 'subject', 'samples', 'p50 ms', 'p99 ms', 'ratio'];
    const cells = latencies.map(({ request, name, samples, p50Ms, p99Ms, ratio }) => [
      request,
      name,
      ...[samples, p50Ms, p99Ms].map(figure),
      ratio === null ? '' : spread(ratio),
    ]);
    sections.push(`(latency) Below saturation; ratio: speed of confman to this, at p50\n${table([head, ...cells])}`);
  }
  if (memoryMb.length > 0) sections.push(`(reads-large) MB per node: ${memoryMb.map(figure).join(', ')}`);
  if (newConnections !== null) {
    const { newMs, establishedMs } = newConnections;
    sections.push(
      `(connections) 200 requests to a busy node\n  new connections ${spread(newMs)} ms, established ${spread(establishedMs)} ms`,
    );
  }
  if (view !== null) sections.push(`(view) One read by the client\n  view.get ${spread(view.viewUs)} µs, HTTP ${spread(view.httpUs)} µs`);
  return sections;
}

function fleetSections({ subscribers, namespaces, footprint, idle, deliveries, death }: FleetResults): readonly string[] {
  const sections: string[] = [];
  const fleet = `${subscribers} subscribers of ${namespaces} namespaces`;
  if (footprint !== null) {
    const { kbPerSubscriber, idleCpuMs } = footprint;
    sections.push(`(fleet-memory) ${fleet}, idle\n  ${figure(kbPerSubscriber)} KB each; ${figure(idleCpuMs)} ms of CPU time per second`);
  }
  if (idle !== null) {
    const { pairMs, mix } = idle;
    sections.push(
      `(fleet-idle) ${fleet} at one follower\n` +
        `  write and read: ${spread(pairMs.beside)} ms beside them, ${spread(pairMs.alone)} ms alone; ratio ${spread(pairMs.ratio)}`,
      `(fleet-idle) 90/10, 10,000 keys; ratio: beside them to this\n${pointTable([mix])}`,
    );
  }
  if (deliveries.length > 0) {
    const rows = deliveries.map(({ name, subscribers: count, ms, cpuUs }) => [String(count), name, spread(ms), figure(cpuUs)]);
    const head = ['subscribers', 'subject', 'ms until the last', 'µs CPU each'];
    sections.push(`(fleet-change) One change of 1 KB to the subscribers of one namespace\n${table([head, ...rows])}`);
  }
  if (death !== null) sections.push(`(fleet-death) kill -9 of the follower with ${fleet}\n${deathText(death)}`);
  return sections;
}

function deathText({ ms, attempts, refusals, lists, missing, outdated, elections, cpuUs, reads }: NodeDeath): string {
  const text = ({ count, failed, p50Ms, p99Ms, maxMs }: Reads): string =>
    `${count}, ${failed} failed; ms p50 / p99 / most: ${[p50Ms, p99Ms, maxMs].map(figure).join(' / ')}`;
  return [
    `  the last resumed after ${figure(ms)} ms; ${attempts} connection attempts; ${figure(cpuUs)} µs of the survivors' CPU time each`,
    ...Object.entries(refusals).map(([code, count]) => `  ${count} refused with ${code}`),
    `  ${lists} listed again, ${missing} did not resume, ${outdated} lack a write; ${elections} elections`,
    `  reads meanwhile on established connections: ${text(reads.established)}`,
    `  on new connections: ${text(reads.fresh)}`,
  ].join('\n');
}

function groupSections({ groups, idleGroups, hop, scatter }: Report): readonly string[] {
  const sections: string[] = [];
  if (groups !== null)
    sections.push(`(groups) Durable writes of 1 KB over groups that one node leads; ratio to one group\n${pointTable(groups)}`);
  if (idleGroups !== null) sections.push(`(idle-groups) Three nodes on which nothing happens\n${idleGroups.map(idleText).join('\n')}`);
  if (hop !== null) {
    sections.push(`(gateway) Token reads of 1 KB of a group with two replicas; ratio: at the leader to this\n${pointTable(hop.reads)}`);
    sections.push(`(gateway) Durable writes of 1 KB to it\n${pointTable(hop.writes)}`);
  }
  for (const { groups: count, point } of scatter ?? [])
    sections.push(
      `(scatter) Questions to all groups, of which there are ${count}; ratio: reads of an entry to this\n${pointTable([point])}`,
    );
  return sections;
}

function engineSections({ reads, writes, waits }: Engines): readonly string[] {
  return [
    `(external-log) Token reads of 1 KB on a follower, by who keeps the log; ratio: the nodes to this\n${pointTable(reads)}`,
    `(external-log) Durable writes of 1 KB\n${pointTable(writes)}`,
    `(external-log) Write, then read at a follower at once; ms p50 / p99 / p99.9\n${waitTable(waits)}`,
  ];
}

function idleText({ groups, cpu, messagesPerSecond, appendsPerSecond, memoryMb }: Idle): string {
  return `  ${groups} groups: ${spread(cpu)} ms of processor time, ${spread(messagesPerSecond)} messages and ${spread(appendsPerSecond)} appends per second; ${figure(memoryMb)} MB`;
}

function pointTable(points: readonly Point[]): string {
  const rows = [['clients', 'subject', 'per second', 'p50 ms', 'p99 ms', 'errors', 'also', 'ratio', 'per CPU second']];
  for (const { connections, subjects, ratios, cpuRatios } of points) {
    for (const { name, perSecond, p50Ms, p99Ms, errors, extra } of subjects) {
      const also = Object.entries(extra).map(([what, value]) => `${figure(value.median)} ${what}`);
      const multiples = [ratios[name], cpuRatios[name]].map((ratio) => (ratio === undefined ? '' : spread(ratio)));
      rows.push([
        String(connections),
        name,
        spread(perSecond),
        spread(p50Ms),
        spread(p99Ms),
        String(errors),
        also.join(', '),
        ...multiples,
      ]);
    }
  }
  return table(rows);
}

function waitTable(waits: readonly AddedWait[]): string {
  const rows = [['subject', 'other writers', 'what', 'ms']];
  for (const { subject, writers, put, reads, added } of waits) {
    const row = (what: string, times: Times): void => void rows.push([subject, String(writers), what, timesText(times)]);
    row('write', put);
    for (const [kind, times] of Object.entries(reads)) row(`read, ${kind}`, times);
    row('added by the wait', added);
  }
  return table(rows);
}

function latenessText({ connections, seconds, pagesPerSecond, pageP99Ms, errors, p99Ms, maxMs }: Lateness): string {
  return `${connections} connections for ${seconds} s: ${figure(pagesPerSecond)} pages/s, p99 ${figure(pageP99Ms)} ms, ${errors} errors; ticks late by ${figure(p99Ms)} ms at p99, ${figure(maxMs)} ms at most`;
}

function failoverText({ kills, confman, client, etcd }: Failover): string {
  const line = (name: string, pauses: Pauses | null): string =>
    pauses === null ? '' : `\n  ${name}: ${figure(pauses.p50)} p50, ${figure(pauses.p90)} p90, ${figure(pauses.max)} at most`;
  return `  ms without an acknowledged write, in ${kills} kills${line('confman', confman)}${line('its client', client)}${line('etcd', etcd)}`;
}

function catchUpText({ way, missed, ms, startMs, elections }: CatchUp): string {
  return `  ${missed} writes missed, back by the ${way} in ${figure(ms)} ms, of which ${figure(startMs)} to start; ${elections} elections meanwhile`;
}

function largeCopyText(copy: LargeSnapshot): string {
  return `  ${copy.stateMb} MB in ${figure(copy.ms)} ms; ${copy.elections} elections, term ${copy.termBefore} before and ${copy.termAfter} after; consensus loops late by ${figure(copy.lateP99Ms)} ms at p99, ${figure(copy.lateMaxMs)} at most; ${copy.writes} writes meanwhile, the slowest ${figure(copy.slowestWriteMs)} ms`;
}

function manyText({ entries, loadSeconds, indexSeconds, memoryMb, searchMs, deleted, deletionMs, before, during }: ManyEntries): string {
  const ms = ({ p50, p99, most }: Latency): string => [p50, p99, most].map(figure).join(' / ');
  return [
    `  ${entries} entries, loaded in ${figure(loadSeconds)} s, found by index after another ${figure(indexSeconds)} s`,
    `  MB per node, after random reads on a follower: ${memoryMb.map(figure).join(', ')}`,
    `  a rare word: ${ms(searchMs)}`,
    `  ${deleted} of them deleted in ${figure(deletionMs)} ms; writes elsewhere before: ${ms(before)}; from then on: ${ms(during)}`,
  ].join('\n');
}

function blockingText({ queries, memoryMb, lastAnswerMs }: BlockingQueries): string {
  return `  ${queries} of them take ${figure(memoryMb)} MB on three nodes; the last one has a change after ${lastAnswerMs.map(figure).join(', ')} ms`;
}

function timesText({ p50Ms, p99Ms, p999Ms }: Times): string {
  return [p50Ms, p99Ms, p999Ms].map(figure).join(' / ');
}

function spread({ median, min, max }: Spread): string {
  return `${figure(median)} (${figure(min)}..${figure(max)})`;
}

/** Formats a figure with three significant digits, since more would not be reliable. */
function figure(value: number): string {
  return Math.abs(value) >= 100 ? String(Math.round(value)) : String(Number(value.toPrecision(3)));
}

function table(rows: readonly (readonly string[])[]): string {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  return rows.map((row) => `  ${row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join('  ')}`.trimEnd()).join('\n');
}
