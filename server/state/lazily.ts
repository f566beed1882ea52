/** An object whose fields are each made when they are first read. */
export type Lazy<T> = { readonly [N in keyof T]: T[N] extends () => infer V ? V : never };

/**
 * Makes the fields of an object when they are first read, and caches them. Most statements of a connection are never run, and preparing one
 * takes longer than running it.
 */
export function lazily<T extends Readonly<Record<string, () => unknown>>>(factories: T): Lazy<T> {
  const object = {};
  for (const [name, make] of Object.entries(factories)) {
    Object.defineProperty(object, name, {
      enumerable: true,
      configurable: true,
      get: () => {
        const value = make();
        Object.defineProperty(object, name, { value, enumerable: true });
        return value;
      },
    });
  }
  return object as Lazy<T>;
}
