/**
 * Vitest turns each export into a getter of a dictionary, so that every use of an import costs a lookup and a call, and nothing is inlined.
 * This plugin makes plain properties of the exports that cannot change, once their module has run.
 */
import type { Plugin } from 'vitest/config';

const CONSTANT = /(?<=^export (?:async )?(?:function\*?|const|class) )[\w$]+/gm;

export const plainExports: Plugin = {
  name: 'plain-exports',
  enforce: 'post',
  transform(code) {
    const names = code.match(CONSTANT);
    if (names === null) return null;
    // A name may come from a string that contains source code. V8 gives a dictionary a fixed layout when it is enumerated as a prototype.
    const tail = `((all) => {
      for (const name of ${JSON.stringify(names)}) if (name in all) Object.defineProperty(all, name, { value: all[name], writable: true });
      for (const _ in Object.create(all));
    })(__vite_ssr_exports__);`;
    return { code: `${code}\n;${tail}`, map: null };
  },
};
