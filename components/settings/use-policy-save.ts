'use client';

import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { useEffect, useState } from 'react';
import { isConfmanError } from '../../lib/client/errors.ts';
import type { PolicyChange } from '../../lib/contract/schemas/policies.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { keys } from '../shell/queries/keys.ts';
import { afterSteps } from '../shell/writes/after-steps.ts';
import { conditionOf } from '../shell/writes/form-draft.ts';
import { showAcknowledged } from '../shell/writes/show-acknowledged.ts';
import { lacksLeader } from '../shell/writes/write-failure.ts';
import { pluralize } from '../ui/format.ts';
import { toast } from '../ui/toast.ts';
import { type ShownFinding, shownFindings } from './findings.ts';
import type { EditedPolicy, PolicyDrafts } from './use-policy-drafts.ts';
import { pathText } from './rules.ts';
import { FOR_INPUT } from '../shell/queries/depends-on.ts';

/** Pause in typing before a dry run. */
const DEBOUNCE_MS = 400;
const RETRY_MS = 2000;

/** The result of a policy's dry run. */
export type Preview = { readonly edited: EditedPolicy } & (
  | { readonly change: PolicyChange; readonly error?: undefined }
  | { readonly change?: undefined; readonly error: Error }
);

export interface PolicySave {
  /** The dry runs of the present drafts; empty until they have ended. */
  readonly previews: readonly Preview[];
  /** What saving confirms. */
  readonly findings: readonly string[];
  readonly isPending: boolean;
  readonly isBlocked: boolean;
  /** Whether somebody else has saved just before the last attempt. */
  readonly isOvertaken: boolean;
  readonly error: Error | null;
  /** The reason for a change of links that bypasses a review; null if none is needed. */
  readonly emergency: { readonly reason: string; readonly set: (reason: string) => void } | null;
  /** Namespaces whose names have to be typed. */
  readonly confirmations: readonly (Confirmation & { readonly typed: string; readonly set: (name: string) => void })[];
  readonly save: () => void;
}

function findingsOf({ edited, change }: Preview): readonly ShownFinding[] {
  return change === undefined ? [] : shownFindings(edited, change);
}

interface Confirmation {
  readonly path: string;
  readonly why: string;
}

function confirmationOf({ edited: { path }, change }: Preview): readonly Confirmation[] {
  const unlinked = change?.unlinked?.count;
  if (unlinked !== undefined)
    return [{ path, why: `${pluralize(unlinked, 'namespace stops', 'namespaces stop')} inheriting from ${path} at once` }];
  return change?.links?.protected === true ? [{ path, why: `${path} is protected, and loses many keys` }] : [];
}

function useDebounced(content: string): string {
  const [debounced, setDebounced] = useState('');
  useEffect(() => {
    const timer = setTimeout(() => setDebounced(content), DEBOUNCE_MS);
    return () => clearTimeout(timer);
  }, [content]);
  return debounced;
}

/** Previews drafts while they are edited, and saves them. Only findings that the page has shown are confirmed. */
export function usePolicySave({ edited, isComplete, discard }: PolicyDrafts): PolicySave {
  const { policies } = useConsole().api.client;
  const queries = useQueryClient();
  const isValid =
    isComplete && edited.length > 0 && edited.every(({ errors, conflicts }) => Object.keys(errors).length + conflicts.length === 0);
  const content = JSON.stringify(edited.map(({ path, policy, revision }) => [path, policy, revision]));
  const debounced = useDebounced(content);
  const reload = async (): Promise<void> => queries.invalidateQueries({ queryKey: keys.policies() });
  const dryRun = async (one: EditedPolicy): Promise<Preview> => {
    const unlink = one.changed.includes('sharedWith') || undefined;
    try {
      return {
        edited: one,
        change: (await policies.put(one.path, one.policy, { ...conditionOf(one.revision), dryRun: true, unlink })).data,
      };
    } catch (error) {
      if (isConfmanError(error, 'version-conflict')) void reload();
      return { edited: one, error: error as Error };
    }
  };
  const queryFn = async () => Promise.all(edited.map(dryRun));
  const dryRuns = { queryKey: keys.policyPreview(content), meta: FOR_INPUT, queryFn, gcTime: 0 };
  const { data } = useQuery({
    ...dryRuns,
    enabled: isValid && debounced === content,
    staleTime: Infinity,
    // The error of an outage must not outlast it.
    refetchInterval: ({ state }) => (state.data?.some(({ error }) => isConfmanError(error) && error.retryable) === true ? RETRY_MS : false),
  });
  const previews = isValid ? (data ?? []) : [];
  const [reason, setReason] = useState('');
  const isEmergency = previews.some(({ change }) => change?.links?.emergency === true || change?.unlinked?.emergency === true);
  const emergency = isEmergency ? reason.trim() : undefined;
  const [typedNames, setTypedNames] = useState<ReadonlyMap<string, string>>(new Map());
  const confirmations = previews.flatMap(confirmationOf);
  const isReady = isValid && emergency !== '' && confirmations.every(({ path }) => typedNames.get(path) === path);
  const mutation = useMutation({
    mutationFn: async () => {
      // Entries and other policies may have changed since the preview.
      const idsOf = (results: readonly Preview[]): readonly string[] => results.flatMap(findingsOf).flatMap(({ ids }) => ids);
      const shownIds = new Set(idsOf(previews));
      const latestPreviews = await queries.query({ ...dryRuns, staleTime: 0 });
      // The previews show every other error themselves.
      for (const { error } of latestPreviews)
        if (error !== undefined && (lacksLeader(error) || isConfmanError(error, 'version-conflict'))) throw error;
      if (latestPreviews.some(({ error }) => error !== undefined)) return;
      if (!idsOf(latestPreviews).every((id) => shownIds.has(id))) return toast({ title: 'Not saved yet: check the new findings first' });
      const laggingGroups = new Set<string>();
      const savedPaths: string[] = [];
      // A rule that moves between paths is added before it is removed.
      for (const { edited: one, change } of latestPreviews.toSorted(
        (a, b) => (a.change?.weaker.length ?? 0) - (b.change?.weaker.length ?? 0),
      )) {
        const isConfirmedByName = confirmations.some(({ path }) => path === one.path);
        const unlink = (isConfirmedByName && change?.unlinked !== undefined) || undefined;
        const write = policies.put(one.path, one.policy, {
          ...conditionOf(one.revision),
          confirm: isConfirmedByName ? one.path : shownIds.size > 0,
          emergency,
          unlink,
        });
        const { data: result } = await (savedPaths.length === 0
          ? write
          : afterSteps(`Saved: ${savedPaths.join(', ')}. ${pathText(one.path)}:`, write));
        savedPaths.push(pathText(one.path));
        for (const group of result.pending) laggingGroups.add(group);
        await showAcknowledged(queries, keys.policies());
        discard(one.path);
      }
      setReason('');
      setTypedNames(new Map());
      void showAcknowledged(queries, keys.inherited());
      for (const queryKey of [keys.matrices(), keys.requests()]) void queries.invalidateQueries({ queryKey });
      toast({
        title: laggingGroups.size === 0 ? 'Settings saved' : `Settings saved, but not in force yet in ${[...laggingGroups].join(', ')}`,
      });
    },
    onError: () => void reload(),
  });
  // The error of discarded changes does not concern the next ones.
  const { reset } = mutation;
  const isErrorObsolete = edited.length === 0 && mutation.isError;
  useEffect(() => {
    if (isErrorObsolete) reset();
  }, [isErrorObsolete, reset]);
  const isOvertaken = isConfmanError(mutation.error, 'version-conflict');
  return {
    previews,
    findings: previews.flatMap(findingsOf).map(({ text }) => text),
    isPending: mutation.isPending,
    isBlocked: !isReady || mutation.isPending,
    confirmations: confirmations.map(({ path, why }) => ({
      why,
      path,
      typed: typedNames.get(path) ?? '',
      set: (name) => setTypedNames(new Map(typedNames).set(path, name.trim())),
    })),
    emergency: isEmergency ? { reason, set: setReason } : null,
    isOvertaken,
    error: isOvertaken ? null : mutation.error,
    save: () => (isReady && !mutation.isPending ? mutation.mutate() : undefined),
  };
}
