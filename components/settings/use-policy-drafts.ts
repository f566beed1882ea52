'use client';

import { useQueries } from '@tanstack/react-query';
import type { PolicyOf } from '../../lib/contract/policy.ts';
import type { Policy } from '../../lib/contract/schemas/policies.ts';
import { type Policies, usePolicies } from '../policies/environment.tsx';
import { useConsole } from '../shell/console-provider.tsx';
import { useIsClusterAdmin, useRoleCheck } from '../shell/permissions.ts';
import { keys } from '../shell/queries/keys.ts';
import { LATEST } from '../shell/queries/console-api.ts';
import { useStoredDraft } from '../shell/use-stored-draft.ts';
import { type FieldName, FIELDS, type MergeResult, merge, ON, type PolicyDraft } from './policy-fields.ts';
import { dependsOn } from '../shell/queries/depends-on.ts';

/** A policy with unsaved changes. */
export interface EditedPolicy extends MergeResult {
  readonly path: string;
  readonly stored: Policy;
  /** Revision of `stored`; null if the path has no policy. */
  readonly revision: number | null;
}

export interface PolicyDrafts {
  /** Whether the user administers the policy of a path. */
  readonly mayEdit: (path: string) => boolean;
  /** Whether the policy of a path has been read for editing. */
  readonly isEditable: (path: string) => boolean;
  /** Whether a column of the page has no namespaces below it. */
  readonly isEnvironment: (path: string) => boolean;
  /** The stored policies of the path, its ancestors and its environments. */
  readonly listed: Policies;
  /** Whether all policies with a draft are loaded. */
  readonly isComplete: boolean;
  readonly error: Error | null;
  readonly edited: readonly EditedPolicy[];
  /** The policies as they would be after saving. */
  readonly policyOf: PolicyOf;
  readonly storedOf: PolicyOf;
  /** The text of a field without the draft. */
  readonly storedText: (path: string, name: FieldName) => string;
  readonly textOf: (path: string, name: FieldName) => string;
  /** With `overwrites`, the text also replaces what somebody else has saved meanwhile. */
  readonly set: (path: string, name: FieldName, text: string, overwrites?: boolean) => void;
  readonly discard: (path: string) => void;
}

const isPartOfReview = (name: string): boolean => name !== 'review' && FIELDS[name as FieldName].pointer.startsWith('/review/');

/**
 * Unsaved changes to the policies that concern a page. They follow concurrent changes, and survive a reload.
 *
 * @param target the path whose policy is being edited
 */
export function usePolicyDrafts(page: string, environments: readonly string[], target: string | null): PolicyDrafts {
  const [may, isClusterAdmin] = [useRoleCheck(), useIsClusterAdmin()];
  const mayEdit = (path: string): boolean => (path === '' ? isClusterAdmin : may('admin', path));
  const { client } = useConsole().api;
  const [savedDrafts, updateDrafts] = useStoredDraft<Readonly<Record<string, PolicyDraft>>>(`settings/${page}`);
  const drafts = new Map(Object.entries(savedDrafts ?? {}));
  const paths = [...new Set([page, ...drafts.keys(), target ?? page])].filter(mayEdit);
  const listed = usePolicies([page, ...environments, ...paths], 'paths');
  const listedPolicies = listed.byPath;
  // The list omits what a policy says about namespaces that the user may not read, so it must not be the source of an edit.
  const reads = useQueries({
    queries: paths.map((path) => ({
      queryKey: [...keys.policies(), path],
      queryFn: async () => (await client.policies.get(path, LATEST)).data.own,
      staleTime: 0,
      meta: dependsOn(({ action, namespace }) => action.startsWith('policy.') && namespace === path),
    })),
  });
  const ownPolicies = new Map(paths.map((path, at) => [path, reads[at]?.data]));
  const storedOf = (path: string): Policy => {
    const own = ownPolicies.get(path);
    return own === undefined ? ((listedPolicies.get(path) as Policy | undefined) ?? {}) : (own?.policy ?? {});
  };
  const storedText = (path: string, name: FieldName): string => FIELDS[name].read(storedOf(path));
  const merged = paths.map((path): EditedPolicy => {
    const [own, stored] = [ownPolicies.get(path), storedOf(path)];
    return { ...merge(stored, drafts.get(path) ?? {}, path), path, stored, revision: own?.policy ? own.revision : null };
  });
  const update = (path: string, next: (draft: PolicyDraft) => PolicyDraft): void =>
    updateDrafts((all) => {
      const byPath = new Map(Object.entries(all ?? {}));
      byPath.set(path, next(byPath.get(path) ?? {}));
      const remainingDrafts = [...byPath].filter(
        ([, { review, ...others }]) => review?.text !== review?.base || Object.values(others).some((field) => field !== undefined),
      );
      return remainingDrafts.length === 0 ? null : Object.fromEntries(remainingDrafts);
    });
  return {
    listed,
    mayEdit,
    isEditable: (path) => ownPolicies.get(path) !== undefined,
    isEnvironment: (path) => !environments.some((one) => one.startsWith(`${path}/`)),
    isComplete: listed.isLoaded && reads.every(({ data }) => data !== undefined),
    error: reads.find(({ error }) => error !== null)?.error ?? null,
    edited: merged.filter(({ changed }) => changed.length > 0),
    policyOf: (path) => merged.find((one) => one.path === path)?.policy ?? listedPolicies.get(path),
    storedOf,
    storedText,
    textOf: (path, name) => drafts.get(path)?.[name]?.text ?? storedText(path, name),
    set: (path, name, text, overwrites = false) => {
      const stored = storedText(path, name);
      // An edit of the approval rule relies on that rule, so its removal by somebody else is a conflict.
      const reliesOnReview = isPartOfReview(name) && storedText(path, 'review') === ON;
      const removesReview = name === 'review' && text === '';
      update(path, (draft) => ({
        ...(reliesOnReview ? { review: { base: ON, text: ON } } : {}),
        ...Object.fromEntries(Object.entries(draft).filter(([other]) => !(removesReview && isPartOfReview(other)))),
        [name]: text === stored ? undefined : { base: overwrites ? stored : (draft[name]?.base ?? stored), text },
      }));
    },
    discard: (path) => update(path, () => ({})),
  };
}
