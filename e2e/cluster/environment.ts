/**
 * Variables that programs under test do not inherit. With `NODE_EXTRA_CA_CERTS`, which machines behind a proxy have, Node.js 20 parses all
 * certificate authorities at each start. That triples the cost of starting an empty program.
 */
const NOT_INHERITED = /^(?:CONFMAN_|VITEST|NODE_OPTIONS|NODE_ENV|NODE_EXTRA_CA_CERTS)/;

/** Returns the environment of a node or a command: that of the test without its own settings, and `added`. */
export function environmentWith(added: Readonly<Record<string, string>>): NodeJS.ProcessEnv {
  const inherited = Object.entries(process.env).filter(([name]) => !NOT_INHERITED.test(name));
  return { ...Object.fromEntries(inherited), ...added } as NodeJS.ProcessEnv;
}
