import { confirmOption, exitCodeOption, messageOption, yesOption } from '../../shared-options.ts';
import type { Command } from 'commander';
import type { Register } from '../../declaration.ts';
import { proposeOptions } from '../change-requests/commands.ts';

/** Adds the commands that compare and promote environments, and those for policies. */
export function addEnvironmentCommands(command: Register, program: Command): void {
  const dryRun = ['--dry-run', 'only validate, and show what would change'] as const;
  command(
    'diff-env <from> <to> [keys...]',
    'compare two namespaces, such as staging and production',
    async () => (await import('../entries/diff-env.ts')).diffEnv,
    [
      ['--all', 'also show equal entries'],
      exitCodeOption,
      ['--bring', 'the same as the command promote'],
      confirmOption(),
      messageOption,
      yesOption,
      ...proposeOptions(),
    ],
  );
  command(
    'promote <from> <to> [keys...]',
    'copy differences to another namespace atomically; deletions, secrets and environment-specific keys only if they are named',
    async () => (await import('../entries/diff-env.ts')).promote,
    [dryRun, confirmOption(), messageOption, yesOption, ...proposeOptions()],
  );

  const policy = program.command('policy').description('manage policies: protection, secret keys, schemas and review');
  command('list', 'list all policies', async () => (await import('./policy.ts')).listPolicies, [], policy, { isDefault: true });
  command(
    'get <path>',
    'show the policy of a path and the settings in force there; "/" is the cluster',
    async () => (await import('./policy.ts')).getPolicy,
    [],
    policy,
  );
  command(
    'set <path> [field=value...]',
    'change fields of a policy; a value is text, a comma-separated list, JSON or @FILE, and an empty one removes the field',
    async () => (await import('./policy.ts')).setPolicy,
    [
      ['--file <file>', 'replace the whole policy by this JSON or YAML file; "-" reads standard input'],
      dryRun,
      messageOption,
      ['-y, --yes', 'save even if the change weakens the policy, or too few users could approve'],
    ],
    policy,
  );
  command('rm <path>', 'delete the policy of a path', async () => (await import('./policy.ts')).deletePolicy, [dryRun, yesOption], policy);
  command(
    'check <namespace>',
    'list stored entries that do not match their schemas, and missing required keys',
    async () => (await import('./check.ts')).check,
    [['-r, --recursive', 'also check all namespaces below; "/" is the whole cluster']],
  );
}
