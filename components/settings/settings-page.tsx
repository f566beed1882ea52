'use client';

import { useQuery } from '@tanstack/react-query';
import { type ReactElement, useEffect, useEffectEvent, useState } from 'react';
import { covers } from '../../lib/contract/scope.ts';
import { restrictionFor } from '../../lib/contract/shallow-patterns.ts';
import { environmentsOf } from '../../lib/contract/stages.ts';
import { PathHeader } from '../entries/path-header.tsx';
import { VersionLine } from '../entries/version-line.tsx';
import { PoliciesNotice } from '../policies/policies-notice.tsx';
import { policiesQuery } from '../policies/queries.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { useAddress } from '../shell/navigation/use-address.ts';
import { paths } from '../shell/paths.ts';
import { useNamesAt } from '../shell/queries/use-namespace-names.ts';
import { lacksLeader } from '../shell/writes/write-failure.ts';
import { formatNumber } from '../ui/format.ts';
import { Notice } from '../ui/notice.tsx';
import { SkeletonLines } from '../ui/skeleton.tsx';
import { MissedKeys } from './missed-keys.tsx';
import { ReachList } from './reach-list.tsx';
import { type OpenCell, RuleEditor, withTarget } from './rule-editor.tsx';
import { type CellAddress, RulesTable, cellId } from './rules-table.tsx';
import type { RuleName } from './rules.ts';
import { SaveBar } from './save-bar.tsx';
import { useFocusInView } from './use-focus-in-view.ts';
import { type PolicyDrafts, usePolicyDrafts } from './use-policy-drafts.ts';
import { usePolicySave } from './use-policy-save.ts';

const ENVIRONMENTS_MAX = 50;

/** Opens the cell that a link names: `?restrict=KEY` also adds the key to it, and `#shared-values` shares the last column. */
function useLinkedCell(path: string, lastColumn: string | undefined, drafts: PolicyDrafts, open: (cell: OpenCell) => void): void {
  const { query, write } = useAddress();
  const key = query.get('restrict');
  const isReady = lastColumn !== undefined && drafts.isEditable(path);
  const follow = useEffectEvent((added: string | null) => {
    if (location.hash === '#shared-values') open(withTarget({ rule: 'sharedWith', column: lastColumn ?? path }, drafts));
    if (added === null) return;
    const patterns = new Set([...drafts.textOf(path, 'restricted').split('\n'), restrictionFor(added)]);
    drafts.set(path, 'restricted', [...patterns].filter(Boolean).join('\n'));
    write(paths.settings(path));
    open({ rule: 'restricted', column: path, target: path });
  });
  useEffect(() => {
    if (isReady) follow(key);
  }, [isReady, key]);
}

/** The rules in force at a path and in its environments. */
export function SettingsPage({ path }: { readonly path: string }): ReactElement {
  const { api, session } = useConsole();
  const readMeta = useQuery(policiesQuery(api, { filter: 'paths', path })).data?.meta;
  const names = useNamesAt(path);
  const environments = environmentsOf(path, names ?? []);
  const isNamespace = names?.includes(path) === true;
  // Whoever may read only some environments is not told all that the service's policy says about the others.
  const hasOwnColumn = session.grants.some(({ scope }) => covers(scope, path));
  const readable = [...(hasOwnColumn ? [path] : []), ...environments.slice(0, ENVIRONMENTS_MAX)];
  const [open, setOpen] = useState<OpenCell | null>(null);
  const drafts = usePolicyDrafts(path, environments, open?.target ?? null);
  // The table stays while the policies of a new environment, or of the edited path, are read.
  const columns = readable.filter(drafts.listed.has);
  const saving = usePolicySave(drafts);
  const scroller = useFocusInView();
  useLinkedCell(path, names && readable.at(-1), drafts, setOpen);
  // The status strip reports a missing leader, and the read is retried.
  const error = lacksLeader(drafts.error) ? null : drafts.error;
  const toggle = (cell: CellAddress): void => setOpen(open !== null && cellId(open) === cellId(cell) ? null : withTarget(cell, drafts));
  const openEdit = (rule: RuleName, target: string): void => setOpen({ rule, target, column: columns.includes(target) ? target : path });
  const editor = open && (
    <RuleEditor
      key={cellId(open)}
      cell={open.target !== null && drafts.mayEdit(open.target) ? open : { ...open, target: null }}
      drafts={drafts}
      previews={saving.previews}
      onTarget={(target) => setOpen({ ...open, target })}
      onClose={() => {
        document.getElementById(cellId(open))?.focus();
        setOpen(null);
      }}
    />
  );
  const service = isNamespace || environments.length === 0 ? null : path;
  const namespaces = [...(isNamespace ? [path] : []), ...environments];
  return (
    <>
      <PathHeader path={path} current="Settings" environments={isNamespace ? undefined : environments} />
      <div ref={scroller} className="scroll-thin @container relative min-h-0 flex-1 scroll-pt-9 scroll-pb-2 overflow-auto bg-surface">
        <div className="flex flex-col gap-2 p-4 empty:hidden">
          <PoliciesNotice policies={drafts.listed} />
          <MissedKeys page={path} columns={columns} drafts={drafts} />
          {error === null ? null : <Notice variant="bad" live="assertive" title={error.message} />}
          {drafts.listed.isLoaded || columns.length > 0 ? null : <SkeletonLines />}
          {names !== undefined && readable.length === 0 ? <Notice variant="warn" title={`You may read no environment of ${path}`} /> : null}
        </div>
        {columns.length > 0 ? (
          <fieldset disabled={saving.isPending} className="min-w-0">
            <RulesTable service={service} columns={columns} drafts={drafts} open={open} onToggle={toggle} editor={editor} />
          </fieldset>
        ) : null}
        {environments.length > ENVIRONMENTS_MAX ? (
          <p className="px-4 py-2 text-xs text-ink-soft">
            and {formatNumber(environments.length - ENVIRONMENTS_MAX)} more environments, each with its own Settings
          </p>
        ) : null}
      </div>
      {drafts.edited.length === 0 ? null : (
        <SaveBar drafts={drafts} saving={saving}>
          {drafts.listed.isLoaded &&
            drafts.edited.map((one) => (
              <ReachList key={one.path} edited={one} page={path} environments={namespaces} drafts={drafts} onOpen={openEdit} />
            ))}
        </SaveBar>
      )}
      <VersionLine read={readMeta} namespaces={[]} />
    </>
  );
}
