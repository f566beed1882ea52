/** Formats what the server reports about a change of a policy. */
import { matchLines } from '../../../../lib/contract/policy-text.ts';
import { linkChangeText } from '../../../../lib/contract/reach-text.ts';
import type { PolicyChange } from '../../../../lib/contract/schemas/policies.ts';
import { truncateList } from '../../../../lib/kernel/truncate.ts';
import { nodeText } from '../../hints.ts';
import { printable } from '../../text-table.ts';
import { stringify } from '../../yaml.ts';

const indent = (lines: readonly string[]): string => lines.map((line) => `  ${line}\n`).join('');

const effectLines = ({ weaker, links }: PolicyChange): readonly string[] => [
  ...weaker,
  ...((links?.count ?? 0) === 0 ? [] : linkLines(links)),
];

/** Lists what gets weaker. Warnings have their own heading, because some are about rules that get stricter. */
export const effectText = ({ warnings = [], ...change }: PolicyChange): string =>
  indent(effectLines(change)) + (warnings.length === 0 ? '' : `warnings:\n${indent(warnings)}`);

/** Formats a change, followed by whatever else the server reports, such as what gets weaker, except for what `shown` has said before. */
export function changeText(
  { path, revision, dryRun, version, matches, mismatches, links, unlinked, commands, findings: _findings, ...report }: PolicyChange,
  verb: string,
  coverageLine: string = '',
  shown: PolicyChange | null = null,
): string {
  const shownLines = new Set<unknown>(shown === null ? [] : [...effectLines(shown), ...(shown.warnings ?? [])]);
  const neededFlags = [links, unlinked].flatMap((one) => [
    ...(one?.protected === true ? [`--confirm ${path}`] : []),
    ...(one?.emergency === true ? ['--emergency REASON'] : []),
  ]);
  const details = Object.entries<unknown>({
    matches: matchLines(matches),
    links: linkLines(links),
    ...report,
    ...(report.warnings && { warnings: report.warnings.map((warning) => nodeText(warning, commands)) }),
    needs: dryRun ? [...new Set(neededFlags)] : null,
    mismatches: mismatchLines(mismatches),
  })
    .map(([name, value]) => [name, Array.isArray(value) ? value.filter((line) => !shownLines.has(line)) : value] as const)
    .filter(([, value]) => value !== null && JSON.stringify(value) !== '[]');
  const result = dryRun ? `would be ${verb}` : `${verb}, revision ${revision}, version ${version}`;
  const sections = details.map(([name, value]) =>
    Array.isArray(value) ? `${name}:\n${value.map((line) => `  - ${String(line)}\n`).join('')}` : stringify({ [name]: value }),
  );
  return `policy of ${path || '/'}: ${result}\n${coverageLine}${sections.join('')}`;
}

function linkLines(links: PolicyChange['links']): readonly string[] {
  if (links === undefined) return [];
  const { count, emergency, changes } = links;
  if (count === 0) return ['no resolved value changes'];
  const emergencySuffix = emergency ? ' without review, as an emergency' : '';
  return [`resolved values change${emergencySuffix}:`, ...truncateList(changes.map(linkChangeText), changes.length, count)].map(printable);
}

function mismatchLines(mismatches: PolicyChange['mismatches']): readonly string[] {
  if (mismatches === undefined) return [];
  const { items, count, complete, checked, skipped = 0 } = mismatches;
  const lines = items.map(
    ({ namespace, key, errors }) =>
      `${namespace} ${key} - ${errors.map(({ valuePointer, detail }) => `${valuePointer} ${detail}`.trim()).join('; ')}`,
  );
  return [
    ...(count === 0
      ? []
      : [`${count} stored ${count === 1 ? 'entry does' : 'entries do'} not match; reads work, but the next write has to match`]),
    ...truncateList(lines, lines.length, count),
    ...(skipped === 0 ? [] : [`restricted values that were not validated: ${skipped}`]),
    ...(complete ? [] : [`the scan stopped after ${checked} entries`]),
  ];
}
