/** The options by which a writing command starts a rollout, and the `rollout` commands. */
import { type Command, Option } from 'commander';
import type { Register } from '../../declaration.ts';
import { confirmOption } from '../../shared-options.ts';

function planOptions(): readonly Option[] {
  return [
    new Option('--stages <percentages>', 'stages of the rollout; by default those of the policy, or 1,10,50,100'),
    new Option('--bake <duration>', 'how long each stage runs, or "manual"; by default as in the policy, or 2m'),
    new Option('--health-url <url>', 'roll back if this URL fails three times in a row'),
    new Option('--detach', 'do not wait for the end of the rollout'),
  ];
}

/** Each of them implies `--rollout`, so that forgetting it cannot send a value to all instances. */
export function rolloutOptions(): readonly Option[] {
  return [new Option('--rollout', 'roll the change out in stages and wait; exit code 7 if it is rolled back'), ...planOptions()].map(
    (option) => option.implies({ rollout: true }).conflicts(['emergency', 'propose']),
  );
}

export function addRolloutCommands(command: Register, program: Command): void {
  const rollout = program.command('rollout').description('start, watch and control staged rollouts');
  const load = async () => import('./rollouts.ts');
  command(
    'start <namespace> [number]',
    'roll out a change request once it is approved, by default the only open one',
    async () => (await load()).start,
    [...planOptions(), ['--iteration <n>', 'the iteration that you have read; needed once the request was edited'], confirmOption()],
    rollout,
  );
  command(
    'status <namespace> [number]',
    'show a rollout and its instances, by default the latest one',
    async () => (await load()).status,
    [['--watch', 'wait for its end; exit code 7 if it is rolled back']],
    rollout,
  );
  const emergency = ['--emergency <reason>', 'also if a policy requires the bake time; for administrators'] as const;
  for (const [action, description] of [
    ['pause', 'select no more instances; a failure still rolls back'],
    ['resume', 'repeat the current stage and continue'],
    ['advance', 'end the bake time of the current stage'],
    ['rollback', 'return all instances to the published values'],
  ] as const)
    command(
      `${action} <namespace> [number]`,
      description,
      async () => (await load()).control(action),
      action === 'advance' ? [emergency] : [],
      rollout,
    );
}
