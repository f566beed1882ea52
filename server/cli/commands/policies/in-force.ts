/** Describes the rules in force for `policy get`. */
import type { InForce } from '../../../../lib/contract/policy.ts';
import type { PolicyAnswer } from '../../../../lib/contract/schemas/policies.ts';
import { groupBy } from '../../../../lib/kernel/group-by.ts';
import { preview, printable } from '../../text-table.ts';

const SCHEMA_CHARS_MAX = 200;

function ruleLines(name: string, rules: readonly InForce<unknown>[]): readonly string[] {
  const textOf = ({ value }: InForce<unknown>): string =>
    name === 'schemas' ? preview(JSON.stringify(value), SCHEMA_CHARS_MAX) : printable(JSON.stringify(value));
  return [...groupBy(rules, ({ from }) => from)].map(
    ([from, same]) => `In force: ${name} ${same.map(textOf).join(', ')} (from ${from || 'the cluster'})`,
  );
}

/** A line for each field and policy that sets it. */
export function inForceLines({ protectedBy, emergencyForbiddenBy, ...others }: PolicyAnswer['inForce']): readonly string[] {
  const rules: Readonly<Record<string, InForce<unknown> | readonly InForce<unknown>[] | null | undefined>> = {
    protected: protectedBy.map((from) => ({ value: true, from })),
    ...others,
    emergency: emergencyForbiddenBy.map((from) => ({ value: false, from })),
  };
  return Object.entries(rules).flatMap(([name, found]) => ruleLines(name, [found ?? []].flat()));
}
