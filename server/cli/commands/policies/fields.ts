/** The fields of a policy, for the help and for errors. Loading the schema would slow every command, so a test compares the two. */

/** Each field with an example of its value, and its meaning. */
export const POLICY_FIELDS: readonly (readonly [name: string, example: string, meaning: string])[] = [
  ['label', 'production', 'short name of the environment'],
  ['colour', 'red', 'colour of the label'],
  ['labels', '@labels.json', 'labels for the namespaces below, by pattern'],
  ['protected', 'true', 'mass deletions have to be confirmed'],
  ['except', 'shop/dev', 'paths below without protection, schemas, review and rollouts'],
  ['own', 'db/url', 'keys that differ between environments on purpose'],
  ['secret', 'db/url,pin', 'keys whose values are masked'],
  ['restricted', 'db/password', 'keys whose values need the reveal permission'],
  ['schemas', '@schemas.json', 'JSON Schemas for the values of matching keys'],
  ['required', 'db/url', 'keys that cannot be deleted'],
  ['review.approvals', '1', 'require review, with this many approvals'],
  ['review.approvers', 'leads', 'access rules whose users may approve'],
  ['review.trustedProposers', 'ci', 'API keys and workloads that need no extra approval'],
  ['review.except', 'shop/dev', 'paths below that need no review'],
  ['rollout.required', 'true', 'entries change only through a rollout'],
  ['rollout.stages', '10,100', 'percentages of the instances'],
  ['rollout.bake', '5m', 'how long each stage runs, or manual'],
  ['rollout.timeout', '5m', 'time that an instance has to accept'],
  ['rollout.maxSilent', '5', 'percentage of the instances that may stop reporting'],
  ['rollout.healthUrl', 'https://shop/ok', 'roll back if this URL fails'],
  ['rollout.metrics', '@metrics.json', 'queries that every stage has to pass'],
  ['rollout.maxUnavailable', '25%', 'instances of a service that switch at once'],
  ['rollout.minInstances', '2', 'refuse to start with fewer instances'],
  ['rollout.requireHealthCheck', 'true', 'every instance needs a health check'],
  ['rollout.paceWrites', 'true', 'maxUnavailable also limits restarts after direct writes'],
  ['emergency', 'false', 'not even administrators publish without approvals'],
  ['inherits', 'shared/prod', 'namespaces whose values this one inherits'],
  ['sharedWith', 'shop/prod', 'namespaces that may inherit from this one'],
];

export function fieldsText(): string {
  const width = Math.max(...POLICY_FIELDS.map(([name, example]) => `${name}=${example}`.length));
  const lines = POLICY_FIELDS.map(([name, example, meaning]) => `  ${`${name}=${example}`.padEnd(width)}  ${meaning}`);
  return ['Fields, with examples of values:', ...lines].join('\n');
}

/** Returns lines that say what would be right in place of a refused field, such as `review` or `rollout.stages.0`. */
export function fieldAdvice(refused: string): readonly string[] {
  const field = POLICY_FIELDS.find(([name]) => `${refused}.`.startsWith(`${name}.`));
  if (field !== undefined) return [`for example, ${field[0]}=${field[1]}: ${field[2]}`];
  const [group = ''] = refused.split('.');
  const members = POLICY_FIELDS.filter(([name]) => name.startsWith(`${group}.`));
  const [first] = members;
  if (first !== undefined) return [`the fields of ${group} are ${members.map(([name]) => name).join(', ')}`, ...fieldAdvice(first[0])];
  const names = new Set(POLICY_FIELDS.map(([name]) => name.replace(/\..*/, '.*')));
  const nested = POLICY_FIELDS.find(([name]) => name.toLowerCase().endsWith(`.${group.toLowerCase()}`));
  return [`the fields are ${[...names].join(', ')}`, ...fieldAdvice(nested?.[0] ?? 'review.approvals')];
}
