/**
 * Model of Confman's keys: put and delete, with or without a precondition, and reads that return the value and the version of the last
 * change. The cluster chooses the versions. A change without a response has a version that nobody knows yet, until an operation returns it.
 */
import { unreachable } from '../../../lib/kernel/assert.ts';
import { isLater, isSame, type Position } from '../position.ts';
import type { Model } from '../operation.ts';

/** Precondition of a write: `If-Match` with a version, or `If-None-Match: *` (`absent`). */
export type Precondition =
  | { readonly kind: 'none' }
  | { readonly kind: 'absent' }
  | { readonly kind: 'version'; readonly version: Position };

export type KeyValueInput =
  | { readonly type: 'put'; readonly key: string; readonly value: string; readonly precondition: Precondition }
  | { readonly type: 'delete'; readonly key: string; readonly precondition: Precondition }
  | { readonly type: 'read'; readonly key: string };

/**
 * - `written`: a put or delete took effect and got this version;
 * - `conflict`: the precondition did not hold (412);
 * - `absent`: there was nothing to read or delete (404);
 * - `found`: response to a read, with the version of the entry.
 */
export type KeyValueOutput =
  | { readonly kind: 'written'; readonly version: Position }
  | { readonly kind: 'conflict' }
  | { readonly kind: 'absent' }
  | { readonly kind: 'found'; readonly value: string; readonly version: Position };

export interface KeyValueState {
  /** Value of the key; null if it is absent. */
  readonly value: string | null;
  /** Version of the entry; null if the key is absent, or if no response has shown the version of an unacknowledged write. */
  readonly version: Position | null;
  /** Version below all later changes. */
  readonly floor: Position;
  /** Versions that the unknown version cannot be, in ascending order. */
  readonly not: readonly Position[];
}

const UNTOUCHED: KeyValueState = { value: null, version: null, floor: { term: 0, index: 0 }, not: [] };

/** Returns the state if its entry has this version; undefined if that is impossible. */
function assumeVersion(state: KeyValueState, version: Position): KeyValueState | undefined {
  if (state.value === null) return undefined;
  if (state.version !== null) return isSame(state.version, version) ? state : undefined;
  if (!isLater(version, state.floor) || state.not.some((excluded) => isSame(excluded, version))) return undefined;
  return { value: state.value, version, floor: version, not: [] };
}

/** Returns the state if the precondition held; undefined if that is impossible. */
function assumeMet(state: KeyValueState, precondition: Precondition): KeyValueState | undefined {
  switch (precondition.kind) {
    case 'none':
      return state;
    case 'absent':
      return state.value === null ? state : undefined;
    case 'version':
      return assumeVersion(state, precondition.version);
    default:
      return unreachable(precondition);
  }
}

/** Returns the state if the precondition did not hold; undefined if that is impossible. */
function assumeUnmet(state: KeyValueState, precondition: Precondition): KeyValueState | undefined {
  switch (precondition.kind) {
    case 'none':
      return undefined;
    case 'absent':
      return state.value === null ? undefined : state;
    case 'version': {
      const { version } = precondition;
      if (assumeVersion(state, version) === undefined) return state;
      if (state.version !== null) return undefined;
      return { ...state, not: [...state.not, version].toSorted((a, b) => a.index - b.index || a.term - b.term) };
    }
    default:
      return unreachable(precondition);
  }
}

type Change = Exclude<KeyValueInput, { readonly type: 'read' }>;

function change(state: KeyValueState, input: Change, output: KeyValueOutput | null): KeyValueState | undefined {
  if (output?.kind === 'conflict') return assumeUnmet(state, input.precondition);
  if (output?.kind === 'absent') return input.type === 'delete' && state.value === null ? state : undefined;
  if (output?.kind === 'found') return undefined;
  if (input.type === 'delete' && state.value === null) return undefined;
  const before = assumeMet(state, input.precondition);
  if (before === undefined) return undefined;
  const value = input.type === 'put' ? input.value : null;
  if (output === null) return { value, version: null, floor: before.floor, not: [] };
  if (!isLater(output.version, before.floor)) return undefined;
  return { value, version: value === null ? null : output.version, floor: output.version, not: [] };
}

function step(state: KeyValueState, input: KeyValueInput, output: KeyValueOutput | null): KeyValueState | undefined {
  if (input.type !== 'read') return change(state, input, output);
  if (output === null) return state;
  if (output.kind === 'absent') return state.value === null ? state : undefined;
  return output.kind === 'found' && output.value === state.value ? assumeVersion(state, output.version) : undefined;
}

const show = ({ term, index }: Position): string => `${term}:${index}`;

function fingerprint({ value, version, floor, not }: KeyValueState): string {
  const excluded = not.length === 0 ? '' : ` and is not ${not.map(show).join(', ')}`;
  if (value === null) return `absent, changes so far up to ${show(floor)}`;
  return `${JSON.stringify(value)} at ${version === null ? `a version above ${show(floor)}${excluded}` : show(version)}`;
}

function describeInput(input: KeyValueInput): string {
  const request = input.type === 'put' ? `put ${JSON.stringify(input.value)}` : input.type;
  if (input.type === 'read' || input.precondition.kind === 'none') return request;
  return input.precondition.kind === 'absent' ? `${request} if absent` : `${request} if at ${show(input.precondition.version)}`;
}

function describe(input: KeyValueInput, output: KeyValueOutput | null): string {
  const request = describeInput(input);
  if (output === null) return request;
  switch (output.kind) {
    case 'written':
      return `${request}: written as ${show(output.version)}`;
    case 'found':
      return `${request}: ${JSON.stringify(output.value)} at ${show(output.version)}`;
    case 'conflict':
    case 'absent':
      return `${request}: ${output.kind}`;
    default:
      return unreachable(output);
  }
}

/** Keys with versions and preconditions, as docs/reference/api.md describes them. All keys of a history belong to one group and lineage. */
export const KEY_VALUE: Model<KeyValueState, KeyValueInput, KeyValueOutput> = {
  name: 'key-value',
  initial: UNTOUCHED,
  keyOf: (input) => input.key,
  step,
  observes: (_input, output) => output.kind !== 'written',
  overwrites: (input) => input.type !== 'read' && input.precondition.kind === 'none',
  fingerprint,
  describe,
};
