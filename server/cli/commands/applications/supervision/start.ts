/** Finds the values with which a program starts. */
import { explain } from '../../../exit.ts';
import { type DesiredState, type Plan, failureOf } from './desired.ts';
import type { OpenSettings } from '../subscription/open-settings.ts';

/** Returns the last known good values; null if there are none, or they no longer fit the templates and options. */
export async function lastKnownGood(source: OpenSettings, plan: Plan, shouldValidate: boolean): Promise<DesiredState | null> {
  return source.lastKnownGood === null ? null : plan.prepare(source.lastKnownGood, shouldValidate).catch(() => null);
}

/** Returns the published values, or `knownGood` if they are unusable. @throws UnusableError if `knownGood` is null then */
export async function firstDesired(
  source: OpenSettings,
  plan: Plan,
  knownGood: DesiredState | null,
  onNotice: (text: string) => void,
): Promise<DesiredState> {
  try {
    return await plan.prepare(source.first);
  } catch (error) {
    if (knownGood === null) throw error;
    onNotice(`using the last known good values, because the published ones are unusable: ${explain(error)}`);
    const failure = failureOf(error);
    source.reportRejection(source.first, failure);
    return { ...knownGood, replaces: failure };
  }
}
