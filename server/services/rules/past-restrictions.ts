/** Which keys were restricted earlier, as far as the retained revisions of the policies tell. */
import { type PolicyContent, policyPaths } from '../../../lib/contract/policy.ts';
import { isRestricted } from '../../../lib/contract/restricted.ts';
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import type { Call } from '../call.ts';
import type { Services } from '../context.ts';

const REVISIONS_MAX = 1000;

/** A position in a group's log. Policies are in `default`, so only its time counts in another group. */
export interface Moment {
  readonly group: string;
  readonly index: number;
  readonly timeMs: number;
}

type PolicyRevision = Omit<Moment, 'group'> & { readonly patterns: readonly string[] };

/** With `since`, a restriction at any later time counts too. */
export type WasRestricted = (namespace: string, key: string, at: Moment, span?: 'at' | 'since') => Promise<boolean>;

export interface PastRestrictions {
  readonly wasRestricted: WasRestricted;
  /** Every `restricted` pattern that the policy of a path has had. */
  readonly patternsOf: (path: string) => Promise<readonly string[]>;
}

/** Reads the history of each policy once. It checks no access. */
export function pastRestrictions({ reads }: Pick<Services, 'reads'>, call: Call): PastRestrictions {
  const histories = new Map<string, Promise<readonly PolicyRevision[]>>();
  const read = async (name: string): Promise<readonly PolicyRevision[]> => {
    const query = { type: 'documentHistory', kind: 'policy', name, beforeRevision: null, rowsMax: REVISIONS_MAX } as const;
    return (await reads.readCluster(query, call)).data.rows.map(({ position: { index }, timeMs, content }) => ({
      index,
      timeMs,
      patterns: (JSON.parse(content ?? '{}') as PolicyContent).restricted ?? [],
    }));
  };
  const historyOf = async (path: string): Promise<readonly PolicyRevision[]> => {
    const history = histories.get(path) ?? read(path);
    histories.set(path, history);
    return history;
  };
  const wasRestricted: WasRestricted = async (namespace, key, at, span = 'at') => {
    for (const path of policyPaths(namespace, key)) {
      const revisions = await historyOf(path);
      const isPast = ({ index, timeMs }: PolicyRevision): boolean => (at.group === DEFAULT_GROUP ? index <= at.index : timeMs <= at.timeMs);
      const counted = [revisions.find(isPast), ...(span === 'since' ? revisions.filter((one) => !isPast(one)) : [])];
      if (isRestricted([{ path, patterns: [...new Set(counted.flatMap((one) => one?.patterns ?? []))] }], namespace, key)) return true;
    }
    return false;
  };
  return { wasRestricted, patternsOf: async (path) => [...new Set((await historyOf(path)).flatMap(({ patterns }) => patterns))] };
}
