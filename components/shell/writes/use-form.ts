'use client';

import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import { ConfmanError, isConfmanError, isNotFound } from '../../../lib/client/errors.ts';
import type { ConditionalWriteOptions } from '../../../lib/client/types.ts';
import { errorAt } from '../field-errors.ts';
import type { Conflict } from './conflict-notice.tsx';
import type { FormError } from './form-dialog.tsx';
import { type Draft, type FieldSpecs, type Stored, changesOf, conditionOf, edit, namesOf, rebase, resolve } from './form-draft.ts';
import { useIdempotent } from './use-idempotent.ts';
import { writeFailure } from './write-failure.ts';

/** How often a save follows versions that have changed none of its fields. */
const ATTEMPTS_MAX = 3;

export type FieldErrors<Values> = { readonly [Name in keyof Values]?: string | null | undefined };

export interface Save<Values> {
  /** The fields that the user has changed. */
  readonly changes: Partial<Values>;
  /** All fields, for a route that replaces its whole resource. */
  readonly values: Values;
  readonly version: Stored<Values>['version'];
  /** The condition and the idempotency key. */
  readonly options: ConditionalWriteOptions;
}

export interface FormOptions<Values> {
  readonly fields: FieldSpecs<Values>;
  /** What the form begins with. Later values are ignored. */
  readonly stored: Stored<Values>;
  /** Reads with `LATEST` after a conflict. Null or a 404 means that the resource is gone. A form that only creates needs none. */
  readonly read?: ((values: Values) => Promise<Stored<Values> | null>) | undefined;
  /** false if the write cannot have a condition. The form then reads just before it. */
  readonly isConditional?: boolean | undefined;
  readonly validate?: ((values: Values) => FieldErrors<Values>) | undefined;
  /** Sends the request, and updates the cache. */
  readonly write: (save: Save<Values>) => Promise<unknown>;
  /** Called after the write, or in its place if nothing has changed. */
  readonly onDone?: ((isWritten: boolean, values: Values) => void) | undefined;
  /** Keeps the input outside the component: the result of `useStoredDraft`. */
  readonly draft?: readonly [Draft<Values> | null, (update: (draft: Draft<Values> | null) => Draft<Values> | null) => void] | undefined;
}

type TextName<Values> = { [Name in keyof Values]: Values[Name] extends string ? Name : never }[keyof Values];

export interface TextControl {
  readonly label: string;
  readonly value: string;
  readonly error: string | null;
  readonly onChange: (event: { readonly target: { readonly value: string } }) => void;
}

export interface Form<Values> {
  readonly values: Values;
  readonly set: <Name extends keyof Values>(name: Name, value: Values[Name]) => void;
  readonly errorOf: (name: keyof Values) => string | null;
  /** Props of a `TextField`, `TextAreaField` or `SelectField`. */
  readonly field: (name: TextName<Values>) => TextControl;
  /** The error of the last write, for a form that reacts to its code. */
  readonly failure: Error | null;
  /** Props of a `FormDialog`. A form on a page renders `ErrorNotice` and `ConflictNotice` from them. */
  readonly state: {
    readonly pending: boolean;
    readonly error: FormError | null;
    readonly conflict: Conflict | null;
    readonly onSubmit: () => void;
  };
}

/** How a save has ended, unless with an error of the server. */
type Outcome = 'written' | 'unchanged' | 'invalid' | 'exists' | 'deleted' | 'changed';

const isConflict = (error: unknown): boolean => isConfmanError(error, 'version-conflict') || isConfmanError(error, 'iteration-changed');

function nullIfAbsent(error: unknown): null {
  if (isNotFound(error)) return null;
  throw error;
}

/**
 * Holds the input of a form, and saves what has changed on condition of the version that was read. If somebody else has changed a field
 * meanwhile, nothing is saved: the form takes that change in and shows it, and the user chooses wherever both have changed a field.
 */
export function useForm<Values extends object>(options: FormOptions<Values>): Form<Values> {
  const { fields, read, isConditional = true, validate, write, onDone } = options;
  const [initial] = useState<Draft<Values>>({ base: options.stored, edits: {}, theirs: [], contested: [] });
  const localDraft = useState<Draft<Values> | null>(null);
  const [keptDraft, setDraft] = options.draft ?? localDraft;
  const draft = keptDraft ?? initial;
  const update = (next: (current: Draft<Values>) => Draft<Values>): void =>
    setDraft((current) => {
      const updated = next(current ?? initial);
      return updated.base.version === initial.base.version && namesOf(changesOf(updated)).length === 0 ? null : updated;
    });
  const idempotent = useIdempotent();
  const mutation = useMutation({
    // The input may contain a secret.
    gcTime: 0,
    mutationFn: async (submitted: Draft<Values>): Promise<Outcome> => {
      if (Object.values(validate?.(valuesOf(submitted)) ?? {}).some((error) => typeof error === 'string')) return 'invalid';
      for (let attempt = 1, current = submitted; ; attempt++) {
        const [{ version }, changes, values] = [current.base, changesOf(current), valuesOf(current)];
        if (version !== null && namesOf(changes).length === 0) return 'unchanged';
        const readLatest = async (): Promise<Stored<Values> | null> => (await read?.(values).catch(nullIfAbsent)) ?? null;
        try {
          if (!isConditional && ((await readLatest())?.version ?? null) !== version)
            throw new ConfmanError('version-conflict', 'somebody else keeps changing it');
          const condition = isConditional ? conditionOf(version) : {};
          await idempotent([version, values], async (key) => write({ changes, values, version, options: { ...condition, ...key } }));
          return 'written';
        } catch (error) {
          if (!isConflict(error) || attempt === ATTEMPTS_MAX) throw error;
          if (version === null && namesOf(fields).some((name) => fields[name].isName === true)) return 'exists';
          if (read === undefined) throw error;
        }
        const latest = await readLatest();
        if (latest === null) return 'deleted';
        current = rebase(current, latest, fields);
        update((typed) => rebase(typed, latest, fields));
        if (current.theirs.length > 0) return 'changed';
      }
    },
    onSuccess: (outcome, saved) =>
      outcome === 'written' || outcome === 'unchanged' ? onDone?.(outcome === 'written', valuesOf(saved)) : undefined,
  });
  const { data: outcome, error: failure, variables: submitted, isPending } = mutation;
  const values = valuesOf(draft);
  const invalid: FieldErrors<Values> = outcome === 'invalid' ? (validate?.(values) ?? {}) : {};
  const refusalOf = (name: keyof Values): string | null => {
    if (outcome === 'exists' && fields[name].isName === true) return 'This name is already in use.';
    return errorAt(failure, fields[name].pointer ?? `/${String(name)}`);
  };
  const errorOf = (name: keyof Values): string | null =>
    invalid[name] ?? (submitted !== undefined && valuesOf(submitted)[name] === values[name] ? refusalOf(name) : null);
  const errorOfForm = (): FormError | null => {
    const labels = namesOf(fields).flatMap((name) => (errorOf(name) === null ? [] : fields[name].label));
    if (labels.length > 0) return { title: `Not saved. Check: ${labels.join(', ')}` };
    if (outcome === 'deleted') return { title: 'Not saved: somebody else has deleted it', body: 'Copy what you still need, then cancel.' };
    return namesOf(fields).some((name) => refusalOf(name) !== null) ? null : writeFailure(failure);
  };
  const set: Form<Values>['set'] = (name, value) => update((current) => edit(current, name, value));
  const changes = draft.theirs.map((name) => ({
    label: fields[name].label,
    text: fields[name].isWriteOnly === true ? null : (fields[name].text ?? defaultText)(draft.base.values[name]),
    choose: draft.contested.includes(name) ? (side: 'mine' | 'theirs') => update((current) => resolve(current, name, side)) : undefined,
  }));
  return {
    values,
    set,
    errorOf,
    field: (name) => ({
      label: fields[name].label,
      value: values[name] as string,
      error: errorOf(name),
      onChange: ({ target }) => set(name, target.value as Values[typeof name]),
    }),
    failure,
    state: {
      pending: isPending,
      error: errorOfForm(),
      conflict: changes.length === 0 ? null : { changes },
      onSubmit: () => {
        if (isPending || draft.contested.length > 0) return;
        update((current) => ({ ...current, theirs: [] }));
        mutation.mutate({ ...draft, theirs: [] });
      },
    },
  };
}

function valuesOf<Values>({ base, edits }: Draft<Values>): Values {
  return { ...base.values, ...edits };
}

function defaultText(value: unknown): string {
  if (typeof value === 'boolean') return value ? 'On' : 'Off';
  return Array.isArray(value) ? value.join(', ') : String(value);
}
