'use client';

import { useQuery } from '@tanstack/react-query';
import { type ReactElement, useEffect, useEffectEvent } from 'react';
import { useAddress } from '../shell/navigation/use-address.ts';
import { environmentsOf } from '../../lib/contract/stages.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { paths } from '../shell/paths.ts';
import { useHasRole } from '../shell/permissions.ts';
import { useNamesAt } from '../shell/queries/use-namespace-names.ts';
import { formatNumber } from '../ui/format.ts';
import { Notice } from '../ui/notice.tsx';
import { Panel } from '../ui/page.tsx';
import { InheritedRules, inheritedRules } from './inherited-rules.tsx';
import { PolicyForm, RuleSwitches } from './policy-form.tsx';
import { RulesGrid } from './rules-grid.tsx';
import { SaveBar } from './save-bar.tsx';
import { type PolicyDrafts, usePolicyDrafts } from './use-policy-drafts.ts';
import { usePolicySave } from './use-policy-save.ts';
import { PathHeader } from '../entries/path-header.tsx';
import { focusField } from './section.tsx';
import { VersionLine } from '../entries/version-line.tsx';
import { policiesQuery } from '../policies/queries.ts';
import { lacksLeader } from '../shell/writes/write-failure.ts';
import { PoliciesNotice } from '../policies/policies-notice.tsx';
import { SkeletonLines } from '../ui/skeleton.tsx';

const ROWS_MAX = 50;

/** Turns `?restrict=KEY` into an unsaved change. */
function useRestrictParameter(path: string, { isLoaded, textOf, set }: PolicyDrafts): void {
  const { query, write } = useAddress();
  const key = query.get('restrict');
  const add = useEffectEvent((added: string) => {
    set(path, 'restricted', [...new Set([...textOf(path, 'restricted').split('\n'), added])].filter(Boolean).join('\n'));
    write(paths.settings(path));
    focusField(document.querySelector<HTMLElement>('textarea[name=restricted]'));
  });
  useEffect(() => {
    if (isLoaded && key !== null) add(key);
  }, [isLoaded, key]);
}

/** The rules in force in the environments of a path, and the path's own policy. */
export function SettingsPage({ path }: { readonly path: string }): ReactElement {
  const isAdmin = useHasRole('admin', path);
  const readMeta = useQuery(policiesQuery(useConsole().api, { filter: 'paths', path })).data?.meta;
  const names = useNamesAt(path) ?? [];
  const environments = environmentsOf(path, names);
  const drafts = usePolicyDrafts(path, environments, isAdmin);
  const saving = usePolicySave(drafts);
  useRestrictParameter(path, drafts);
  // The status strip reports a missing leader, and the read is retried.
  const error = lacksLeader(drafts.error) ? null : drafts.error;
  const form = { path, drafts, preview: saving.previews.find(({ edited }) => edited.path === path) };
  return (
    <>
      <PathHeader path={path} current="Settings" environments={names.includes(path) ? undefined : environments} />
      <div className="scroll-thin relative min-h-0 flex-1 overflow-auto bg-ground p-4">
        <fieldset disabled={saving.isPending} className="mx-auto flex max-w-6xl min-w-0 flex-col gap-3">
          <PoliciesNotice policies={drafts.listed} />
          {!drafts.listed.isLoaded ? (
            <SkeletonLines />
          ) : environments.length === 0 && isAdmin ? (
            drafts.isLoaded && <RuleSwitches {...form} />
          ) : (
            <Panel flush>
              <RulesGrid path={path} environments={environments.slice(0, ROWS_MAX)} drafts={drafts} />
              {environments.length > ROWS_MAX ? (
                <p className="px-4 py-2 text-xs text-ink-soft">
                  and {formatNumber(environments.length - ROWS_MAX)} more, each with its own Settings
                </p>
              ) : null}
            </Panel>
          )}
          <InheritedRules rules={inheritedRules(path, drafts.storedOf)} />
          {error === null ? null : <Notice variant="bad" live="assertive" title={error.message} />}
          <p className="-mb-1.5 text-xs text-ink-soft">
            {isAdmin ? `The following applies to ${path} and everything below it.` : `Administrators of ${path} can change these rules.`}
          </p>
          {drafts.isLoaded ? (
            <PolicyForm {...form} environments={environments} />
          ) : isAdmin && error === null ? (
            <output className="text-sm text-ink-soft">Waiting for the current policy from the leader. Unsaved changes are kept.</output>
          ) : null}
        </fieldset>
      </div>
      {drafts.edited.length === 0 ? null : <SaveBar drafts={drafts} saving={saving} />}
      <VersionLine read={readMeta} namespaces={[]} />
    </>
  );
}
