import { type Conversion, convertValue } from '../typed-value.ts';
import type { FullEntry } from '../resources/config.ts';

const converted = new WeakMap<FullEntry, Conversion & { readonly value: unknown }>();

/** Converts an entry, and reuses the result for as long as the entry, the schema and the parsers stay the same. */
export function cachedValue(entry: FullEntry, { schema, parseJson, parseYaml, parseNumber }: Conversion): unknown {
  const last = converted.get(entry);
  if (
    last !== undefined &&
    last.schema === schema &&
    last.parseJson === parseJson &&
    last.parseYaml === parseYaml &&
    last.parseNumber === parseNumber
  )
    return last.value;
  const conversion = { schema, parseJson, parseYaml, parseNumber };
  const value = convertValue(entry, conversion);
  freeze(value);
  converted.set(entry, { ...conversion, value });
  return value;
}

/** Freezes plain data, because all callers share it. */
function freeze(root: unknown): void {
  for (const open = [root]; open.length > 0;) {
    const value = open.pop();
    if (Object.isFrozen(value) || !(Array.isArray(value) || Object.getPrototypeOf(value) === Object.prototype)) continue;
    for (const member of Object.values(Object.freeze(value as object))) open.push(member);
  }
}
