import { diff3MergeRegions } from 'node-diff3';

/**
 * Part of a merged text: either text without a conflict, or a place that both sides have changed differently. Texts include their line
 * ends.
 */
export type MergePart =
  | { readonly kind: 'decided'; readonly text: string }
  | { readonly kind: 'conflict'; readonly base: string; readonly theirs: string; readonly mine: string };

export type ConflictPart = Extract<MergePart, { kind: 'conflict' }>;

export type MergeChoice = 'theirs' | 'mine' | 'both';

/** Number of lines above which texts are not compared, because it would take too long. The whole difference is then a single conflict. */
const LINES_MAX = 20_000;

/**
 * Merges two changes of the same text line by line. A change that only one side has made is taken, and so is one that both have made
 * equally. If changes overlap or touch, somebody has to choose.
 *
 * If the other side has changed nothing, the parts joined with the choice `mine` are exactly `mine`.
 */
export function mergeTexts(base: string, theirs: string, mine: string): readonly MergePart[] {
  if (theirs === mine) return decidedParts(mine);
  if (theirs === base) return decidedParts(mine);
  if (mine === base) return decidedParts(theirs);
  const [baseLines, theirLines, myLines] = [linesOf(base), linesOf(theirs), linesOf(mine)];
  if (Math.max(baseLines.length, theirLines.length, myLines.length) > LINES_MAX) return [{ kind: 'conflict', base, theirs, mine }];
  const parts: MergePart[] = [];
  const appendDecided = (lines: readonly string[]): void => {
    const text = lines.join('');
    if (text === '') return;
    const last = parts.at(-1);
    if (last?.kind === 'decided') parts[parts.length - 1] = { kind: 'decided', text: last.text + text };
    else parts.push({ kind: 'decided', text });
  };
  for (const region of diff3MergeRegions(myLines, baseLines, theirLines)) {
    if (region.stable) {
      appendDecided(region.bufferContent);
      continue;
    }
    const [mineText, baseText, theirText] = [region.aContent.join(''), region.oContent.join(''), region.bContent.join('')];
    if (mineText === theirText) appendDecided(region.aContent);
    else parts.push({ kind: 'conflict', base: baseText, theirs: theirText, mine: mineText });
  }
  return parts;
}

function decidedParts(text: string): readonly MergePart[] {
  return text === '' ? [] : [{ kind: 'decided', text }];
}

export function conflictsOf(parts: readonly MergePart[]): readonly ConflictPart[] {
  return parts.filter((part) => part.kind === 'conflict');
}

/**
 * Returns the merged text.
 *
 * @param choices by the number of the conflict, from 0; mine is used where no choice is made yet
 */
export function mergedText(parts: readonly MergePart[], choices: readonly (MergeChoice | null)[]): string {
  let conflict = -1;
  return parts
    .map((part) => {
      if (part.kind === 'decided') return part.text;
      conflict += 1;
      return chosenText(part, choices[conflict] ?? 'mine');
    })
    .join('');
}

function chosenText({ theirs, mine }: ConflictPart, choice: MergeChoice): string {
  if (choice === 'theirs') return theirs;
  if (choice === 'mine') return mine;
  const gap = theirs === '' || mine === '' || theirs.endsWith('\n') ? '' : '\n';
  return `${theirs}${gap}${mine}`;
}

/** Splits a text into lines. Lines include their ends, so that joining them gives the same text. */
function linesOf(text: string): string[] {
  return text.match(/[^\n]*\n|[^\n]+$/g) ?? [];
}
