/** Options of `npm run bench`. */
import { parseArgs } from 'node:util';

/** Parts of the realistic workload. They run by default. */
export const WORKLOAD_PARTS = [
  'latency',
  'mixed',
  'mixed-large',
  'reads',
  'reads-large',
  'namespaces',
  'overwrites',
  'consistency',
  'connections',
  'view',
] as const;
/** Parts with thousands of subscribers. They run by default, and `fleet` names all of them. */
export const FLEET_PARTS = ['fleet-memory', 'fleet-idle', 'fleet-change', 'fleet-death'] as const;
/** Parts that run only if they are named. The letters from `a` on are aliases for them, in this order. */
const OTHER_PARTS = [
  'http-overhead',
  'inserts',
  'added-wait',
  'lateness',
  'failover',
  'catch-up',
  'snapshot',
  'groups',
  'idle-groups',
  'gateway',
  'scatter',
  'blocking-queries',
  'external-log',
  'million',
] as const;
const PARTS = [...WORKLOAD_PARTS, ...FLEET_PARTS, ...OTHER_PARTS] as const;
export type Part = (typeof PARTS)[number];

export interface Options {
  readonly json: boolean;
  /** Whether an encrypted cluster is one more subject of the workload. */
  readonly encrypted: boolean;
  /** The same for a cluster with encryption, and TLS on all ports. */
  readonly secure: boolean;
  readonly only: readonly Part[];
  /** Duration of one measurement of one subject. */
  readonly seconds: number;
  readonly rounds: number;
  /** Size of the fleet. */
  readonly subscribers: number;
  /** Whether the fleet's subscribers take part in rollouts. */
  readonly instances: boolean;
  /** Root of the built checkout that is measured; null for this one. */
  readonly checkout: string | null;
  /** Number of writes in part (added-wait) for each kind of read. */
  readonly samples: number;
  /** Duration of the load on the pages in part (lateness). */
  readonly pageSeconds: number;
  /** Number of leaders that are killed in part (failover). */
  readonly kills: number;
  /** Number of writes that a follower misses in part (catch-up). */
  readonly missed: number;
  /** Size of the state that is copied in part (snapshot), in megabytes. */
  readonly copyMb: number;
  /** Number of entries in part (million). */
  readonly entries: number;
  /** Root of another built checkout that is measured too; null if there is none. */
  readonly against: string | null;
}

export const USAGE = `usage: npm run bench -- [options]
       npm run bench -- NAME [options]    another benchmark; bench/README.md lists them

  --only PARTS     separated by commas; bench/README.md describes them
                   by default: ${WORKLOAD_PARTS.join(', ')},
                   and fleet, which is ${FLEET_PARTS.join(', ')}
                   others (also a to n): ${OTHER_PARTS.join(', ')}
  --quick          one round, and less data
  --seconds N      of each measurement (2)
  --rounds N       of each point; medians are of these (3)
  --subscribers N  in (fleet), ten for each namespace (10000)
  --instances      the subscribers take part in rollouts, as those of confman run do
  --kills N        of leaders, in (failover) (20)
  --missed N       writes, in (catch-up) (100000)
  --copy-mb N      of state, in (snapshot) (1024)
  --entries N      in (million), if fewer than a million
  --encrypted      an encrypted cluster as one more subject of the workload
  --secure         the same with encryption and TLS, as in production
  --against DIR    another built checkout, measured in turn with this one
  --checkout DIR   another built checkout, measured instead of this one
  --json           one JSON document instead of tables
`;

export class UsageError extends Error {
  override readonly name = 'UsageError';
}

/** @throws UsageError */
export function parseOptions(argv: readonly string[]): Options {
  const { values } = parse(argv);
  const quick = values.quick === true;
  return {
    json: values.json === true,
    encrypted: values.encrypted === true,
    secure: values.secure === true,
    only: partsOf(values.only ?? [...WORKLOAD_PARTS, ...FLEET_PARTS].join(',')),
    seconds: whole('seconds', values.seconds ?? '2'),
    rounds: whole('rounds', values.rounds ?? (quick ? '1' : '3')),
    subscribers: whole('subscribers', values.subscribers ?? (quick ? '1000' : '10000')),
    instances: values.instances === true,
    checkout: values.checkout ?? null,
    samples: quick ? 600 : 2_000,
    pageSeconds: quick ? 12 : 30,
    kills: whole('kills', values.kills ?? '20'),
    missed: whole('missed', values.missed ?? '100000'),
    copyMb: whole('copy-mb', values['copy-mb'] ?? '1024'),
    entries: values.entries === undefined ? (quick ? 20_000 : 1_000_000) : whole('entries', values.entries),
    against: values.against ?? null,
  };
}

function parse(argv: readonly string[]): {
  readonly values: {
    json?: boolean;
    encrypted?: boolean;
    secure?: boolean;
    quick?: boolean;
    only?: string;
    seconds?: string;
    rounds?: string;
    subscribers?: string;
    instances?: boolean;
    checkout?: string;
    kills?: string;
    missed?: string;
    'copy-mb'?: string;
    entries?: string;
    against?: string;
  };
} {
  try {
    return parseArgs({
      args: [...argv],
      options: {
        json: { type: 'boolean' },
        encrypted: { type: 'boolean' },
        secure: { type: 'boolean' },
        quick: { type: 'boolean' },
        only: { type: 'string' },
        seconds: { type: 'string' },
        rounds: { type: 'string' },
        subscribers: { type: 'string' },
        instances: { type: 'boolean' },
        checkout: { type: 'string' },
        kills: { type: 'string' },
        missed: { type: 'string' },
        'copy-mb': { type: 'string' },
        entries: { type: 'string' },
        against: { type: 'string' },
      },
    });
  } catch (cause) {
    throw new UsageError(cause instanceof Error ? cause.message : String(cause), { cause });
  }
}

function partsOf(text: string): readonly Part[] {
  return text.split(',').flatMap((name): Part | readonly Part[] => {
    if (name === 'fleet') return FLEET_PARTS;
    const part = PARTS.find((known) => known === name) ?? (name.length === 1 ? OTHER_PARTS['abcdefghijklmn'.indexOf(name)] : undefined);
    if (part === undefined) throw new UsageError(`there is no part ${name}`);
    return part;
  });
}

export function whole(name: string, text: string): number {
  if (!/^[1-9][0-9]{0,5}$/.test(text)) throw new UsageError(`--${name} takes a whole number from 1 to 999999`);
  return Number(text);
}
