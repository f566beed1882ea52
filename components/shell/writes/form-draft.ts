/** The input of a form, and how it follows what others save. */

export interface FieldSpec<Value> {
  readonly label: string;
  /** Where the API reports the field's errors; by default `/NAME`. */
  readonly pointer?: string | undefined;
  /** Shows somebody else's value, if its plain text would not do. */
  readonly text?: ((value: Value) => string) | undefined;
  /** Whether the field names what the form creates. It gets the error if that exists. */
  readonly isName?: boolean | undefined;
  /** Whether the API never returns the field, so that any new version may have changed it. */
  readonly isWriteOnly?: boolean | undefined;
}

export type FieldSpecs<Values> = { readonly [Name in keyof Values]: FieldSpec<Values[Name]> };

/** A resource as its form shows it. The values are JSON. */
export interface Stored<Values> {
  readonly values: Values;
  /** For `If-Match`; null if the resource does not exist yet. */
  readonly version: string | number | null;
}

export interface Draft<Values> {
  readonly base: Stored<Values>;
  readonly edits: Partial<Values>;
  /** Fields that somebody else has changed since the user began. */
  readonly theirs: readonly (keyof Values)[];
  /** Those of them that the user has changed too, and has not decided yet. */
  readonly contested: readonly (keyof Values)[];
}

export function conditionOf(version: Stored<unknown>['version']): { readonly ifNoneMatch: '*' } | { readonly ifMatch: string } {
  return version === null ? { ifNoneMatch: '*' } : { ifMatch: String(version) };
}

export const namesOf = <T extends object>(record: T): (keyof T)[] => Object.keys(record) as (keyof T)[];

const isSame = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);

export function changesOf<Values>({ base, edits }: Draft<Values>): Partial<Values> {
  return Object.fromEntries(
    Object.entries(edits).filter(([name, value]) => !isSame(value, base.values[name as keyof Values])),
  ) as Partial<Values>;
}

export function edit<Values, Name extends keyof Values>(draft: Draft<Values>, name: Name, value: Values[Name]): Draft<Values> {
  return { ...draft, edits: { ...draft.edits, [name]: value } };
}

/** Puts the user's changes on top of a later version. */
export function rebase<Values>(draft: Draft<Values>, latest: Stored<Values>, fields: FieldSpecs<Values>): Draft<Values> {
  const edits = changesOf(draft);
  const theirs = namesOf(fields).filter((name) => {
    if (fields[name].isWriteOnly === true) return name in edits;
    const value = latest.values[name];
    return !isSame(value, draft.base.values[name]) && !(name in edits && isSame(value, edits[name]));
  });
  return { base: latest, edits, theirs, contested: theirs.filter((name) => name in edits) };
}

export function resolve<Values>(draft: Draft<Values>, name: keyof Values, side: 'mine' | 'theirs'): Draft<Values> {
  const others = (names: Draft<Values>['theirs']): Draft<Values>['theirs'] => names.filter((other) => other !== name);
  const decided = { ...draft, theirs: others(draft.theirs), contested: others(draft.contested) };
  return side === 'mine' ? decided : edit(decided, name, draft.base.values[name]);
}
