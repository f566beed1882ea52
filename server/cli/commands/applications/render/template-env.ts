/** The environment variables that `--template-env` lets templates read. */
import { listOption } from '../../../arguments.ts';
import { UsageError } from '../../../exit.ts';
import { childEnvironment } from './run-command.ts';
import type { Run } from '../../../declaration.ts';

export type TemplateEnv = Readonly<Record<string, string>>;

/** Returns undefined without the flag. Then `env` is not defined, so that `{% if env %}` and `env | default` mean what they always did. */
export function templateEnvOf(run: Run): TemplateEnv | undefined {
  const names = listOption(run, 'templateEnv');
  if (names.length === 0) return undefined;
  const variables = new Map(Object.entries(childEnvironment(run)));
  return Object.fromEntries(
    names.map((name) => {
      if (!/^[A-Za-z_]\w*$/.test(name))
        throw new UsageError('--template-env takes the name of one variable, without a value: --template-env PORT --template-env HOST');
      const value = variables.get(name);
      if (value !== undefined) return [name, value];
      const reason = Object.hasOwn(run.io.env, name) ? 'the API key is passed on only with --hand-on-key' : 'this variable is not set';
      throw new UsageError(`--template-env ${name}: ${reason}`);
    }),
  );
}

export function unnamedVariableText(name: string): string {
  return `env.${name} needs --template-env ${name}`;
}
