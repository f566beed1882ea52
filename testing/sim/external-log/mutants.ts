import type { Mutant } from '../mutants.ts';
import type { LogWorld } from './log-simulation.ts';

/** A mistake in the rules of the shared log. `rule` is a row of server/external-log/README.md. */
export type LogMutant = Omit<Mutant, 'state' | 'moves'> & {
  /** Where it is found. */
  readonly world: LogWorld;
  /** Seed at which the search begins, for a mistake that few seeds reveal. */
  readonly firstSeed?: number;
};

export const LOG_MUTANTS: readonly LogMutant[] = [
  {
    name: 'terms that rise by one',
    rule: 'L2',
    file: 'server/external-log/store-writer.ts',
    find: 'head.term + 1 + Math.floor(runtime.random() * TERM_STEP)',
    put: 'head.term + 1',
    world: 'losses',
    alarm: /names two entries|applies another entry/,
    seedsMax: 40,
  },
  {
    name: 'a record that is formed anew when nobody knows its fate',
    rule: 'L4',
    file: 'server/external-log/writer.ts',
    find: "case 'unknown':\n      return { term, inFlight: { ...inFlight, phase: 'ready' } };",
    put: "case 'unknown':\n      return { term, inFlight: null };",
    world: 'losses',
    alarm: /names two entries|applies another entry/,
    seedsMax: 40,
  },
  {
    name: 'a reader that looks at indexes only',
    rule: 'L4',
    file: 'server/external-log/reader.ts',
    find: "return expectedTerm === position.term ? 'take' : 'other-history';",
    put: "return expectedTerm >= 0 ? 'take' : 'other-history';",
    world: 'losses',
    alarm: /is not what the log leads to|has applied something else|ends: the replica cannot go on/,
    seedsMax: 40,
  },
  {
    name: 'lost records written again over another history',
    rule: 'L7',
    file: 'server/external-log/log-regression.ts',
    find: 'if (term !== head.term) return',
    put: 'if (term < 0) return',
    world: 'losses',
    alarm: /is not what the log leads to|has applied something else|has not come to the end|no write was acknowledged|cannot go on/,
    firstSeed: 155,
    seedsMax: 600,
  },
  {
    name: 'a record on its way that reading does not settle',
    rule: 'L5',
    file: 'server/external-log/writer.ts',
    find: 'return isSameRecord(inFlight.record, event.record) ? { term, inFlight: null } : IDLE;',
    put: 'return state;',
    world: 'honest',
    alarm: /no write was acknowledged|cannot go on|names two entries|stands in the log/,
    seedsMax: 40,
  },
  {
    name: 'a log that is trimmed behind a snapshot that only its maker vouches for',
    rule: 'L10',
    file: 'server/external-log/trimming.ts',
    find: 'snapshots.at(-2) : confirmed;',
    put: 'snapshots.at(-2) : (confirmed ?? snapshots.at(-1));',
    world: 'wrong-states',
    alarm: /is not what the log leads to/,
    seedsMax: 60,
  },
  {
    name: 'timelines that order unrelated servers',
    rule: 'L13',
    file: 'server/external-log/server-identity.ts',
    find: 'return !isOtherSystem(a, b) && ',
    put: 'return ',
    world: 'moves',
    alarm: /has not come to the end|is not what the log leads to|no write was acknowledged/,
    seedsMax: 40,
  },
  {
    name: 'a node that forgets at a restart that its log was replaced',
    rule: 'L18',
    file: 'server/external-log/find-log.ts',
    find: 'replacedMark.save(this.#history);',
    put: 'void 0;',
    world: 'replaced',
    alarm: /serves the replaced log again/,
    seedsMax: 40,
  },
  {
    name: 'a node that follows the log that has replaced its own',
    rule: 'L9',
    file: 'server/external-log/find-log.ts',
    find: 'historyId(identity) === this.#history',
    put: 'identity.clusterId === state.machine.identity.clusterId',
    world: 'replaced',
    alarm: /continues its old state|gives its state up|is noted as missing/,
    seedsMax: 40,
  },
];
