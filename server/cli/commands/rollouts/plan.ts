/** Reads the plan of a rollout from the options. */
import { RolloutPlan } from '../../../../lib/contract/schemas/rollouts.ts';
import { flagOption, textOption } from '../../arguments.ts';
import type { Run } from '../../declaration.ts';
import { UsageError } from '../../exit.ts';

/** Errors of the fields whose flag has another name. */
const ERRORS: Readonly<Record<string, string>> = {
  healthUrl: '--health-url is an http or https URL',
  timeout: '--accept-timeout is a duration from 1s to 1h, such as 5m',
  maxSilent: '--max-silent is a whole percentage from 0 to 25',
  maxUnavailable: '--max-unavailable is a number of instances from 1 to 10000, or a percentage from 1% to 100%',
  minInstances: '--min-instances is a number from 1 to 10000',
};

/** Converts digits to a number. Any other text is left for the schema to validate. */
function numberOrText(text: string | undefined): number | string | undefined {
  return text !== undefined && /^\d+$/.test(text) ? Number(text) : text;
}

/** Has only the fields that were given, so that the policy supplies the others. */
export function planOf(run: Run): RolloutPlan {
  const { data, error } = RolloutPlan.safeParse({
    stages: textOption(run, 'stages')
      ?.split(',')
      .map((text) => Number(text.replace(/%$/, ''))),
    bake: textOption(run, 'bake'),
    timeout: textOption(run, 'acceptTimeout'),
    maxSilent: numberOrText(textOption(run, 'maxSilent')?.replace(/%$/, '')),
    healthUrl: textOption(run, 'healthUrl'),
    maxUnavailable: numberOrText(textOption(run, 'maxUnavailable')),
    minInstances: numberOrText(textOption(run, 'minInstances')),
    requireHealthCheck: flagOption(run, 'requireHealthCheck') || undefined,
  });
  if (error === undefined) return data;
  const [issue] = error.issues;
  throw new UsageError(ERRORS[String(issue?.path[0])] ?? `--${issue?.message}`);
}
