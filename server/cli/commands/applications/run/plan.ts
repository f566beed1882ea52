/** Turns settings into the variables and files of the program. */
import { flagOption, listOption, textOption } from '../../../arguments.ts';
import { UsageError } from '../../../exit.ts';
import { childEnvironment, commandRunner } from '../render/run-command.ts';
import { type Target, changedFiles, renderTargets } from '../render/target.ts';
import { validatorOf } from '../render/validate.ts';
import { type DesiredState, type Plan, withFailureSource, filesText, variablesOfDesired } from '../supervision/desired.ts';
import { type EnvironmentOptions, variablesOf } from './environment.ts';
import { checkSize } from './program.ts';
import type { Run } from '../../../declaration.ts';

export interface PlanOptions {
  readonly command: readonly string[];
  readonly targets: readonly Target[];
  readonly reloads: boolean;
  readonly ended: AbortSignal;
  readonly onNotice: (text: string) => void;
}

/**
 * Maximum number of keys of a candidate whose effect on the files is tested by rendering. Of more, it is enough that a template reads them.
 */
const testedKeysMax = 50;

export function planOf(run: Run, { command, targets, reloads, ended, onNotice }: PlanOptions): Plan {
  const base = childEnvironment(run);
  const options = environmentOptions(run);
  const validate = validatorOf(
    run,
    targets,
    commandRunner(run, () => ended, 'stderr'),
  );
  let lastWarnings: readonly string[] = [];
  return {
    prepare: async (settings, shouldValidate = true) => {
      const { variables, sources, warnings, errors } = variablesOf(settings, options, base);
      withFailureSource('variables', () => {
        if (errors.length > 0) throw new Error(errors.join('\n'));
        checkSize({ command, env: { ...base, ...variables } });
      });
      if (shouldValidate) {
        for (const warning of warnings) if (!lastWarnings.includes(warning)) onNotice(warning);
        lastWarnings = warnings;
      }
      const rendered = withFailureSource('template', () => renderTargets(targets, settings));
      if (shouldValidate) await validate(changedFiles(rendered.files));
      const keys = options.only.length === 0 ? ['*'] : [...options.only, ...options.map.values(), ...rendered.keys];
      return { environment: JSON.stringify(variables), files: filesText(rendered), sources, rendered, settings, keys };
    },
    output: (settings) => {
      const { variables, errors } = variablesOf(settings, options, base);
      return [variables, errors, filesText(renderTargets(targets, settings))];
    },
    needsStart: (candidate, published) => {
      if (!reloads) return true;
      const keys = changedKeys(published, candidate);
      const isRead = templateReadTest(candidate);
      return keys.some((key) => !isRead(key) || (keys.length <= testedKeysMax && !changesFiles(targets, candidate, key)));
    },
  };
}

/** Returns the keys whose variables differ. */
export function changedKeys(before: DesiredState, after: DesiredState): readonly string[] {
  if (before.environment === after.environment) return [];
  const [old, current] = [variablesOfDesired(before), variablesOfDesired(after)];
  return [...new Set([...before.sources, ...after.sources].filter(([name]) => old[name] !== current[name]).map(([, key]) => key))];
}

/** Returns a test of whether a template has read a key. */
export function templateReadTest({ rendered }: DesiredState): (key: string) => boolean {
  const keys = new Set(rendered.keys);
  return (key) => keys.has('*') || keys.has(key);
}

/** Whether the files would differ without the candidate's value for one key. A template may list all entries, and use only some. */
function changesFiles(targets: readonly Target[], candidate: DesiredState, key: string): boolean {
  const revertedSettings = candidate.settings.map((snapshot) => {
    if (snapshot.rollout === undefined) return snapshot;
    const entries = new Map(snapshot.entries);
    const entry = snapshot.rollout.published.entries.get(key);
    if (entry === undefined) entries.delete(key);
    else entries.set(key, entry);
    return { ...snapshot, entries };
  });
  try {
    return filesText(renderTargets(targets, revertedSettings)) !== candidate.files;
  } catch {
    return true;
  }
}

function environmentOptions(run: Run): EnvironmentOptions {
  const prefix = textOption(run, 'envPrefix') ?? '';
  if (!/^(?:[A-Za-z_]\w*)?$/.test(prefix))
    throw new UsageError('--env-prefix is the start of a variable: letters, digits and "_", no digit in front');
  const map = listOption(run, 'map').map((text) => {
    const match = /^([A-Za-z_]\w*)=(.+)$/s.exec(text);
    if (match === null) throw new UsageError('--map is given as NAME=KEY');
    return [match[1] ?? '', match[2] ?? ''] as const;
  });
  return {
    prefix,
    only: listOption(run, 'only'),
    map: new Map(map),
    keep: flagOption(run, 'keepEnv'),
    keepCase: flagOption(run, 'keepCase'),
    allow: listOption(run, 'allow'),
  };
}
