import { confirmOption, dryRunOption, messageOption, yesOption } from '../../shared-options.ts';
import { fieldsText } from './fields.ts';
import type { Declaration } from '../../declaration.ts';

const emergencyOption = ['--emergency <reason>', 'change inherits although that alters values without review'] as const;
const unlinkOption = ['--unlink', 'take the values away from consumers with which the namespace is no longer shared'] as const;

export const policyCommands: readonly Declaration[] = [
  {
    usage: 'policy',
    description: 'manage policies: protection, secret keys, schemas, review and rollouts',
    section: 'Environments and policies',
    commands: [
      {
        usage: 'list',
        description: 'list all policies',
        isDefault: true,
        kind: 'read',
        examples: ['policy list'],
        load: async () => (await import('./policy.ts')).listPolicies,
      },
      {
        usage: 'get <path>',
        description: 'show the policy of a path and the settings in force there; "/" is the cluster',
        kind: 'read',
        examples: ['policy get shop/prod'],
        load: async () => (await import('./policy.ts')).getPolicy,
      },
      {
        usage: 'set <path> [field=value...]',
        description:
          'change fields of a policy; a value is text, a comma-separated list, JSON or @FILE, and an empty one removes the field',
        kind: 'write',
        options: [
          ['--file <file>', 'replace the whole policy by this JSON or YAML file; "-" reads standard input'],
          dryRunOption,
          messageOption,
          emergencyOption,
          unlinkOption,
          confirmOption,
          ['-y, --yes', 'save even if the change weakens the policy or takes inherited values away, or too few users could approve'],
        ],
        details: fieldsText(),
        examples: [
          'policy set shop/prod protected=true label=production secret=db/url,pin',
          'policy set shop/prod review.approvals=1',
          'policy set shop/prod rollout.required=true rollout.stages=10,100 rollout.bake=5m',
          'policy set shop/prod rollout.paceWrites=true rollout.maxUnavailable=25% rollout.requireHealthCheck=true',
          'policy set shop/prod inherits=shared/prod,shop/base',
          'policy set shop schemas=@schemas.json --dry-run',
          'policy set shop/prod --file policy.yaml',
        ],
        load: async () => (await import('./policy.ts')).setPolicy,
      },
      {
        usage: 'rm <path>',
        description: 'delete the policy of a path',
        kind: 'write',
        options: [dryRunOption, emergencyOption, unlinkOption, confirmOption, yesOption],
        examples: ['policy rm shop/prod --yes'],
        load: async () => (await import('./policy.ts')).deletePolicy,
      },
    ],
  },
  {
    usage: 'check <namespace>',
    description: 'list stored entries that do not match their schemas, and missing required keys',
    section: 'Environments and policies',
    kind: 'read',
    options: [['--subtree', 'the namespaces below it, too; "/" is the whole cluster']],
    examples: ['check shop/prod'],
    load: async () => (await import('./check.ts')).check,
  },
];
