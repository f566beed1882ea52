'use client';

import { type ReactElement, useEffect, useId, useRef } from 'react';
import { policyPaths } from '../../lib/contract/policy.ts';
import { leafOf } from '../../lib/contract/stages.ts';
import { Button } from '../ui/button.tsx';
import { CellContent } from './cell-content.tsx';
import { RuleFields } from './rule-fields.tsx';
import type { CellAddress } from './rules-table.tsx';
import { type Cells, RULE_NAMES, RULES, cellsOf, pathText } from './rules.ts';
import type { PolicyDrafts } from './use-policy-drafts.ts';
import type { Preview } from './use-policy-save.ts';

/** An open cell, and the path whose policy is edited through it; null if the user may edit none. */
export interface OpenCell extends CellAddress {
  readonly target: string | null;
}

/** The policies from which an environment can be exempted: first those above it with a rule in force there, then that of its service. */
function exemptingPaths(column: string, cells: Cells): readonly string[] {
  const ruling = new Set(RULE_NAMES.flatMap((rule) => (RULES[rule].isExemptable ? cells[rule].map(({ from }) => from) : [])));
  const above = policyPaths(column).slice(1);
  return [...above.filter((path) => ruling.has(path)), ...above.filter((path) => path !== '').slice(0, 1)];
}

/** Returns a cell with the policy that it edits at first: its nearest source that the user administers, or else that of its column. */
export function withTarget(cell: CellAddress, { policyOf, mayEdit, isEnvironment }: PolicyDrafts): OpenCell {
  const { rule, column } = cell;
  const cells = cellsOf(column, policyOf);
  const exempting = rule === 'exemptions' && isEnvironment(column) ? exemptingPaths(column, cells) : [];
  return { ...cell, target: [...cells[rule].map(({ from }) => from), ...exempting, column].find(mayEdit) ?? null };
}

interface RuleEditorProps {
  readonly cell: OpenCell;
  readonly drafts: PolicyDrafts;
  readonly previews: readonly Preview[];
  readonly onTarget: (path: string) => void;
  readonly onClose: () => void;
}

function Targets({ cell: { rule, column, target }, drafts, onTarget }: RuleEditorProps): ReactElement | null {
  const name = useId();
  if (target === null) return null;
  const targets = RULES[rule].isLink ? [column] : policyPaths(column).filter(drafts.mayEdit);
  return (
    <div role="radiogroup" aria-label="Policy to edit" className="flex flex-wrap items-center gap-1.5">
      <span className="text-ink-soft">Edit the policy of</span>
      {targets.map((path) => (
        <label
          key={path}
          className="flex min-h-7 cursor-pointer items-center gap-1.5 rounded-md border bg-raised px-2 wrap-anywhere has-checked:border-accent has-checked:font-medium"
        >
          <input type="radio" name={name} className="accent-accent" checked={path === target} onChange={() => onTarget(path)} />
          {pathText(path)}
        </label>
      ))}
    </div>
  );
}

/** Edits the rule of a cell in one of the policies above it. What the user cannot edit is shown in full. */
export function RuleEditor(props: RuleEditorProps): ReactElement {
  const { cell, drafts, previews, onClose } = props;
  const { rule, column, target } = cell;
  const fixedParts = cellsOf(column, drafts.policyOf)[rule].filter(({ from }) => !drafts.mayEdit(from));
  const isReady = target === null || drafts.isEditable(target);
  const section = useRef<HTMLElement>(null);
  const fields = useRef<HTMLFieldSetElement>(null);
  useEffect(() => {
    const element = section.current;
    // Whoever chooses another policy stays at that choice.
    if (!isReady || element === null || element.contains(document.activeElement)) return;
    const find = (selector: string): HTMLElement | null | undefined => fields.current?.querySelector<HTMLElement>(selector);
    (find('input, textarea') ?? find('button') ?? element).focus({ preventScroll: true });
    // If both do not fit, the row of the cell wins.
    for (const one of [element, element.closest('tr')?.previousElementSibling]) one?.scrollIntoView({ block: 'nearest' });
  }, [isReady]);
  const owners = fixedParts.length === 0 ? [column] : fixedParts.map(({ from }) => from);
  return (
    // oxlint-disable-next-line jsx-a11y/no-noninteractive-element-interactions -- Escape in any of its fields closes it
    <section
      ref={section}
      tabIndex={-1}
      aria-label={`${RULES[rule].title} in ${leafOf(column)}`}
      onKeyDown={({ key }) => (key === 'Escape' ? onClose() : undefined)}
      className="flex max-w-5xl flex-col gap-3 px-4 py-3 outline-none"
    >
      {target !== null && fixedParts.length === 0 ? null : (
        <div className="flex flex-col gap-1">
          <CellContent rule={rule} column={column} parts={fixedParts} isWhole />
          <p className="text-xs text-ink-soft">Administrators of {owners.map(pathText).join(' and ')} can change this.</p>
        </div>
      )}
      <Targets {...props} />
      {target === null ? null : isReady ? (
        <fieldset key={target} ref={fields} className="grid min-w-0 grid-cols-1 gap-x-6 gap-y-3 sm:grid-cols-2 lg:grid-cols-4">
          <RuleFields
            rule={rule}
            column={column}
            path={target}
            drafts={drafts}
            preview={previews.find(({ edited }) => edited.path === target)}
          />
        </fieldset>
      ) : (
        <output className="text-ink-soft">Waiting for the current policy from the leader. Unsaved changes are kept.</output>
      )}
      <Button size="sm" className="self-start" onClick={onClose}>
        {target === null ? 'Close' : 'Done'}
      </Button>
    </section>
  );
}
