'use client';

import { Plus, X } from 'lucide-react';
import type { ReactElement } from 'react';
import { POLICY_COLOURS } from '../../lib/contract/policy.ts';
import { Button } from '../ui/button.tsx';
import { NativeSelect, TextInput } from '../ui/field.tsx';
import type { LabelRule } from './policy-fields.ts';

export function ColourOptions(): ReactElement {
  return (
    <>
      <option value="">Inherit</option>
      {POLICY_COLOURS.map((colour) => (
        <option key={colour} value={colour}>
          {colour.charAt(0).toUpperCase() + colour.slice(1)}
        </option>
      ))}
    </>
  );
}

/** Labels for the namespaces that match a pattern. */
export function LabelRows({
  rules,
  onChange,
}: {
  readonly rules: readonly LabelRule[];
  readonly onChange: (rules: readonly LabelRule[]) => void;
}): ReactElement {
  return (
    <>
      {rules.map((rule, at) => {
        const set = (part: Partial<LabelRule>): void => onChange(rules.with(at, { ...rule, ...part }));
        return (
          <fieldset key={at} aria-label={`Label rule ${at + 1}`} className="flex min-w-0 flex-wrap items-center gap-2">
            <TextInput
              aria-label="Namespaces"
              placeholder="*/prod"
              value={rule.namespaces}
              onChange={({ target }) => set({ namespaces: target.value })}
              className="w-44 font-mono"
            />
            <TextInput
              aria-label="Their label"
              placeholder="production"
              maxLength={40}
              value={rule.label}
              onChange={({ target }) => set({ label: target.value })}
              className="w-44"
            />
            <NativeSelect
              aria-label="Their colour"
              value={rule.colour ?? ''}
              onChange={({ target }) => set({ colour: POLICY_COLOURS.find((each) => each === target.value) })}
              className="w-auto"
            >
              <ColourOptions />
            </NativeSelect>
            <Button size="icon-sm" variant="quiet" aria-label="Remove label" onClick={() => onChange(rules.toSpliced(at, 1))}>
              <X aria-hidden />
            </Button>
          </fieldset>
        );
      })}
      <Button size="sm" className="self-start" onClick={() => onChange([...rules, { namespaces: '', label: '' }])}>
        <Plus aria-hidden />
        Add a label by pattern
      </Button>
    </>
  );
}
