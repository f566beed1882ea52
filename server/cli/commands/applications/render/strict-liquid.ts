/** Closes the gaps through which Liquid turns a missing key into a wrong value in place of an error. */
import { AssignTag, CaseTag, Context, type Liquid, Value } from 'liquidjs';
import { WrittenText } from './data.ts';

/** A context in which `.size` of an object is a member like any other. Liquid would count the members if there is none. */
export class StrictContext extends Context {
  override readProperty(...[object, key]: Parameters<Context['readProperty']>): unknown {
    if (key === 'size' && isPlainObject(object) && !Object.hasOwn(object, key)) return undefined;
    return super.readProperty(object instanceof WrittenText ? (Object(object.valueOf()) as object) : object, key);
  }

  override spawn(scope?: object): Context {
    return Object.setPrototypeOf(super.spawn(scope), StrictContext.prototype) as Context;
  }
}

export function isPlainObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null && [null, Object.prototype].includes(Object.getPrototypeOf(value) as object | null);
}

/** Makes a missing variable an error in `assign` and `case`, which the option `lenientIf` exempts along with `if`. */
export function registerStrictTags(liquid: Liquid): void {
  liquid.registerTag(
    'assign',
    class extends AssignTag {
      constructor(...parts: ConstructorParameters<typeof AssignTag>) {
        super(...parts);
        for (const value of this.arguments()) if (value instanceof Value) makeStrict(value);
      }
    },
  );
  liquid.registerTag(
    'case',
    class extends CaseTag {
      constructor(...parts: ConstructorParameters<typeof CaseTag>) {
        super(...parts);
        makeStrict(this.value);
      }
    },
  );
}

function makeStrict(value: Value): void {
  const evaluate = value.value.bind(value);
  value.value = (context) => evaluate(context, false);
}
