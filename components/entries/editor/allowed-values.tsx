'use client';

import type { ComponentProps, ReactElement } from 'react';
import type { EntryType } from '../../../lib/contract/model.ts';
import { useSchemas } from '../../policies/environment.tsx';
import { NativeSelect } from '../../ui/field.tsx';

/** Returns the values that the schemas of a key list for a text or number; null if they list none. */
export function useAllowedValues(namespace: string, key: string, type: EntryType): readonly string[] | null {
  const lists = useSchemas(namespace, key).flatMap((schema) =>
    typeof schema === 'object' && Array.isArray(schema['enum']) ? [schema['enum'] as readonly unknown[]] : [],
  );
  const fits = (value: unknown): boolean => (type === 'text' ? typeof value === 'string' : type === 'number' && typeof value === 'number');
  const allowed = lists[0]?.filter((value) => fits(value) && lists.every((list) => list.includes(value))).map(String) ?? [];
  return allowed.length === 0 ? null : allowed;
}

/** Select for allowed values. A stored value that is not among them stays visible. */
export function AllowedSelect({
  allowed,
  ...select
}: ComponentProps<'select'> & { readonly allowed: readonly string[]; readonly value: string }): ReactElement {
  return (
    <NativeSelect {...select}>
      {(allowed.includes(select.value) ? allowed : [select.value, ...allowed]).map((value) => (
        <option key={value} value={value}>
          {value}
        </option>
      ))}
    </NativeSelect>
  );
}
