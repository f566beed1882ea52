/** Puts the dry run of a policy into the words of Settings. */
import { findingLine } from '../../lib/contract/policy-findings.ts';
import { exposedText, unmatchedText } from '../../lib/contract/policy-text.ts';
import { linkChangeText } from '../../lib/contract/reach-text.ts';
import type { PolicyChange, PolicyFinding } from '../../lib/contract/schemas/policies.ts';
import { truncateList } from '../../lib/kernel/truncate.ts';
import { pluralize } from '../ui/format.ts';
import { FIELDS } from './policy-fields.ts';
import { pathText } from './rules.ts';
import type { EditedPolicy } from './use-policy-drafts.ts';

export interface ShownFinding {
  readonly text: string;
  /** What the user confirms with it. Counts and readings are no part of that, because they differ between two checks. */
  readonly ids: readonly string[];
}

type Edited = Pick<EditedPolicy, 'path' | 'policy' | 'stored'>;
type Line = Pick<PolicyFinding, 'text' | 'subjects'>;

function textOf(finding: PolicyFinding, path: string): string {
  const { code, text, advice, field = '', pattern = '', entries } = finding;
  if (code === 'pattern-unmatched') return findingLine({ text: unmatchedText(field, pattern, entries?.complete === true, 'key'), advice });
  if (code === 'values-exposed' && entries !== undefined) return exposedText(entries, entries.complete, 'key');
  if (code === 'approver-shortage') return `In ${pathText(path)}, ${text}`;
  if (code === 'path-exempted' && advice !== undefined)
    return `Weaker: ${text}; “${FIELDS.unreviewed.label}” exempts a path from approval alone`;
  // Sharing and unlinking are what the user has asked for in so many words.
  return `${finding.weakens && code !== 'shared' && code !== 'unlinked' ? 'Weaker: ' : ''}${findingLine(finding)}`;
}

function serverLines(path: string, { findings }: PolicyChange): readonly Line[] {
  return findings
    .toSorted((a, b) => Number(b.weakens) - Number(a.weakens))
    .map((one) => ({ text: textOf(one, path), subjects: one.subjects?.map((subject) => `${one.code} ${subject}`) }));
}

function approverLines({ path, policy, stored }: Edited, { approvers, findings }: PolicyChange): readonly Line[] {
  if (approvers === undefined || JSON.stringify(policy.review) === JSON.stringify(stored.review)) return [];
  if (findings.some(({ code }) => code === 'approver-shortage')) return [];
  const text = `${pluralize(approvers, 'user', 'users')} could approve in ${pathText(path)}. The author of a request does not count`;
  return [{ text, subjects: ['approvers'] }];
}

function mismatchLines({ mismatches }: PolicyChange): readonly Line[] {
  if (mismatches === undefined || (mismatches.count === 0 && mismatches.complete)) return [];
  const count = `${mismatches.complete ? '' : 'At least '}${pluralize(mismatches.count, 'stored value does', 'stored values do')}`;
  return [
    { text: `${count} not match. Such values stay readable, but their next write must match`, subjects: ['mismatches'] },
    ...mismatches.items.map(({ namespace, key, errors }) => ({
      text: `${namespace} ${key}: ${errors.map(({ valuePointer, detail }) => `${valuePointer} ${detail}`.trim()).join('; ')}`,
    })),
  ];
}

function valueLines(path: string, { links }: PolicyChange): readonly Line[] {
  if (links === undefined || links.count === 0) return [];
  const { count, emergency, changes } = links;
  const heading = `${pluralize(count, 'value changes', 'values change')} in ${path}${emergency ? ', without review' : ''}:`;
  return [heading, ...truncateList(changes.map(linkChangeText), changes.length, count)].map((text) => ({ text }));
}

export function shownFindings(edited: Edited, change: PolicyChange): readonly ShownFinding[] {
  const { path } = edited;
  const lines = [...serverLines(path, change), ...approverLines(edited, change), ...mismatchLines(change), ...valueLines(path, change)];
  return lines.map(({ text, subjects = [text] }) => ({ text, ids: subjects.map((subject) => `${path} ${subject}`) }));
}
