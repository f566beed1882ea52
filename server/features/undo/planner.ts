/** What the stages of planning an undo share. */
import type { KeptEntry, UndoPlan, UndoTarget } from '../../../lib/contract/schemas/undo.ts';
import type { Sentence } from '../../../lib/contract/sentence.ts';
import { hasRightIn } from '../../auth/principal.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import type { WasRestricted } from '../../services/rules/past-restrictions.ts';
import type { DescriptionHistory } from '../../state/descriptions/history.ts';
import type { RequestRow } from '../../state/types.ts';
import type { Past, Point, Value } from './past.ts';

export const CONCURRENT_READS = 16;

export type EntryName = Pick<KeptEntry, 'namespace' | 'key'>;

/** An entry, and the revision that it has to get back. Revision 0 means no entry, and none that the value stays. */
export interface Goal extends EntryName {
  readonly revision?: number | undefined;
  /** Its oldest description is the one to restore. */
  readonly described?: DescriptionHistory | undefined;
  /** The points before the undone changes, oldest first. */
  readonly points: readonly [Point, ...Point[]];
  /** What a reverted change has left. Any other content is a conflict. */
  readonly written?: number | undefined;
  /** When it last wrote the value. */
  readonly writtenAt?: Point | undefined;
  /** Whether another change wrote the entry between two writes of the reverted one. */
  readonly isInterleaved?: boolean;
  readonly warning?: string;
}

export interface Step
  extends
    Goal,
    Pick<UndoPlan['edits'][number], 'description' | 'keepResolvedAt' | 'revertsTo' | 'skipsBake' | 'returnsSecret' | 'wasRestricted'> {
  readonly before: Value | null;
  readonly after: Value | null;
  readonly state: 'ready' | 'changed' | 'done';
}

/** Makes a test of whether the rollout of a request is waiting. Callers supply it, because change requests depend on this feature. */
export type WaitingCheck = (services: Services) => (row: RequestRow) => boolean;

export interface Planner {
  readonly services: Services;
  readonly call: Call;
  readonly past: Past;
  readonly wasRestricted: WasRestricted;
  readonly isWaiting: ReturnType<WaitingCheck>;
  /** Whether the plan has only the edits that the caller may make. */
  readonly omitsForbidden: boolean;
  /** Whether the caller ends the plan's requests before it makes the edits. */
  readonly endsRequests: boolean;
  readonly keep: NonNullable<UndoTarget['keep']>;
  /** The only keys to undo; undefined for all. */
  readonly keys: readonly string[] | undefined;
  /** Whether the target names the change or the keys, so that secrets get their earlier values back. */
  readonly returnsSecrets: boolean;
  /** The entries that stay, by `entryId`. */
  readonly kept: Map<string, KeptEntry>;
  /** By `entryId`, the last revision that the change gave each entry outside the named paths. */
  readonly writtenOutside: Map<string, number>;
  readonly notes: Set<Sentence | string>;
}

export function entryId({ namespace, key }: EntryName): string {
  return `${namespace} ${key}`;
}

export function may({ call }: Planner, right: 'read' | 'write', namespace: string): boolean {
  return hasRightIn(call.principal.grants, right, namespace);
}

export function isKeepRequested({ keep }: Planner, { namespace, key }: EntryName): boolean {
  return keep.some((one) => (one.namespace ?? namespace) === namespace && (one.key ?? key) === key);
}

export function isKeyWanted({ keys }: Planner, key: string): boolean {
  return keys?.includes(key) ?? true;
}

export function keepEntry({ kept }: Planner, { namespace, key }: EntryName, reason: KeptEntry['reason'], detail: string): void {
  kept.set(entryId({ namespace, key }), { namespace, key, reason, detail });
}

export function noteLostDescription(planner: Planner, { namespace, key }: EntryName): void {
  if (isKeyWanted(planner, key))
    planner.notes.add(`the description of ${key} in ${namespace} stays: no earlier one is retained for this change`);
}
