import type { Option } from 'commander';
import { confirmOption, iterationOption, optionSet, repeatedOption, ROLLOUT_OPTIONS, waitOption } from '../../shared-options.ts';
import type { Declaration } from '../../declaration.ts';

const planOptions = [
  ['--stages <percentages>', 'stages of the rollout; by default those of the policy, or 1,10,50,100'],
  ['--bake <duration>', 'how long each stage runs, or "manual"; by default as in the policy, or 2m'],
  ['--max-unavailable <count>', 'instances of a service that switch at once, such as 2; by default as in the policy, or 25%'],
  ['--accept-timeout <duration>', 'time that an instance has to accept; by default as in the policy, or 5m'],
  ['--max-silent <percentage>', 'selected instances that may stop reporting; by default as in the policy, or 5%'],
  ['--min-instances <count>', 'refuse to start with fewer instances'],
  ['--require-health-check', 'refuse to start if an instance has no health check'],
  ['--health-url <url>', 'roll back if this URL fails three times in a row'],
  ['--detach', 'do not wait for the end of the rollout'],
] as const;

/**
 * The options by which a writing command starts a rollout. Each of them implies `--rollout`, so that forgetting it cannot send a value to
 * all instances.
 */
export const rolloutOptions: readonly Option[] = [
  ...optionSet('Publishing options', [['--rollout', 'roll the change out in stages and wait; exit code 7 if it is rolled back']]),
  ...optionSet(ROLLOUT_OPTIONS, planOptions),
].map((option) => option.implies({ rollout: true }).conflicts(['emergency', 'propose']));

export const rolloutCommands: readonly Declaration[] = [
  {
    usage: 'rollout',
    description: 'start, watch and control staged rollouts',
    section: 'Rollouts',
    commands: [
      {
        usage: 'start <namespace> [number]',
        description: 'roll out a change request once it is approved, by default the only open one',
        kind: 'write',
        options: [
          ...optionSet(ROLLOUT_OPTIONS, planOptions),
          waitOption('wait at most this long; exit code 9 if it is not finished').conflicts('detach'),
          iterationOption,
          confirmOption,
        ],
        examples: ['rollout start shop/prod 1', 'rollout start shop/prod 1 --stages 10,100 --bake 5m'],
        load: async () => (await import('./rollouts.ts')).start,
      },
      {
        usage: 'status <namespace> [number]',
        description:
          'show a rollout and its instances, by default the latest one, and those that wait; for a service, in each of its namespaces; for "/", all rollouts and stops',
        kind: 'read',
        options: [
          ['--watch', 'wait for the end of the one that runs or waits; exit code 7 if it is rolled back'],
          waitOption('like --watch, for at most this long; exit code 9 if it is not finished').implies({ watch: true }),
        ],
        examples: ['rollout status shop/prod', 'rollout status shop/prod --watch', 'rollout status shop', 'rollout status /'],
        load: async () => (await import('./status.ts')).status,
      },
      {
        usage: 'pause <namespace> [number]',
        description: 'select no more instances; a failure still rolls back',
        kind: 'write',
        examples: ['rollout pause shop/prod 1', 'rollout pause shop/prod'],
        load: async () => (await import('./rollouts.ts')).control('pause'),
      },
      {
        usage: 'resume <namespace> [number]',
        description: 'repeat the current stage and continue',
        kind: 'write',
        examples: ['rollout resume shop/prod 1', 'rollout resume shop/prod'],
        load: async () => (await import('./rollouts.ts')).control('resume'),
      },
      {
        usage: 'advance <namespace> [number]',
        description: 'end the bake time of the current stage, or its wait for metrics',
        kind: 'write',
        options: [['--emergency <reason>', 'also if a policy requires them; for administrators']],
        examples: ['rollout advance shop/prod 1', 'rollout advance shop/prod'],
        load: async () => (await import('./rollouts.ts')).control('advance'),
      },
      {
        usage: 'publish <namespace> [number]',
        description: 'skip the remaining stages and publish now, unless a policy requires the rollout',
        kind: 'write',
        examples: ['rollout publish shop/prod 1', 'rollout publish shop/prod'],
        load: async () => (await import('./rollouts.ts')).control('publish'),
      },
      {
        usage: 'rollback <namespace> [number]',
        description:
          'return all instances to the published values, healthy ones in batches; cancel a rollout that waits; for a service, its only rollout',
        kind: 'write',
        options: [
          [
            '--immediate',
            'return instances at once instead of in batches, even if the rollback has begun; an instance still waits if it would also get a direct write that is paced',
          ],
        ],
        examples: ['rollout rollback shop/prod 1', 'rollout rollback shop/prod --immediate'],
        load: async () => (await import('./rollouts.ts')).control('rollback'),
      },
      {
        usage: 'lift <namespace> <change-or-key>',
        description:
          'let apply change a stopped key, or the keys of a change, in a namespace or a whole service; "rollout status" lists the stops',
        kind: 'write',
        options: [repeatedOption('--only <key>', 'lift only the stop of this key of the change; may be given several times')],
        examples: ['rollout lift shop 2:39', 'rollout lift shop/prod 2:39 --only banner', 'rollout lift shop/prod db/pool'],
        load: async () => (await import('./stops.ts')).lift,
      },
    ],
  },
  {
    usage: 'clients <namespace> [key]',
    description: 'list the programs that follow a namespace, and those that wait or run on last known good values',
    section: 'Rollouts',
    kind: 'read',
    examples: ['clients shop/prod', 'clients shop/prod db/pool'],
    load: async () => (await import('./restarts.ts')).clients,
  },
];
