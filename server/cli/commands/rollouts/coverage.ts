/** Reports before and after a rollout which readers it protects. */
import {
  NEW_NAMESPACE_TEXT,
  type UndoFacts,
  gapLines,
  obstacleLines,
  planEffect,
  serviceLines,
} from '../../../../lib/changes/rollout-text.ts';
import { countOf } from '../../../../lib/kernel/count-of.ts';
import { isConfmanError } from '../../../../lib/client/errors.ts';
import { completePlan } from '../../../../lib/contract/rollouts.ts';
import type { RolloutPreview } from '../../../../lib/contract/schemas/rollouts.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { printable } from '../../text-table.ts';
import { planOf } from './plan.ts';

export const UNKNOWN_COVERAGE = 'the readers could not be counted, so it is unknown which of them are not covered';

/** Fetches the preview of a rollout. Null if the request fails, which is no reason to fail the rollout. */
export async function previewOf({ client, write }: Connection, namespace: string): Promise<RolloutPreview | null> {
  try {
    return (await client.changeRequests.previewRollout(namespace, write)).data;
  } catch (error) {
    if (isConfmanError(error) && error.code !== 'aborted') return null;
    throw error;
  }
}

/** @param planLines what a plan does with the instances */
export function coverageLines(preview: RolloutPreview, planLines: readonly string[] = []): readonly string[] {
  if (preview.isNew === true) return [NEW_NAMESPACE_TEXT];
  return [...serviceLines(preview).map((line) => `  ${line}`), ...planLines, ...gapLines(preview)];
}

export function linesText(lines: readonly string[]): string {
  return lines.map((line) => `${printable(line)}\n`).join('');
}

/** Writes to standard error, so that standard output has only the course of the rollout. */
export async function printCoverage(
  run: Run,
  connection: Connection,
  namespace: string,
  { isUndo, skipsBake }: UndoFacts = {},
): Promise<void> {
  const { io } = run;
  const preview = await previewOf(connection, namespace);
  if (preview === null) return io.stderr.write(linesText([UNKNOWN_COVERAGE]));
  const title = `${namespace}: ${countOf(preview.instances, 'instance')} can take part`;
  const plan = completePlan(planOf(run), preview.plan);
  const planLines = preview.instances === 0 && isUndo !== true ? [] : [planEffect(plan, { ...preview, isUndo, skipsBake })];
  return io.stderr.write(linesText([title, ...coverageLines(preview, planLines), ...obstacleLines(preview)]));
}
