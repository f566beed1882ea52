'use client';

import { useQueryClient } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import { type LucideIcon, ChevronRight, Clipboard, Copy, Link2, PencilLine, Pin, Share2, Trash2, Undo2 } from 'lucide-react';
import type { ReactElement } from 'react';
import { DELETE_LEAD, deleteLabel, deleteTitle } from '../actions/action-messages.ts';
import { openReview } from '../review/proposal.ts';
import { afterSteps } from '../../shell/writes/after-steps.ts';
import { showAcknowledged } from '../../shell/writes/show-acknowledged.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import { addPattern, updatePolicy } from '../../policies/policy-writes.ts';
import { useRoleCheck } from '../../shell/permissions.ts';
import { type Edit, editId, storedContentOf } from '../../../lib/changes/edit.ts';
import { usePolicies, usePolicyOf } from '../../policies/environment.tsx';
import { useMasksOf } from '../../policies/secret-masking.tsx';
import { type Visibility, VISIBILITY_HINTS } from '../../policies/visibility.ts';
import { leafOf } from '../../../lib/contract/stages.ts';
import { paths } from '../../shell/paths.ts';
import { copyText } from '../../ui/copy-text.ts';
import { Popup as MenuPopup } from '../../ui/menu-popup.tsx';
import type { MenuPart } from '../../ui/menu-parts.ts';
import type { PopupProps } from '../../ui/on-demand.tsx';
import { toast } from '../../ui/toast.ts';
import { isWithin } from '../../../lib/contract/hierarchy.ts';
import { isRestrictedKey, patternsOfKey } from '../../../lib/contract/policy.ts';
import { matchesPattern } from '../../../lib/contract/patterns.ts';
import { isSecretKey } from '../../../lib/contract/secrets.ts';
import { currentEntries } from '../queries/change.ts';
import { keys } from '../../shell/queries/keys.ts';
import { moveToSource } from './move-to-source.ts';
import type { CellValue } from './cell.ts';
import type { EntryAction } from '../actions/action-dialog.tsx';
import { useInherited } from '../../inheritance/inherited.tsx';
import { useCopyValue } from './value-actions.tsx';

export interface RowMenuProps {
  /** Namespace or service that the table shows. */
  readonly path: string;
  readonly entryKey: string;
  readonly cells: readonly CellValue[];
  /** All environments of a service, also those without a column. */
  readonly environments?: readonly string[];
  /** Set for the menu of one cell, which has only the actions on its value. */
  readonly cellName?: string;
  readonly tabIndex: number;
  /** Opens the dialog that renames the key or, in a single namespace, duplicates it. */
  readonly onAction?: ((action: EntryAction) => void) | undefined;
}

async function attempt(run: () => Promise<void> | void): Promise<void> {
  try {
    await run();
  } catch (error) {
    toast({ variant: 'bad', title: error instanceof Error ? error.message : String(error) });
  }
}

function action(label: string, Icon: LucideIcon, run: () => Promise<void> | void): MenuPart {
  return { kind: 'action', label, Icon, onChoose: () => void attempt(run) };
}

export function Popup({ trigger, ...row }: RowMenuProps & PopupProps): ReactElement {
  const { path, entryKey: key, cells, cellName, onAction } = row;
  const router = useRouter();
  const copy = useCopyValue();
  const { api } = useConsole();
  const may = useRoleCheck();
  const marks = useMarkActions(row);
  const single = cells.find(({ namespace }) => namespace === path);
  const writable = cells.filter(({ namespace, stored }) => stored !== null && may('editor', namespace));
  const inherited = useInherited().entries;
  const overriding = writable.filter((cell) => inherited.has(editId(cell)));
  const deletable = writable.filter((cell) => !overriding.includes(cell));
  const link = single === undefined ? `${paths.service(path)}?filter=${encodeURIComponent(key)}` : paths.entry(path, key);
  const loadDeletions = async (chosen: readonly CellValue[]): Promise<readonly Edit[]> =>
    (await currentEntries(api, chosen)).flatMap((entry) =>
      entry === null ? [] : [{ namespace: entry.namespace, key, before: storedContentOf(entry), after: null }],
    );
  const remove = async (): Promise<void> => {
    const edits = await loadDeletions(deletable);
    openReview({ edits, title: deleteTitle([key]), lead: DELETE_LEAD, submit: deleteLabel(edits.length) });
  };
  const reset = async (cell: CellValue): Promise<void> => {
    const done = `${key} is inherited from ${inherited.get(editId(cell))?.namespace}`;
    openReview({ edits: await loadDeletions([cell]), title: `Reset ${key} to inherited`, submit: 'Reset to inherited', done });
  };
  const sharing = useSharingActions(row, deletable);
  const parts: MenuPart[] = cellName
    ? [action('Open', ChevronRight, () => router.push(link))]
    : [
        action('Copy key', Clipboard, async () => copyText(key)),
        action('Copy link', Link2, async () => copyText(location.origin + link)),
        ...marks,
      ];
  if (single && (single.stored ?? inherited.get(editId(single)))) parts.unshift(action('Copy value', Clipboard, () => copy(single)));
  const changes = writable.length > 0 ? [...sharing] : [];
  if (writable.length > 0 && onAction !== undefined)
    changes.unshift(
      ...(single ? [action('Duplicate', Copy, () => onAction({ kind: 'copy', key }))] : []),
      action('Rename', PencilLine, () => onAction({ kind: 'rename', key, environments: row.environments })),
    );
  if (single && overriding.length > 0) changes.push(action('Reset to inherited', Undo2, async () => reset(single)));
  const where = single && !cellName ? '' : ` in ${deletable.map(({ namespace }) => leafOf(namespace)).join(', ')}`;
  if (deletable.length > 0) changes.push(action(`Delete${where}`, Trash2, remove));
  return <MenuPopup side="left" trigger={trigger} parts={changes.length === 0 ? parts : [...parts, { kind: 'line' }, ...changes]} />;
}

/** Actions that move an own value into a source, or lead to the setting that links one. */
function useSharingActions({ path, entryKey: key, cells, cellName }: RowMenuProps, ownCells: readonly CellValue[]): readonly MenuPart[] {
  const { api } = useConsole();
  const namespaces = cells.map(({ namespace }) => namespace);
  const [may, policies, policyOf, router] = [useRoleCheck(), usePolicies(namespaces), usePolicyOf(namespaces), useRouter()];
  const canWrite = (namespace: string): boolean => may('editor', namespace);
  if (!policies.isLoaded) return [];
  if (cells.every(({ namespace }) => (policies.get(namespace)?.inherits ?? policies.get(namespace)?.sharedWith) === undefined))
    return may('admin', path) && !cellName
      ? [action('Share with other services', Share2, () => router.push(`${paths.settings(path)}#shared-values`))]
      : [];
  return ownCells.flatMap(({ namespace, stored }) =>
    (stored?.restricted === true || namespace !== path ? [] : (policies.get(namespace)?.inherits ?? []))
      .filter(canWrite)
      .map((source) =>
        action(`Move to ${source}`, Share2, async () =>
          openReview(await moveToSource(api, { namespace, key, source, canWrite, policyOf })),
        ),
      ),
  );
}

/** Actions that set a key's visibility, or mark it as environment-specific, in the policy of the table's path. */
function useMarkActions({ path, entryKey: key, cells, environments = [path] }: RowMenuProps): readonly MenuPart[] {
  const { api } = useConsole();
  const queries = useQueryClient();
  const may = useRoleCheck();
  const [{ isLoaded }, policyOf] = [usePolicies(environments), usePolicyOf(environments)];
  const router = useRouter();
  const masksIn = useMasksOf(environments);
  const inherited = useInherited().entries;
  if (!isLoaded) return [];
  // A pattern cannot name such a key without matching others.
  if (!may('admin', path) || /^!|\*/.test(key)) return [];
  const saveIn = async (targets: readonly string[], write: (target: string) => Promise<void>, detail?: string): Promise<void> => {
    const saved: string[] = [];
    for (const target of new Set(targets)) {
      await (saved.length === 0 ? write(target) : afterSteps(`Saved: ${saved.join(', ')}. ${target}:`, write(target)));
      saved.push(target);
      await showAcknowledged(queries, keys.policies());
    }
    void queries.invalidateQueries({ queryKey: keys.matrices() });
    toast({ title: `Settings of ${targets[0] ?? path} saved`, ...(detail ? { detail } : {}) });
  };
  const states = cells.flatMap(({ namespace, stored }) => {
    const offered = stored === null ? inherited.get(editId({ namespace, key })) : undefined;
    const isRestricted = isRestrictedKey(policyOf(namespace), key) || (stored ?? offered)?.restricted === true;
    // No pattern unmasks a value that is restricted, or masked by its source.
    const isFixed = isRestricted || offered?.secret === true;
    const isMasked = isFixed || isSecretKey(masksIn(namespace), key, (stored ?? offered)?.value);
    const visibility: Visibility = isRestricted ? 'Restricted' : isMasked ? 'Masked' : 'Plain';
    return (stored ?? offered) === undefined && !isRestricted ? [] : [{ name: leafOf(namespace), visibility, isFixed }];
  });
  const namesWith = (wanted: string, among = states): string =>
    among.flatMap((one) => (one.visibility === wanted ? one.name : [])).join(', ');
  const restrictions = environments.map((namespace) => patternsOfKey(policyOf(namespace), 'restricted', key).at(0));
  const restriction = restrictions.includes(undefined) ? undefined : restrictions[0];
  const setVisibility = async (chosen: string): Promise<void> => {
    // Settings shows who would lose access.
    if (chosen === 'Restricted') return router.push(paths.settings(path, restriction === undefined ? key : undefined));
    const fixed = states.filter(({ isFixed, visibility }) => isFixed && visibility !== chosen);
    const limits = [
      ...new Set(fixed.map(({ visibility }) => `${key} stays ${visibility.toLowerCase()} in ${namesWith(visibility, fixed)}.`)),
    ];
    // The nearest policy decides, so environments with a pattern of their own for this key change too.
    const nearerRules = environments
      .flatMap((namespace) => policyOf(namespace).secret)
      .filter(({ from, value }) => isWithin(from, path) && matchesPattern(value.replace(/^!/, ''), key));
    const exemption = nearerRules.find(({ value }) => value.startsWith('!') && value !== `!${key}`);
    if (chosen === 'Masked' && exemption !== undefined)
      throw new Error(`${key} is unmasked ${patternHint(exemption.value, exemption.from)}`);
    await saveIn(
      [path, ...nearerRules.map(({ from }) => from)],
      async (target) => addPattern(api, target, 'secret', chosen === 'Plain' ? `!${key}` : key),
      limits.join(' '),
    );
  };
  const ownRules = environments.flatMap((namespace) => policyOf(namespace).own).filter(({ value }) => matchesPattern(value, key));
  const lockedRule = ownRules.find(({ value, from }) => value !== key || from === '' || !may('admin', from));
  const markOwn = async (): Promise<void> => {
    if (ownRules.length === 0) return saveIn([path], async (target) => addPattern(api, target, 'own', key));
    return saveIn(
      ownRules.map(({ from }) => from),
      async (target) => updatePolicy(api, target, (policy) => ({ ...policy, own: policy.own?.filter((pattern) => pattern !== key) })),
    );
  };
  // A restriction gets the tick only if it also covers the environments without a value.
  const isMixed = !restriction && states.some(({ visibility }) => visibility === 'Restricted' || visibility !== states[0]?.visibility);
  const choices = Object.entries(VISIBILITY_HINTS)
    // Settings splits its input at commas.
    .filter(([value]) => (restriction ? value === 'Restricted' : value !== 'Restricted' || !key.includes(',')))
    .map(([value, hint]) => ({
      value,
      label: isMixed && namesWith(value) !== '' ? `${value} (${namesWith(value)})` : value,
      hint: restriction ? `${hint} Set ${patternHint(restriction.value, restriction.from)}.` : hint,
    }));
  const current = isMixed ? '' : (states[0]?.visibility ?? '');
  return [
    { kind: 'line' },
    { kind: 'choice', label: 'Visibility', value: current, choices, onChoose: (chosen) => void attempt(async () => setVisibility(chosen)) },
    lockedRule === undefined
      ? action(ownRules.length === 0 ? 'Mark as environment-specific' : 'Unmark as environment-specific', Pin, markOwn)
      : { kind: 'note', title: 'Environment-specific', lines: [patternHint(lockedRule.value, lockedRule.from)] },
  ];
}

function patternHint(pattern: string, path: string): string {
  return `by ${pattern} in the settings of ${path === '' ? 'the cluster' : path}`;
}
