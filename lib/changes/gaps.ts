/** Reads what was not tested before a publication. */
import type { RequestSummary } from '../contract/schemas/change-requests.ts';

/** Nodes of 0.10.0 send the gaps only with the rollout. */
export function gapsOf(request: Pick<RequestSummary, 'gaps' | 'rollout'> | undefined): readonly string[] | undefined {
  return request?.gaps ?? request?.rollout?.gaps;
}

/** The gap "not tested, because…", which means that no instance has tried the values. */
export function notTestedGap(gaps: readonly string[] = []): string | undefined {
  return gaps.find((gap) => gap.startsWith('not tested, because'));
}

export function gapsText(namespace: string, gaps: readonly string[]): string {
  const notTested = notTestedGap(gaps);
  return notTested === undefined
    ? `The rollout in ${namespace} was published with gaps: ${gaps.join('; ')}`
    : `The change in ${namespace} was ${notTested}`;
}
