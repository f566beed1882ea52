/** Validates the schemas of a policy before it is saved. */
import { isDeepStrictEqual } from 'node:util';
import type { SchemaRule } from '../../../lib/contract/policy.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';

const SCHEMA_BYTES_MAX = 256 * 1024;
const DEPTH_MAX = 64;
const NOTES_MAX = 20;

function isDeeperThan(levels: number, value: unknown): boolean {
  return typeof value === 'object' && value !== null && (levels === 0 || Object.values(value).some((one) => isDeeperThan(levels - 1, one)));
}

/**
 * @returns warnings about keywords that have no effect
 * @throws ServiceError `invalid-schema`
 */
export async function lintSchemas({ values }: Pick<Services, 'values'>, path: string, rules: readonly SchemaRule[]): Promise<string[]> {
  const warnings: string[] = [];
  for (const [at, { keys, schema }] of rules.entries()) {
    const text = isDeeperThan(DEPTH_MAX, schema) ? null : JSON.stringify(schema);
    const lint =
      text === null || Buffer.byteLength(text) > SCHEMA_BYTES_MAX
        ? { errors: [{ pointer: '', detail: `a schema may have at most 256 KiB and ${DEPTH_MAX} levels of nesting` }], warnings: [] }
        : await values.lint(path, text);
    const [first] = lint.errors;
    if (first !== undefined)
      throw new ServiceError('invalid-schema', `the schema for ${keys} is not valid: ${`${first.pointer} ${first.detail}`.trim()}`, {
        errors: lint.errors.slice(0, NOTES_MAX).map(({ pointer, detail }) => ({ pointer: `/schemas/${at}/schema${pointer}`, detail })),
      });
    for (const { pointer, detail } of lint.warnings.slice(0, NOTES_MAX)) warnings.push(`schema for ${keys}, ${pointer}: ${detail}`);
  }
  return warnings;
}

/** Describes each schema that is removed or changed. Whether a changed schema accepts more cannot be decided in general, so each counts. */
export function weakenedSchemas(before: readonly SchemaRule[] = [], after: readonly SchemaRule[] = []): readonly string[] {
  return before
    .filter((rule) => !after.some((one) => isDeepStrictEqual(one, rule)))
    .map(({ keys }) => `the schema for ${keys} ${after.some((one) => one.keys === keys) ? 'changes, and may accept more' : 'is removed'}`);
}
