/** Makes the text `false` false in every condition of a template. For Liquid all text is true, and a new entry is text. */
import {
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

/** These test a member if they get no value to compare it with. Each has a variant `_exp`, which tests an expression. */
const SELECTING_FILTERS = ['where', 'reject', 'find', 'find_index', 'has'] as const;

function isTrue(operand: unknown): boolean {
  const value: unknown = toValue(operand);
  return typeof value === 'string' ? !/^\s*false\s*$/i.test(value) : value !== false && value !== null && value !== undefined;
}

const never = (): boolean => false;
const anyTrueValue: Comparable = { equals: isTrue, gt: never, geq: never, lt: never, leq: never };

export const operators: Operators = {
  ...defaultOperators,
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
        for (const { value } of this.branches) makeCondition(value);
      }
    },
  );
  liquid.registerTag(
    'unless',
    class extends UnlessTag {
      constructor(...parts: ConstructorParameters<typeof UnlessTag>) {
        super(...parts);
        for (const { value } of this.branches) makeCondition(value);
      }
    },
  );
  liquid.registerFilter('_is_true', isTrue);
  for (const name of SELECTING_FILTERS) {
    mapLastArgument(liquid, name, (expected) => (expected === undefined ? anyTrueValue : expected));
    mapLastArgument(liquid, `${name}_exp`, (expression) => `${String(expression)} | _is_true`);
  }
}

function makeCondition(value: Value): void {
  const evaluate = value.value.bind(value);
  value.value = (context, lenient) => isTrue(toValueSync(evaluate(context, lenient)));
}

function mapLastArgument(liquid: Liquid, name: string, map: (argument: unknown) => unknown): void {
  const filter = liquid.filters[name];
  if (typeof filter !== 'function') throw new TypeError(`Liquid has no filter ${name}`);
  liquid.registerFilter(name, function (items: unknown, first: unknown, last: unknown): unknown {
    return filter.call(this, items, first, map(last));
  });
}
