'use client';

import { useMemo, useState } from 'react';
import type { Entry, EntryType } from '../../../lib/contract/model.ts';
import type { Draft } from './draft.ts';
import { type ConflictPart, type MergeChoice, conflictsOf, mergeTexts, mergedText } from './merge.ts';

export interface Merge {
  readonly conflicts: readonly ConflictPart[];
  readonly choices: readonly (MergeChoice | null)[];
  /** Number of choices that still have to be made; 0 if the result was edited by hand. */
  readonly open: number;
  readonly result: string;
  readonly byHand: boolean;
  readonly type: EntryType;
  /** Their and my type if both have changed it differently; null otherwise. */
  readonly types: { readonly theirs: EntryType; readonly mine: EntryType } | null;
  readonly choose: (conflict: number, choice: MergeChoice) => void;
  readonly chooseAll: (choice: MergeChoice) => void;
  readonly chooseType: (type: EntryType) => void;
  readonly edit: (result: string) => void;
  /** Discards changes that were made by hand. */
  readonly startAgain: () => void;
}

/** Merges their version with mine, according to the choices made so far. */
export function useMerge(draft: Draft, theirs: Entry): Merge {
  const { base, value: mine, type: myType } = draft;
  const parts = useMemo(() => mergeTexts(base?.value ?? '', theirs.value ?? '', mine), [base, theirs, mine]);
  const conflicts = useMemo(() => conflictsOf(parts), [parts]);
  const [choices, setChoices] = useState<readonly (MergeChoice | null)[]>(() => conflicts.map(() => null));
  const [editedText, setEditedText] = useState<string | null>(null);
  const [chosenType, setChosenType] = useState<EntryType | null>(null);

  const typesDiffer = theirs.type !== myType && theirs.type !== base?.type && myType !== base?.type;
  const mergedType = myType === base?.type ? theirs.type : myType;
  const chosenText = mergedText(parts, choices);
  return {
    conflicts,
    choices,
    open: editedText === null ? choices.filter((choice) => choice === null).length : 0,
    result: editedText ?? chosenText,
    byHand: editedText !== null,
    type: chosenType ?? mergedType,
    types: typesDiffer ? { theirs: theirs.type, mine: myType } : null,
    choose: (conflict, choice) => setChoices(choices.map((before, at) => (at === conflict ? choice : before))),
    chooseAll: (choice) => setChoices(choices.map(() => choice)),
    chooseType: setChosenType,
    edit: (result) => {
      if (result !== (editedText ?? chosenText)) setEditedText(result);
    },
    startAgain: () => setEditedText(null),
  };
}
