// Next ships each of its modules twice, and bundles the CommonJS one for browsers. This loader substitutes the ES module, from which unused
// exports can be removed. Unlike an alias, it keeps the module's path, so that no module can be bundled in both forms.

import { readFileSync } from 'node:fs';

/** @this {{ resourcePath: string }} */
export default function nextEsmLoader() {
  // oxlint-disable-next-line oxc/no-this-in-exported-function -- the bundler passes its context as `this`
  return readFileSync(this.resourcePath.replace(/^.*[\\/]next[\\/]dist[\\/]/, '$&esm/'), 'utf8');
}
