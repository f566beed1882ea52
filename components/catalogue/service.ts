import { count, number } from './words.ts';

/** The service page, the first run, text mode and row actions. */
export const serviceText = {
  table: (service: string) => `Keys of ${service}`,
  cell: (key: string, environment: string) => `${key} in ${environment}`,
  open: (cell: string) => `Open ${cell}`,
  keys: (n: number) => count(n, 'key', 'keys'),
  incomplete: (n: number) => `${number(n)} with missing values`,
  differing: (n: number) => `${number(n)} different`,
  differences: 'Only differences',
  environments: 'Environments',
  upTo: (n: number) => `Up to ${n} at a time`,
  needsApproval: 'Changes need approval',
  readOnly: 'Read-only',
  states: { different: 'Values differ', type: 'Types differ', own: 'Environment-specific' },
  renamed: (key: string) => `Same value as ${key}`,
  promote: (from: string, to: string) => `Promote ${from} to ${to}`,
  promoteShort: 'Promote',
  empty: 'No keys yet',
  emptyHint: 'Add a key to every environment at once with New key.',
  noMatch: 'No matching keys',
  apply: 'Keep for review',

  newKey: {
    title: 'New key',
    suggested: (type: string) => `${type} (suggested)`,
    description: 'Description (optional)',
    value: (environment: string) => `Value in ${environment}`,
    sameAs: (environment: string) => `Same as ${environment}`,
  },

  create: {
    name: 'Name',
    environmentsHint: 'Separated by commas',
    noEnvironment: 'Name at least one environment',
    production: (names: string) => `Label ${names} as production, and protect it against deletions`,
    lead: 'Paste a file to give every environment the same starting values, or start empty.',
    exists: (namespace: string) => `${namespace} already exists`,
    submit: 'Create service',
    message: 'Initial configuration',
    done: (service: string) => `${service} created`,
  },

  connect: {
    title: 'Connect an application',
    environment: 'Environment',
    credentials: '1. Set the credentials',
    read: '2. Read the configuration',
    key: 'API key',
    paste: 'Paste an API key',
    createKey: 'Create read-only key',
    personal: 'Get a personal access token',
    once: (reveals: boolean | null) =>
      `This key is shown only once. It can read this environment${
        reveals === null ? '' : `, ${reveals ? 'including' : 'except'} its restricted values`
      }, and can be revoked under Access.`,
    restricted: (patterns: readonly string[]) => `Restricted here: ${patterns.join(', ')}`,
    needsReveal: 'An application that reads these keys needs the reveal permission. Without it, reading the environment is refused.',
    skipsRestricted: 'An application that needs these keys has to have the reveal permission. Without it, the code below leaves them out.',
    copy: (what: string) => `Copy ${what}`,
    tabs: { run: 'confman run', curl: 'curl', client: 'Node.js client' },
    hints: {
      run: 'Replace env with your command. It gets the entries as environment variables, and restarts when they change.',
      curl: 'Returns the entries as JSON.',
      client: 'Install @confman/client (npm run package builds it), save this as app.mjs, and run node app.mjs.',
    },
  },

  text: {
    label: 'Entries as text',
    hint: 'Every entry as YAML. Remove a line to delete its key. Masked secrets stay unchanged.',
    notMap: 'Write one key: value per line.',
    nested: 'put this value in quotes, or start it with | and indent it on the following lines',
    comment: '# starts a comment: put the value in quotes, or remove the comment',
    twice: 'this key occurs twice',
    masked: 'replace the whole mask with the new value',
  },

  row: {
    copyValue: 'Copy value',
    copyKey: 'Copy key',
    copyLink: 'Copy link',
    noClipboard: 'The browser does not allow copying on this page',
    markSecret: 'Mark as secret',
    unmarkSecret: 'Unmark as secret',
    markOwn: 'Mark as environment-specific',
    unmarkOwn: 'Unmark as environment-specific',
    byPattern: (pattern: string, path: string) => `by ${pattern} in the settings of ${path === '' ? 'the cluster' : path}`,
    marked: (path: string) => `Settings of ${path} saved`,
    deleteIn: (environments: string) => `Delete in ${environments}`,
  },

  entry: {
    description: 'Description',
    noDescription: 'No description yet.',
    edit: 'Edit',
    editDescription: 'Edit description',
    quiet: 'Changing a description restarts no client.',
    others: 'Other environments',
    history: 'Recent history',
    all: 'View all',
    renamedFrom: (name: string) => `Earlier history under ${name}`,
  },
} as const;
