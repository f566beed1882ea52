/** Finds the values with which a program starts. */
import { explain } from '../../../exit.ts';
import { type Desired, type Plan, failureOf } from './desired.ts';
import type { OpenSettings } from '../subscription/open-settings.ts';

/** Returns the last known good values; null if there are none, or they no longer fit the templates and options. */
export async function lastKnownGood(source: OpenSettings, plan: Plan, validates: boolean): Promise<Desired | null> {
  return source.lastKnownGood === null ? null : plan.desire(source.lastKnownGood, validates).catch(() => null);
}

/** Returns the published values, or `good` if they are unusable. @throws UnusableError if `good` is null then */
export async function firstDesired(
  source: OpenSettings,
  plan: Plan,
  good: Desired | null,
  onNotice: (text: string) => void,
): Promise<Desired> {
  try {
    return await plan.desire(source.first);
  } catch (error) {
    if (good === null) throw error;
    onNotice(`using the last known good values, because the published ones are unusable: ${explain(error)}`);
    return { ...good, replaces: failureOf(error) };
  }
}
