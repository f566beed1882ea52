/** Texts of staged rollouts. */
const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

export const rolloutsText = {
  title: 'Rollout',
  start: 'Roll out gradually',
  notStarted: 'The rollout has not started',
  audience: (instances: number, others: number) =>
    `${counted(instances, 'instance')} can take part in a rollout. ${counted(others, 'other reader')} would get the change at its end.`,
  plan: (stages: readonly number[], bake: string) => `Stages: ${stages.join('%, ')}%. Bake time per stage: ${bake}.`,
  required: 'A policy requires a rollout for this namespace.',
  afterApproval: 'It starts once the request is approved.',
  inProgress: (number: number) => `A new value is being rolled out in request #${number}`,
  savingEnds: 'Saving rolls that rollout back.',
  stagesField: 'Stages, in percent',
  bakeField: 'Bake time per stage, or "manual"',
  stage: (number: number, percent: number) => `Stage ${number} · ${percent}%`,
  accepted: (accepted: number, selected: number) => `${accepted} of ${selected} accepted`,
  selected: (count: number) => counted(count, 'instance'),
  skipped: 'Skipped',
  notReached: 'Not reached',
  remaining: (ms: number) => (ms > 90_000 ? `${Math.ceil(ms / 60_000)} min left` : `${Math.ceil(ms / 1000)} s left`),
  instances: 'Instances',
  origin: (caller: string, stage: number) => `${caller} · stage ${stage}`,
  more: (count: number) => `and ${count} more`,
  actions: { pause: 'Pause', resume: 'Resume', advance: 'Advance', rollback: 'Roll back' },
  emergencyLead: 'A policy requires the full bake time. Ending it early is recorded in the audit log.',
  states: { running: 'Rolling out', paused: 'Rollout paused', published: 'Rolled out', 'rolled-back': 'Rolled back' },
  statuses: {
    selected: 'Selected',
    silent: 'Silent',
    applying: 'Applying',
    accepted: 'Accepted',
    rejected: 'Rejected',
    unaffected: 'Unaffected',
    left: 'Shut down',
  },
  reasons: { invalid: 'invalid value', exited: 'exited', 'command-failed': 'command failed', unhealthy: 'unhealthy' },
} as const;
