/** The gate that the result of every read passes. The feature `restricted` implements it. */
import type { AnswerOf, Query, QueryName } from '../../state/types.ts';
import type { Call, ReadResult } from '../call.ts';
import type { Rules } from '../rules/rules.ts';
import type { Waits } from './waits.ts';

type HasValue<T> = T extends readonly (infer Item)[]
  ? HasValue<Item>
  : T extends object
    ? { [Field in keyof T]-?: Field extends 'value' | 'preview' ? true : HasValue<T[Field]> }[keyof T]
    : never;

/** Deletions have no value, and the rows of moves, archives and rewrites go to no caller. */
type Exempt = 'deleted' | 'lastDeletions' | 'rangeRows' | 'archiveRows' | 'rewritePage';
export type ValueQueryName = Exclude<{ [N in QueryName]: true extends HasValue<AnswerOf<N>> ? N : never }[QueryName], Exempt>;

export type GatedResult<N extends QueryName> = Pick<ReadResult<AnswerOf<N>>, 'data' | 'guard' | 'rendered' | 'restricted'>;

export interface ReadGate {
  /** Like `pass`, but returns null if that would have to wait. This is the hot path. */
  now<N extends QueryName, R extends GatedResult<N>>(query: Query<N>, result: R, call: Call): R | null;
  /** Returns a result as the caller may have it. */
  pass<N extends QueryName, R extends GatedResult<N>>(query: Query<N>, result: R, call: Call): Promise<R>;
  /** Runs a query and passes its result. */
  read<N extends QueryName, R extends GatedResult<N>>(query: Query<N>, call: Call, run: (query: Query<N>) => Promise<R>): Promise<R>;
}

export type GateFactory = (rules: Rules, waits: Waits) => ReadGate;
