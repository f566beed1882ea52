import { namespacePath, withNamesInQuery } from '../../lib/contract/api-paths.ts';

export interface Connection {
  readonly endpoint: string;
  /** Command that starts Confman. */
  readonly command: string;
  readonly namespace: string;
  /** API key; empty if the shell already has one. */
  readonly key: string;
  /** Whether to leave out restricted entries, which the API key may not reveal. */
  readonly skipsRestricted: boolean;
}

const shellQuoted = (value: string): string => `'${value.replaceAll("'", "'\\''")}'`;

/** Code that reads a namespace. `credentials` sets the variables that the other snippets use. Namespace names need no quoting. */
export function snippetsOf({
  endpoint,
  command,
  namespace,
  key,
  skipsRestricted,
}: Connection): Readonly<Record<'credentials' | 'run' | 'render' | 'agent' | 'curl' | 'client', string>> {
  const readFlags = `-n ${namespace}${skipsRestricted ? ' --skip-restricted' : ''}`;
  return {
    credentials: `export CONFMAN_ENDPOINT=${shellQuoted(endpoint)}${key === '' ? '' : `\nexport CONFMAN_KEY=${shellQuoted(key)}`}`,
    run: `${command} run ${readFlags} -- env`,
    render: `${command} render ${readFlags} app.liquid:app.conf`,
    agent: `${command} agent ${readFlags} --health-http http://127.0.0.1:8080/health`,
    curl: `curl -H "Authorization: Bearer $CONFMAN_KEY"${skipsRestricted ? ' -H "X-Confman-Restricted: omit"' : ''} \\\n  "$CONFMAN_ENDPOINT${withNamesInQuery(`${namespacePath(namespace)}/resolved`)}"`,
    client: `import { createNodeClient } from '@confman/client';

const { client, close } = createNodeClient({
  endpoints: [process.env.CONFMAN_ENDPOINT],
  key: process.env.CONFMAN_KEY,
});
const view = await client.subscribe('${namespace}'${skipsRestricted ? ", { restricted: 'omit' }" : ''});
for (const [key, { value }] of view.snapshot().entries) console.log(key, value);
await close();`,
  };
}
