/** A process with subscribers of a soak, each with its own client and streams. It sends a `Survey` every second. */
import { readFileSync } from 'node:fs';
import { createClient } from '../../lib/client/create-client.ts';
import { isConfmanError } from '../../lib/client/errors.ts';
import { undiciFetch } from '../../lib/client/node/undici-fetch.ts';
import type { Snapshot } from '../../lib/client/view/state.ts';
import type { View } from '../../lib/client/view/view.ts';
import { CONSUMER, COUNTER, PLAIN, RELEASE_KEYS, STAGES, SUBSCRIBERS } from './layout.ts';

/** An acknowledged write of the counter, and the namespace in which applications see it. */
export interface CounterWrite {
  readonly namespace: string;
  readonly counter: number;
  readonly token: string;
}

export interface Survey {
  readonly total: number;
  readonly stale: number;
  readonly lowestCounter: number;
  /** The distinct values of the release keys, in views and as instances have applied them. */
  readonly releases: readonly string[];
  /** Reads with a token that have succeeded so far, and the first that has failed. */
  readonly tokenReads: number;
  readonly tokenFailure: string | null;
  readonly retries: number;
  readonly violations: readonly string[];
}

/** Views that are asked for each write's token. */
const SAMPLE = 5;
const CANARIES = Math.ceil((SUBSCRIBERS.instances * STAGES[0]) / 100);

const endpoints = (process.env['CONFMAN_ENDPOINT'] ?? '').split(',');
const ca = readFileSync(process.env['CONFMAN_CA'] ?? '', 'utf8');
const areInstances = process.argv[2] === 'instances';
/** One thread cannot keep up with the TLS handshakes of a thousand connection pools, so only instances have their own. */
const sharedPool = undiciFetch({ ca, connectionsMax: 16 });
const views: View[] = [];
const applied = new Map<string, Snapshot>();
/** The instances that each bad value has reached. */
const reached = new Map<string, Set<string>>();
const violations = new Set<string>();
const counts = { tokenReads: 0, retries: 0 };
let tokenFailure: string | null = null;

const counterOf = (view: View): number => Number(view.entry(COUNTER)?.value);
const releasesOf = ({ entries }: Snapshot): readonly string[] => RELEASE_KEYS.map(([, key]) => entries.get(key)?.value ?? 'missing');
const badValueOf = (snapshot: Snapshot): string | undefined => releasesOf(snapshot).find((value) => value.startsWith('bad'));

function apply(name: string, snapshot: Snapshot): void {
  const bad = badValueOf(snapshot);
  if (bad === undefined) return void applied.set(name, snapshot);
  const names = (reached.get(bad) ?? new Set<string>()).add(name);
  reached.set(bad, names);
  if (names.size > CANARIES) violations.add(`${bad} has reached more than ${CANARIES} instances`);
  throw new Error('the value is invalid');
}

async function subscribe(namespace: string): Promise<void> {
  const [name, first] = [`${process.argv[2]}-${views.length}`, views.length % endpoints.length];
  const client = createClient({
    endpoints: [...endpoints.slice(first), ...endpoints.slice(0, first)],
    key: process.env['CONFMAN_KEY'],
    fetch: (areInstances ? undiciFetch({ ca }) : sharedPool).fetch,
    headers: { 'x-confman-client': name },
    onNotice: ({ type }) => {
      if (type === 'retry') counts.retries += 1;
      if (type === 'version-dropped') violations.add('a version was refused');
    },
  });
  const view = await client.subscribe(namespace, areInstances ? { service: 'app', apply: (snapshot) => apply(name, snapshot) } : {});
  let last = counterOf(view);
  view.onChange(() => {
    if (!(counterOf(view) >= last)) violations.add(`the counter of ${namespace} went from ${last} to ${counterOf(view)}`);
    if (!areInstances && badValueOf(view.snapshot()) !== undefined) violations.add('a bad value has reached a view outside of rollouts');
    last = counterOf(view);
  });
  views.push(view);
}

async function readAt(view: View, { counter, token }: CounterWrite): Promise<void> {
  try {
    await view.atLeast(token);
    counts.tokenReads += 1;
    if (!(counterOf(view) >= counter)) violations.add(`a view at ${token} shows ${counterOf(view)} instead of ${counter}`);
  } catch (error) {
    tokenFailure ??= `${new Date().toISOString()}, a view of ${view.namespace} at ${token}: ${String(error)}`;
    if (!isConfmanError(error) || !error.retryable) violations.add(`atLeast failed: ${String(error)}`);
  }
}

function sendSurvey(): void {
  const snapshots = [...applied.values(), ...views.filter(({ namespace }) => namespace === CONSUMER).map((view) => view.snapshot())];
  process.send?.({
    total: views.length,
    stale: views.filter(({ stale }) => stale).length,
    lowestCounter: Math.min(...views.map(counterOf)),
    releases: [...new Set(snapshots.flatMap(releasesOf))],
    ...counts,
    tokenFailure,
    violations: [...violations],
  } satisfies Survey);
}

process.on('disconnect', () => process.exit(0));
for (let at = 0; at < (areInstances ? SUBSCRIBERS.instances : SUBSCRIBERS.consumer); at++) await subscribe(CONSUMER);
if (!areInstances) for (let at = 0; at < SUBSCRIBERS.plain; at++) await subscribe(PLAIN);
process.on('message', (write: CounterWrite) => {
  const its = views.filter(({ namespace }) => namespace === write.namespace);
  const from = (write.counter * SAMPLE) % its.length;
  for (const view of its.slice(from, from + SAMPLE)) void readAt(view, write);
});
setInterval(sendSurvey, 1_000);
