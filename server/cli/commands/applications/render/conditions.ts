/** Makes the text `false`, and a bare `no` or `off` of YAML, false in every condition of a template. For Liquid all text is true. */
import {
  type CaseTag,
  type Comparable,
  IfTag,
  type Liquid,
  type Operators,
  UnlessTag,
  type Value,
  defaultOperators,
  toValue,
  toValueSync,
} from 'liquidjs';
import { WrittenSwitch } from './data.ts';

/** These test a member if they get no value to compare it with. Each has a variant `_exp`, which tests an expression. */
const SELECTING_FILTERS = ['where', 'reject', 'find', 'find_index', 'has'] as const;

function switchAsBoolean(operand: unknown): unknown {
  return operand instanceof WrittenSwitch ? /^(?:yes|on)$/i.test(operand.valueOf()) : operand;
}

function isTrue(operand: unknown): boolean {
  const value: unknown = toValue(switchAsBoolean(operand));
  return typeof value === 'string' ? !/^\s*false\s*$/i.test(value) : value !== false && value !== null && value !== undefined;
}

const never = (): boolean => false;
const matching = (equals: (operand: unknown) => boolean): Comparable => ({ equals, gt: never, geq: never, lt: never, leq: never });

/** Returns what a value is compared with in place of `expected`, so that a bare `no` equals `false`. */
function comparand(expected: unknown): unknown {
  return typeof expected === 'boolean' ? matching((operand) => switchAsBoolean(operand) === expected) : expected;
}

function comparingSwitches(name: '==' | '!='): Operators[string] {
  const compare = defaultOperators[name] as (left: unknown, right: unknown) => boolean;
  return (left: unknown, right: unknown) =>
    compare(typeof right === 'boolean' ? switchAsBoolean(left) : left, typeof left === 'boolean' ? switchAsBoolean(right) : right);
}

export const operators: Operators = {
  ...defaultOperators,
  '==': comparingSwitches('=='),
  '!=': comparingSwitches('!='),
  not: (operand: unknown) => !isTrue(operand),
  and: (left: unknown, right: unknown) => isTrue(left) && isTrue(right),
  or: (left: unknown, right: unknown) => isTrue(left) || isTrue(right),
};

export function registerConditions(liquid: Liquid): void {
  liquid.registerTag(
    'if',
    class extends IfTag {
      constructor(...parts: ConstructorParameters<typeof IfTag>) {
        super(...parts);
        for (const { value } of this.branches) mapValue(value, isTrue);
      }
    },
  );
  liquid.registerTag(
    'unless',
    class extends UnlessTag {
      constructor(...parts: ConstructorParameters<typeof UnlessTag>) {
        super(...parts);
        for (const { value } of this.branches) mapValue(value, isTrue);
      }
    },
  );
  liquid.registerTag(
    'case',
    // `registerStrictTags` has replaced this tag already.
    class extends (liquid.tags['case'] as typeof CaseTag) {
      constructor(...parts: ConstructorParameters<typeof CaseTag>) {
        super(...parts);
        const hasBoolean = this.branches.some(({ values }) => values.some((token) => /^(?:true|false)$/.test(token.getText())));
        if (hasBoolean) mapValue(this.value, switchAsBoolean);
      }
    },
  );
  liquid.registerFilter('_is_true', isTrue);
  for (const name of SELECTING_FILTERS) {
    mapLastArgument(liquid, name, (expected) => (expected === undefined ? matching(isTrue) : comparand(expected)));
    mapLastArgument(liquid, `${name}_exp`, (expression) => `${String(expression)} | _is_true`);
  }
}

function mapValue(value: Value, map: (operand: unknown) => unknown): void {
  const evaluate = value.value.bind(value);
  value.value = (context, lenient) => map(toValueSync(evaluate(context, lenient)));
}

function mapLastArgument(liquid: Liquid, name: string, map: (argument: unknown) => unknown): void {
  const filter = liquid.filters[name];
  if (typeof filter !== 'function') throw new TypeError(`Liquid has no filter ${name}`);
  liquid.registerFilter(name, function (items: unknown, first: unknown, last: unknown): unknown {
    return filter.call(this, items, first, map(last));
  });
}
