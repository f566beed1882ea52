import type { ReactElement } from 'react';

export interface RadioCardsProps<T extends string> {
  readonly legend: string;
  readonly name: string;
  readonly options: readonly (readonly [value: T, label: string, hint: string])[];
  readonly value: T;
  readonly onChange: (value: T) => void;
}

/** A choice among a few options that each need an explanation. */
export function RadioCards<T extends string>({ legend, name, options, value, onChange }: RadioCardsProps<T>): ReactElement {
  return (
    <fieldset className="flex flex-col gap-1 text-sm">
      <legend className="mb-1 font-medium">{legend}</legend>
      {options.map(([each, label, hint]) => (
        <label key={each} className="flex cursor-pointer items-center gap-2 rounded-md border px-3 py-1.5 has-checked:border-accent">
          <input type="radio" name={name} value={each} checked={each === value} onChange={() => onChange(each)} className="accent-accent" />
          <span className="flex flex-1 flex-wrap items-baseline justify-between gap-x-4 font-medium">
            {label} <span className="text-xs font-normal text-ink-soft">{hint}</span>
          </span>
        </label>
      ))}
    </fieldset>
  );
}
