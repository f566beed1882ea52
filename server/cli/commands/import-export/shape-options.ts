/** Reads the options that relate the structure of a document to keys. */
import { INI_DIALECTS, LIST_STYLES, type Shape, dialectOfName } from '../../../../lib/values/shape.ts';
import { SPRING_SHAPE } from '../../../../lib/values/spring.ts';
import { flagOption, listOption, refuseOptions, textOption } from '../../arguments.ts';
import { UsageError } from '../../exit.ts';
import type { ImportFormat } from '../../../../lib/values/documents.ts';
import type { Run } from '../../declaration.ts';

/**
 * @param flag the option that turns nesting on
 * @param format null for a folder, whose documents may have any format
 * @throws UsageError
 */
export function shapeOption(run: Run, flag: 'flatten' | 'unflatten', format: ImportFormat | null): Shape {
  const separator = textOption(run, 'separator') ?? '/';
  if (separator === '') throw new UsageError('--separator may not be empty');
  if (format !== null && format !== 'ini') refuseOptions(run, ['dialect'], 'works only with INI');
  if (format === 'ini') refuseOptions(run, ['lists'], 'does not work with INI: --dialect decides which repeated names are lists');
  if (format === 'env' || format === 'properties') refuseOptions(run, ['lists'], 'works only with JSON, YAML and TOML');
  if (!flagOption(run, flag)) refuseOptions(run, ['separator', 'lists'], `works only with --${flag}`);
  return {
    separator: flagOption(run, flag) ? separator : null,
    lists: LIST_STYLES.find((style) => style === textOption(run, 'lists')),
    dialect: INI_DIALECTS.find((dialect) => dialect === textOption(run, 'dialect')),
  };
}

/** Returns the shape in which `export`, `run` and `render` write a file. @throws UsageError */
export function exportShape(run: Run, format: ImportFormat, file: string): Shape {
  const shape = shapeOption(run, 'unflatten', format);
  if (format === 'env' || format === 'properties')
    refuseOptions(run, ['structured', 'unflatten'], `does not work with ${format}, which has no nested values`);
  return { ...shape, dialect: shape.dialect ?? dialectOfName(file) };
}

/** Returns the shape for `import`, `plan` and `apply`. @throws UsageError */
export function importShape(run: Run, format: ImportFormat | null): Shape {
  if (!run.explicit('springProfile')) return shapeOption(run, 'flatten', format);
  if (format !== null && format !== 'yaml' && format !== 'properties')
    throw new UsageError('--spring-profile works only with YAML and properties');
  const differing = (['separator', 'lists'] as const).filter((name) => textOption(run, name) !== SPRING_SHAPE[name]);
  refuseOptions(run, [...differing, 'dialect'], "does not work with --spring-profile, whose keys are Spring's own: server.port, hosts[0]");
  const springProfiles = listOption(run, 'springProfile').flatMap((names) => names.split(',').map((name) => name.trim()));
  if (springProfiles.includes('')) throw new UsageError('--spring-profile takes names such as prod,eu; "default" selects no other profile');
  return { ...SPRING_SHAPE, springProfiles };
}
