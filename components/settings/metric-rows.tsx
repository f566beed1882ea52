'use client';

import { Plus, X } from 'lucide-react';
import type { ReactElement } from 'react';
import { Button } from '../ui/button.tsx';
import { TextInput } from '../ui/field.tsx';
import type { MetricForm } from './policy-fields.ts';

const INPUTS = [
  ['name', 'Name', 'w-32'],
  ['query', 'PromQL query', 'min-w-48 flex-1 font-mono'],
  ['min', 'Minimum', 'w-24'],
  ['max', 'Maximum', 'w-24'],
  ['except', 'Services left out', 'w-40'],
] as const;

/** The metrics that every stage of a rollout has to pass. */
export function MetricRows({
  metrics,
  onChange,
}: {
  readonly metrics: readonly MetricForm[];
  readonly onChange: (metrics: readonly MetricForm[]) => void;
}): ReactElement {
  return (
    <>
      {metrics.map((metric, at) => (
        <fieldset key={at} aria-label={`Metric ${at + 1}`} className="flex min-w-0 flex-wrap items-center gap-2">
          {INPUTS.map(([part, label, className]) => (
            <TextInput
              key={part}
              aria-label={label}
              placeholder={label}
              spellCheck={false}
              value={metric[part] ?? ''}
              onChange={({ target }) => onChange(metrics.with(at, { ...metric, [part]: target.value }))}
              className={className}
            />
          ))}
          <Button size="icon-sm" variant="quiet" aria-label="Remove metric" onClick={() => onChange(metrics.toSpliced(at, 1))}>
            <X aria-hidden />
          </Button>
        </fieldset>
      ))}
      <Button
        size="sm"
        className="self-start"
        onClick={() => onChange([...metrics, { name: '', query: '', min: '', max: '', except: '' }])}
      >
        <Plus aria-hidden />
        Add a metric
      </Button>
    </>
  );
}
