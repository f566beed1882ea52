'use client';

import type { ReactElement } from 'react';
import { useConsole } from '../console-provider.tsx';
import { useLive } from '../live/live-provider.tsx';
import { ANY_NODE, READ_MODE_LABELS } from '../navigation/preference-labels.ts';
import { SelectField, Options } from '../../ui/form-fields.tsx';

const READ_MODE_HINTS = {
  session: 'read-your-writes: never misses your latest changes',
  eventual: 'eventual: never waits, and may miss your latest changes',
  linearizable: 'linearizable: checks with the leader on every read',
} as const;

/** Selects the mode and the node for the reads of this browser. */
export function ReadSettings(): ReactElement {
  const { choice, setChoice } = useConsole();
  const { mode, node } = choice;
  const nodes = new Set(useLive().status?.nodes.map(({ id }) => id));
  if (node !== null) nodes.add(node);
  return (
    <details>
      <summary className="cursor-pointer py-1 text-ink-soft">Read settings</summary>
      <SelectField
        label="Read mode"
        hint={READ_MODE_HINTS[mode]}
        layout="my-2"
        value={mode}
        onChange={({ target }) => setChoice({ node, mode: target.value as typeof mode })}
      >
        {Object.entries(READ_MODE_LABELS).map(([value, label]) => (
          <option key={value} value={value}>
            {label}
          </option>
        ))}
      </SelectField>
      <SelectField label="Read from" value={node ?? ''} onChange={({ target }) => setChoice({ mode, node: target.value || null })}>
        <option value="">{ANY_NODE}</option>
        <Options values={[...nodes]} />
      </SelectField>
    </details>
  );
}
