'use client';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import { useRef } from 'react';
import { pluralize } from '../ui/format.ts';
import type { PolicyMutation } from './policy-dialog.tsx';
import { byStage } from '../../lib/changes/stages.ts';
import { isWithin } from '../../lib/contract/names.ts';
import { matchLines } from '../../lib/contract/policy-text.ts';
import type { Policy, PolicyChange, PolicyRevision } from '../../lib/contract/schemas/policies.ts';
import { keys } from '../shell/queries/keys.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { useNamespaceNames } from '../shell/queries/use-namespace-names.ts';
import type { Entry } from '../../lib/contract/model.ts';
import type { Reader } from '../shell/queries/reader.ts';

type ReadEntries = (reader: Reader, wanted: readonly Pick<Entry, 'namespace' | 'key'>[]) => Promise<readonly (Entry | null)[]>;

function findingsOf({ weaker, warnings = [], approvers, matches, mismatches }: PolicyChange, reviewChanged: boolean): readonly string[] {
  const findings = [...weaker.map((what) => `Weaker: ${what}`), ...warnings, ...matchLines(matches)];
  if (reviewChanged && approvers !== undefined)
    findings.push(`${pluralize(approvers, 'user', 'users')} could approve. The author of a request does not count`);
  if (mismatches === undefined || (mismatches.count === 0 && mismatches.complete)) return findings;
  return [
    ...findings,
    mismatchesText(mismatches.count, mismatches.complete),
    ...mismatches.items.map(
      ({ namespace, key, errors }) =>
        `${namespace} ${key}: ${errors.map(({ valuePointer, detail }) => `${valuePointer} ${detail}`.trim()).join('; ')}`,
    ),
  ];
}

/**
 * Edits the policy of a path. A dry run comes first, and its findings have to be confirmed.
 *
 * @param stored the revision that the user edits. A concurrent change is never overwritten
 * @param readEntries reads the entries from which a schema can be derived
 */
export function usePolicy(path: string, stored: PolicyRevision | null, readEntries: ReadEntries, onDone: () => void): PolicyMutation {
  const { reader } = useConsole();
  const queries = useQueryClient();
  const names = useNamespaceNames() ?? [];
  const previewed = useRef('');
  const mutation = useMutation({
    mutationFn: async (policy: Policy): Promise<readonly string[]> => {
      const { policies } = reader.client;
      const condition = stored === null ? { ifNoneMatch: '*' as const } : { ifMatch: String(stored.revision) };
      const confirm = previewed.current === JSON.stringify(policy);
      if (!confirm) {
        const { data } = await policies.put(path, policy, { ...condition, dryRun: true });
        const findings = findingsOf(data, JSON.stringify(policy.review) !== JSON.stringify(stored?.policy?.review));
        previewed.current = JSON.stringify(policy);
        if (findings.length > 0) return findings;
      }
      await policies.put(path, policy, { ...condition, confirm });
      await queries.invalidateQueries({ queryKey: keys.policies() });
      onDone();
      return [];
    },
  });
  const dataOf = async (key: string): Promise<unknown> => {
    const candidates = names
      .filter((name) => isWithin(name, path))
      .toSorted(byStage)
      .slice(-12)
      .map((namespace) => ({ namespace, key }));
    const entry = (await readEntries(reader, candidates)).filter((each) => each !== null).findLast((each) => each.restricted !== true);
    if (entry === undefined) throw new Error(`There is no entry ${key} here to derive a schema from`);
    const { type, value = '' } = entry;
    if (type === 'text') return value;
    return (type === 'yaml' ? (await import('yaml')).parse(value, { merge: true }) : JSON.parse(value)) as unknown;
  };
  return {
    pending: mutation.isPending,
    error: mutation.error?.message ?? null,
    findings: mutation.data ?? [],
    dataOf,
    onEdit: () => {
      previewed.current = '';
      mutation.reset();
    },
    onSubmit: (policy) => (mutation.isPending ? undefined : mutation.mutate(policy)),
  };
}

function mismatchesText(n: number, complete: boolean): string {
  return `${complete ? '' : 'At least '}${pluralize(n, 'stored entry does', 'stored entries do')} not match. Such entries stay readable, but their next write must match`;
}
